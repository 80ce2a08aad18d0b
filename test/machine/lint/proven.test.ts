// The linter reports only what the file proves.

import { expect, test } from 'vitest'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'

const codesOf = (text: string) => lintDocument('a.yaml', text).map(({ code }) => code)

const cloudConfig = (config: object) => `#cloud-config\n${JSON.stringify(config, null, 2)}\n`

const butane = (name: string, ...lines: readonly string[]) => `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: ${name}
      contents: ${JSON.stringify(['[Service]', ...lines].join('\n'))}
`

const WRAPPER = 'ExecStart=/usr/lib/flatcar/etcd-wrapper'
const PEERS =
  '[Service]\nEnvironment=ETCD_INITIAL_CLUSTER=a=http://10.0.0.1:2380,b=http://10.0.0.2:2380\n'

test.each(
  Object.entries({
    'a static cluster whose members are in a drop-in': cloudConfig({
      coreos: {
        etcd2: { name: 'a' },
        units: [
          {
            name: 'etcd2.service',
            command: 'start',
            'drop-ins': [{ name: '50-peers.conf', content: PEERS }],
          },
        ],
      },
    }),
    'an etcd that another unit may start': cloudConfig({ coreos: { etcd: { name: '%H' } } }),
    'a unit that is masked and stopped': cloudConfig({
      coreos: { units: [{ name: 'locksmithd.service', mask: true, command: 'stop' }] },
    }),
    'a file on the OEM partition': cloudConfig({ write_files: [{ path: '/usr/share/oem/a' }] }),
    'a redirection in a command': butane('a.service', 'ExecStart=/bin/sh -c "sort <in >out"'),
    'a rare setting of systemd': butane('a.service', 'ExecStart=/bin/true', 'IOReadIOPSMax=/ 9'),
    'a flag of an etcd that is not simulated': butane(
      'etcd-member.service',
      'Environment=ETCD_IMAGE_TAG=v3.2.0',
      `${WRAPPER} --ca-file=/a`,
    ),
  }),
)('accepts %s', (_, text) => {
  expect(codesOf(text)).toEqual([])
})

test.each([
  ['BUTANE_TOKEN_PLACEHOLDER', butane('a.service', `${WRAPPER} --discovery="https://a/<token>"`)],
  ['BUTANE_UNIT_LOAD_FAILED', butane('a.service', WRAPPER, WRAPPER)],
  ['BUTANE_IGNORED_VARIABLE', butane('a.service', 'Environment=ETCD_LOG_FORMAT=json', WRAPPER)],
])('reports %s', (code, text) => {
  expect(codesOf(text)).toEqual([code])
})

test.each(['2.5.0', '3.7.0'])('says only that Ignition %s is unknown', (version) => {
  const files = [{ filesystem: 'root', path: '/etc/motd', contents: { source: 'data:,hi' } }]

  expect(
    lintDocument('a', JSON.stringify({ ignition: { version }, storage: { files } })),
  ).toMatchObject([
    {
      severity: 'error',
      message: `etcdsim does not know the Ignition version "${version}".`,
    },
  ])
})

test('does not check a newer Butane version against an older schema', () => {
  expect(codesOf('variant: fcos\nversion: 1.8.0\nfuture: 1\n')).toEqual(['BUTANE_VERSION'])
})
