import { describe, expect, test } from 'vitest'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'

const indent = (lines: readonly string[], width: number) =>
  lines.map((line) => `${' '.repeat(width)}${line}\n`).join('')

/** The unit's first line after `[Service]` is line 8 in both YAML formats. */
const butane = (...lines: readonly string[]) =>
  `variant: flatcar\nversion: 1.0.0\nsystemd:\n  units:\n    - name: kv.service\n      contents: |\n${indent(['[Service]', ...lines], 8)}`

const cloudConfig = (...lines: readonly string[]) =>
  `#cloud-config\ncoreos:\n  units:\n    - name: kv.service\n      command: start\n      content: |\n${indent(['[Service]', ...lines], 8)}`

function ignition(version: string, ...lines: readonly string[]): string {
  const units = [{ name: 'kv.service', contents: ['[Service]', ...lines].join('\n') }]
  return JSON.stringify({ ignition: { version }, systemd: { units } }, null, 2)
}

const lint = (text: string) =>
  lintDocument('a', text).map(({ line, message, hint }) => `${line}: ${message} ${hint}`)

const TYPO = 'has no flag --nmae. Did you mean --name?'
const IMAGE = 'quay.io/coreos/etcd'
const DOCKER = `ExecStart=/usr/bin/docker run --rm --net=host`
const WRAPPER = 'ExecStart=/usr/lib/coreos/etcd-wrapper'

describe.each([
  ['Butane', butane],
  ['cloud-config', cloudConfig],
])('in %s', (_, format) => {
  test.each([
    ['ExecStart=/usr/bin/etcd', 'etcd 3.6'],
    ['ExecStart=/usr/bin/etcd2', 'etcd'],
    ['ExecStart=/usr/bin/etcd --name $NAME', 'etcd 3.6'],
    [`${DOCKER} ${IMAGE}:v3.6.1 /usr/local/bin/etcd`, 'etcd 3.6'],
    [`${DOCKER} ${IMAGE}:v2.3.8`, 'etcd'],
    [`ExecStart=/usr/bin/podman run --replace=true ${IMAGE} etcd`, 'etcd 3.6'],
    [`ExecStart=/usr/bin/rkt run --inherit-env ${IMAGE}:v3.4.3 --`, 'etcd 3.4'],
  ])('reports an unknown flag of %s on its line', (command, etcd) => {
    const text = format(`${command} \\`, '# --nmae=b \\', '  --nmae=a \\', '  --data-dir=/a')

    expect(lint(text)).toEqual([`10: ${etcd} ${TYPO}`])
  })

  test.each([
    'ExecStart=/usr/bin/etcd --quota-backend-bytes -1 --name -a --initial-cluster-token "a -b"',
    'ExecStart=/usr/bin/etcd $OPTS --name $NAME --discovery-password -secret',
    `ExecStart=/usr/bin/etcd --listen-\${SIDE}-urls=http://a:1`,
    `${DOCKER} ${IMAGE}:v0.4.9 -f -peer-addr a:7001 -snapshotCount 5`,
    'ExecStart=/usr/bin/etcd2 --peer-ca-file=/a --experimental-v3demo',
    'ExecStart=/usr/bin/etcd grpc-proxy start --endpoints=a:2379',
    'ExecStart=/usr/bin/etcdctl --endpoints=a:2379 get a',
    `${DOCKER} ${IMAGE}:v3.3.27 etcd --ca-file=/a --debug`,
    `${DOCKER} ${IMAGE}:v3.4.30 etcd --tls-min-version=TLS1.3`,
    `${DOCKER} ${IMAGE}:v3.10.0 etcd --future`,
    `${DOCKER} ${IMAGE}:v3.5.9 etcdctl --endpoints=a:2379 get a`,
    `${DOCKER} ${IMAGE}:v3.5.9 /opt/join --peers=a`,
    `${DOCKER} --entrypoint=/opt/join ${IMAGE}:v2.3.8 --tag=a`,
  ])('accepts %s', (command) => {
    expect(lint(format(command))).toEqual([])
  })

  test('reports a flag where a variable holds it, and not in a command that is replaced', () => {
    const text = format(
      'Environment="OPTS=--nmae=a"',
      'ExecStart=/usr/bin/etcd --nmae=b --other',
      'ExecStart=',
      'ExecStart=/usr/bin/etcd $OPTS',
    )

    expect(lint(text)).toEqual([`8: etcd 3.6 ${TYPO}`])
  })

  test('reports the settings of another version that a container receives', () => {
    const text = format(
      'Environment=ETCD_PROXY=on',
      `${DOCKER} -e ETCD_ENABLE_V2=true \\`,
      `  ${IMAGE}:v3.6.1 etcd --debug`,
    )

    expect(lint(text)).toEqual([
      expect.stringMatching(/^9: etcd 3.6 ignores ETCD_ENABLE_V2\./),
      expect.stringMatching(/^10: etcd 3.6 has no flag --debug\..* or run another version\.$/),
    ])
  })
})

