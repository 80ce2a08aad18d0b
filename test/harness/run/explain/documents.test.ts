import { expect, test } from 'vitest'
import { scenario } from '../../../../src/index.ts'
import { longTest } from '../../../support/long-suite.ts'
import { summarize as summarizeScenario } from './clusters.ts'

const OLD = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'
const NEW = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'

const cloudConfig = (etcd: readonly string[], unit = 'name: etcd.service') => `#cloud-config
coreos:
  etcd:
${etcd.map((line) => `    ${line}`).join('\n')}
  units:
    - ${unit}
      command: start
`
const GOOD = [`discovery: ${OLD}`, 'addr: $private_ipv4:4001', 'peer-addr: $private_ipv4:7001']

const butane = (
  flags: readonly string[],
  enabled = 'enabled: true',
  service = '',
) => `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd-member.service
      ${enabled}
      dropins:
        - name: 20-etcd-member.conf
          contents: |
            [Service]
            ${service}
            ExecStart=
            ExecStart=/usr/lib/flatcar/etcd-wrapper ${flags.join(' ')}
`
const PEERS = [
  '--listen-peer-urls=http://0.0.0.0:2380',
  '--initial-advertise-peer-urls=http://10.10.10.1:2380',
]

/** Diagnoses a scenario with one machine per user-data document. */
function summarize(
  etcdVersion: '0.4' | '3.4',
  documents: readonly string[],
  size = 1,
): readonly string[] {
  const discovery = etcdVersion === '0.4' ? { url: OLD } : { url: NEW, size }
  const built = scenario({
    title: 'Documents',
    'etcd-version': etcdVersion,
    seed: '1',
    ...(documents.some((text) => text.includes('discovery')) ? { discovery } : {}),
    machines: documents.map((text, index) => ({
      name: `m${index + 1}`,
      'private-ipv4': `10.10.10.${index + 1}`,
      'boot-at': `${index * 4}s`,
      'user-data': text,
    })),
    duration: '40s',
  })
  return summarizeScenario(built)
}

test.each([
  ['no unit starts etcd', 'user-data-error', [cloudConfig(GOOD, 'name: docker.service')]],
  [
    'an address has a scheme',
    'user-data-error',
    [cloudConfig(['addr: http://$private_ipv4:4001'])],
  ],
  ['an address has no port', 'user-data-error', [cloudConfig(['addr: $private_ipv4'])]],
  [
    'the provider does not supply the address variable',
    'no-private-address',
    [cloudConfig([...GOOD.slice(0, 1), 'addr: $public_ipv4:4001'])],
  ],
])('cloud-config: %s', (_, cause, documents) => {
  expect(summarize('0.4', documents)).toEqual([`${cause} m1`])
})

longTest(
  'diagnoses a missing token, a duplicate name, a loopback address and a mistyped token',
  () => {
    const [, ...addresses] = GOOD
    const wrong = GOOD.map((line) => line.replace('7119', '7191'))
    const twice = (lines: readonly string[]) =>
      summarize('0.4', [cloudConfig(lines), cloudConfig(lines)])

    expect(twice(addresses)).toEqual(['user-data-error m2'])
    expect(twice(['name: node', ...GOOD])).toEqual(['duplicate-name m2'])
    expect(twice(GOOD.slice(0, 1))).toEqual(['unreachable-peer-address m1+m2'])
    expect(summarize('0.4', [cloudConfig(GOOD), cloudConfig(wrong)])).toEqual(['misspelt-token m2'])
    expect(twice(GOOD)).toEqual([])
  },
)

test.each([
  [
    'the unit is not enabled',
    'user-data-error',
    butane([...PEERS, `--discovery=${NEW}`], 'mask: false'),
  ],
  [
    'a flag conflicts with an environment variable',
    'user-data-error',
    butane([...PEERS, `--discovery=${NEW}`, '--data-dir=/srv/etcd']),
  ],
  [
    'the metadata environment file is missing',
    'missing-environment-file',
    butane([...PEERS, `--discovery=${NEW}`], undefined, 'EnvironmentFile=/run/metadata/flatcar'),
  ],
  [
    'the listen address is not local',
    'address-not-local',
    butane(['--listen-peer-urls=http://203.0.113.7:2380']),
  ],
  ['the token is unknown', 'unknown-token', butane([...PEERS, `--discovery=${OLD}`])],
  [
    'the token is misspelt',
    'misspelt-token',
    butane([...PEERS, `--discovery=${NEW.replace('b2f3', 'b2f4')}`]),
  ],
  [
    'the address variable is unset',
    'empty-address',
    butane([`--listen-peer-urls=http://\${COREOS_EC2_IPV4_LOCAL}:2380`, `--discovery=${NEW}`]),
  ],
  [
    'a flag is misspelt',
    'unknown-flag',
    butane([...PEERS, `--discovery=${NEW}`, '--listen-client-url=http://0.0.0.0:2379']).replace(
      '--listen-client-url=',
      '--advertise-client-urls=http://10.10.10.1:2379 $&',
    ),
  ],
  [
    'only one of three machines registers',
    'incomplete-cluster',
    butane([...PEERS, `--discovery=${NEW}`]),
    3,
  ],
])('Butane: %s', (_, cause, document, size = 1) => {
  expect(summarize('3.4', [document], size)).toEqual([`${cause} m1`])
})

test('reports a unit that starts a program that is not simulated', () => {
  const document = butane([]).replace(/\/usr\/lib.*/, '/usr/bin/python3 /opt/etcd.py')

  expect(summarize('3.4', [document])).toEqual(['not-simulated m1'])
})