test('reports each unknown flag of Ignition JSON at the contents of its unit', () => {
  expect(lint(ignition('3.3.0', 'ExecStart=/usr/bin/etcd --nmae=a --zzz'))).toEqual([
    `9: etcd 3.6 ${TYPO}`,
    '9: etcd 3.6 has no flag --zzz. Correct or remove the flag.',
  ])
})

test('checks drop-ins, and units that are written as files', () => {
  const lines = ['[Service]', 'ExecStart=', 'ExecStart=/usr/bin/etcd2 --nmae=a']
  const path = '/etc/systemd/system/etcd2.service.d/a.conf'
  const texts = [
    `#cloud-config\ncoreos:\n  units:\n    - name: etcd2.service\n      drop-ins:\n        - name: a.conf\n          content: |\n${indent(lines, 12)}`,
    `#cloud-config\nwrite_files:\n  - path: ${path}\n    content: |\n${indent(lines, 6)}`,
    `variant: flatcar\nversion: 1.0.0\nstorage:\n  files:\n    - path: ${path.replace('etcd2', 'etcd-member')}\n      contents:\n        inline: |\n${indent(lines, 10)}`,
  ]

  expect(texts.flatMap(lint)).toEqual([10, 7, 10].map((line) => `${line}: etcd ${TYPO}`))
})

test('assumes the version of a run behind a wrapper without a tag, in every format', () => {
  const command = `${WRAPPER} --log-format=json`
  const texts = [
    butane(command),
    ignition('3.3.0', command),
    ignition('2.2.0', command),
    cloudConfig(command),
  ]

  expect(texts.map(lint)).toEqual(
    texts.map(() => [expect.stringContaining('etcd 3.5 has no flag')]),
  )
})

test('reports a conflict with a variable of a shipped unit, or of an encoded file', () => {
  const dropIn = butane('ExecStart=', `${WRAPPER} --name=a --data-dir=/a`)
    .replace(
      'kv.service\n      contents',
      'etcd-member.service\n      dropins: \n      - name: a.conf\n        contents',
    )
    .replace(/^ {8}(?=[[E])/gm, ' '.repeat(10))
  const encoded = `${cloudConfig('EnvironmentFile=/a', 'ExecStart=/opt/etcd --name=a')}write_files:
  - { path: /a, encoding: base64, content: ${btoa('ETCD_NAME=a')} }\n`

  expect([dropIn, encoded].flatMap(lint)).toEqual([
    expect.stringMatching(/^11: etcd 3.5 exits, because both --data-dir and ETCD_DATA_DIR/),
    expect.stringMatching(/^9: etcd 3.6 exits, because both --name and ETCD_NAME/),
  ])
})

test('accepts a variable of another version if the command line uses it', () => {
  const command = `${WRAPPER} --discovery=https://a/\${ETCD_PROXY}`

  expect(lint(butane('Environment=ETCD_PROXY=a', command))).toEqual([])
})

test("uses the machine's version for a command that selects none", () => {
  const text = butane('ExecStart=/usr/bin/etcd --discovery=https://a/b')

  expect(lintDocument('a', text, { etcdVersion: '3.7' })).toMatchObject([
    { message: 'etcd 3.7 has no flag --discovery.' },
  ])
})
