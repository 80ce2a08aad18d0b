// What `diagnose` says about the parts of a deployment that it does not simulate.
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import { etcdsim, writeTempFile } from '../run-cli.ts'

const fixture = (name: string): string => readFileSync(`test/fixtures/deployments/${name}`, 'utf8')

async function diagnose(text: string, ...options: readonly string[]) {
  const { code, out, err } = await etcdsim('diagnose', writeTempFile('input', text), ...options)
  return { code, text: out + err }
}

const outcome = (code: number, text: string | RegExp) => ({
  code,
  text: typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text),
})

/** Returns a Compose file with one service, which has these lines. */
const compose = (...lines: readonly string[]): string =>
  `services:\n  kv:\n${lines.map((line) => `    ${line}\n`).join('')}`

const IMAGE = 'image: quay.io/coreos/etcd:v3.5.9'
const PERSISTENT = [IMAGE, 'volumes: ["data:/data"]', 'command: etcd --data-dir /data']

/** Returns a pod with these lines in its etcd container, and `spec` in its specification. */
const pod = (container: string, spec = ''): string => `apiVersion: v1
kind: Pod
metadata: { name: kv }
spec:
  volumes: [{ name: data, hostPath: { path: /data } }]
  ${spec}
  containers:
    - name: etcd
      image: registry.k8s.io/etcd:3.5.9-0
      volumeMounts: [{ name: data, mountPath: /data }]
      ${container}
`
const COMMAND = 'command: [etcd, --data-dir=/data]'
const unit = (...lines: readonly string[]): string => `[Service]\n${lines.join('\n')}\n`

describe('restarts are not checked with', () => {
  test.each(
    sampleCases([
      ['the preStop hook', fixture('statefulset-prestop.yaml')],
      ['the liveness probe', pod(`${COMMAND}\n      livenessProbe: { tcpSocket: { port: 2379 } }`)],
      ['the init container restore', pod(COMMAND, 'initContainers: [{ name: restore, image: r }]')],
      ['the container backup', pod(`${COMMAND}\n    - { name: backup, command: [etcdctl] }`)],
      ['the variables from a Secret', pod(`${COMMAND}\n      envFrom: [secretRef: { name: s }]`)],
      ['the pre_stop hook', compose(...PERSISTENT, 'pre_stop: [command: ./leave.sh]')],
      [
        'the service init',
        `${compose(...PERSISTENT)}  init: { ${IMAGE}, command: etcdctl version }`,
      ],
      ['the start script', compose('image: milvusdb/etcd:3.5.18-r1')],
      ['the entrypoint of', compose('image: example.com/mine/etcd:v3.5.9')],
      ["the image's working directory", compose('image: etcd', 'volumes: ["data:/default.etcd"]')],
      ['ExecStopPost=', unit('ExecStart=/usr/bin/etcd', 'ExecStopPost=/bin/rm -rf /var/lib/etcd')],
      ['--wal-dir', unit('ExecStart=/usr/bin/etcd --wal-dir=/wal')],
      ['the removal of temporary', unit('ExecStart=/usr/bin/etcd --data-dir=/tmp/etcd')],
      ["the container's volumes", fixture('butane-podman.yaml').replace('1.6.0', '1.5.0')],
    ]),
  )('%s', async (subject, input) => {
    const { code, text } = await diagnose(input)

    expect(text).toContain(`Restarts were not checked, because they depend on ${subject}`)
    expect(text).toMatch(/Not simulated:\n {2}- .*input:\d+: /)
    expect(text).not.toContain('survives')
    expect(code).toBe(0)
  })
})

describe('a working deployment survives a restart with', () => {
  test.each(
    sampleCases([
      ['an annotation in a variable', fixture('statefulset-annotation.yaml')],
      [
        'a namespace that only the URLs name',
        fixture('statefulset-annotation.yaml').replaceAll('.$(SERVICE):', '.kv.infra.svc:'),
      ],
      ['a relative data directory', fixture('compose-relative-data-dir.yml')],
      ['the default data directory', compose(IMAGE, 'volumes: ["data:/var/lib/etcd"]')],
      ['a working directory', compose('image: etcd', 'working_dir: /w', 'volumes: ["data:/w"]')],
      ['a shell that sets a variable', fixture('unit-shell-prefix.service')],
      ['a wrapper', unit('ExecStart=/usr/bin/ionice -c2 -n0 /usr/bin/etcd --name a')],
      ['a harmless hook', unit('ExecStartPre=/bin/mkdir -p /data', 'ExecStart=/usr/bin/etcd')],
      ['a health check', compose(...PERSISTENT, 'healthcheck: { test: etcdctl endpoint health }')],
      [
        'a script without conditions',
        pod(
          'command: [sh, -ec, "D=/data\\nmkdir -p $D\\nexec etcd --name $(hostname) --data-dir $D"]',
        ),
      ],
      [
        'an optional ConfigMap that is missing',
        pod(`${COMMAND}\n      envFrom: [configMapRef: { name: extra, optional: true }]`),
      ],
      [
        "braces in Helm's output",
        `# Source: a.yaml\n${pod(COMMAND)}---\ndata: "{{ $labels.job }}"\n`,
      ],
      [
        'Compose written as JSON',
        '{ "services": { "kv": { "image": "etcd", "command": "etcd --data-dir /d", "volumes": ["d:/d"] } } }',
      ],
    ]),
  )('%s', async (_, input) => {
    expect(await diagnose(input)).toEqual(outcome(0, 'It survives a restart'))
  })
})

describe('exits with 2 for', () => {
  const joiner = 'ExecStart=/usr/bin/etcd --initial-cluster-state=existing'

  test.each<[string, string, string | RegExp]>([
    ['a newer Butane version', fixture('butane-podman.yaml'), /:2:1: .*Write "version: 1.5.0"/],
    ['a hook that may add the member', unit('ExecStartPre=/opt/join.sh', joiner), 'ExecStartPre='],
    ['a script with a condition', pod('command: [sh, -c, "test -d /d || exit; etcd"]'), 'A shell'],
    ['a flag from a command', unit('ExecStart=/bin/sh -c "etcd --name $(uname)"'), 'A shell'],
    [
      'a flag that only an older etcd has',
      compose('image: etcd:v3.3.25', 'command: etcd --ca-file=ca'),
      'the flags of etcd v3.3.25',
    ],
    [
      'a name that only a link provides',
      compose(
        IMAGE,
        'links: ["b:peer"]',
        'command: etcd --name a --initial-advertise-peer-urls http://kv:2380 --initial-cluster a=http://kv:2380,b=http://peer:2380',
      ),
      '"links"',
    ],
    [
      'a host name in a listen URL of etcd 3.1',
      compose('image: etcd:v3.1.0', 'command: etcd --listen-peer-urls=http://kv:2380'),
      'the flags of etcd v3.1.0',
    ],
    ['an IPv6 address', 'ETCD_LISTEN_PEER_URLS=http://[fd00::1]:2380\n', 'IPv6'],
    [
      'a setting that a hook may write to an optional file',
      unit(
        'ExecStartPre=/opt/env.sh',
        'EnvironmentFile=-/run/env',
        'ExecStart=/usr/bin/etcd --listen-client-urls=http://0.0.0.0:2379',
      ),
      'written to /run/env',
    ],
    ['a Quadlet file', '[Container]\nImage=quay.io/coreos/etcd\n[Service]\n', 'Quadlet'],
    [
      'a shell in a container of user-data',
      fixture('butane-podman.yaml')
        .replace('1.6.0', '1.5.0')
        .replace('/usr/local/bin/etcd', '/bin/sh -c etcd'),
      'does not simulate',
    ],
  ])('%s', async (_, input, message) => {
    expect(await diagnose(input)).toEqual(outcome(2, message))
  })
})

test.each([
  ['a flag and its variable', unit('Environment=ETCD_NAME=a', 'ExecStart=/usr/bin/etcd --name=a')],
  ['a flag of etcd 3.3', unit('ExecStart=/usr/bin/etcd --ca-file=/ca.pem')],
  [
    'a value that only older versions accept',
    unit('ExecStart=/usr/bin/etcd --discovery-fallback=proxy'),
  ],
])('%s fails only if the version is known', async (_, input) => {
  expect(await diagnose(input)).toEqual(outcome(2, /depends on the etcd version.*--etcd-version/))
  expect(await diagnose(input, '--etcd-version=3.6')).toEqual(outcome(1, 'Not healthy'))
})

test('a flag of etcd 3.3 is replaced by its successor, not by a flag with a similar name', async () => {
  const input = unit('ExecStart=/usr/bin/etcd --peer-ca-file=/ca.pem')

  expect(await diagnose(input, '--etcd-version=3.6')).toEqual(
    outcome(1, '+ExecStart=/usr/bin/etcd --peer-trusted-ca-file=/ca.pem'),
  )
})

describe('a discovery URL with credentials', () => {
  const input = `ETCD_NAME=a
ETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.1:2380
ETCD_DISCOVERY=https://bob:hunter2@discovery.example.com/6a28e078895c5ec737174db2419bb2f3
`

  test('works', async () => {
    expect(await diagnose(input)).toEqual(outcome(0, 'Healthy'))
  })

  test('conflicts with --initial-cluster, and nothing else is reported', async () => {
    const { text } = await diagnose(`${input}ETCD_INITIAL_CLUSTER=a=http://10.0.0.1:2380\n`)

    expect(text.match(/\[[a-z-]+\]$/gm)).toEqual(['[conflicting-bootstrap-flags]'])
    expect(text).not.toMatch(/peer-1|hunter2/)
  })
})

test('a hook does not excuse a flag that etcd rejects', async () => {
  const input = unit('ExecStartPre=/opt/join.sh', 'ExecStart=/usr/bin/etcd --nonsense')

  expect(await diagnose(input)).toEqual(outcome(1, '[unknown-flag]'))
})

test('a liveness probe on a closed port is reported', async () => {
  expect(await diagnose(fixture('statefulset-liveness-port.yaml'))).toEqual(
    outcome(1, /:32: \[probe-port-closed\]/),
  )
})

longTest('three members without a volume get one warning, with the line', async () => {
  const { text } = await diagnose(fixture('compose-healthy.yml').replace(/ +volumes:.*\n/g, ''))

  expect(text.match(/.*Warning.*/g)).toEqual([expect.stringMatching(/input:\d+: .*no persistent/)])
})

longTest('a failed restart is reported once, with its cause', async () => {
  const input = readFileSync('scenarios/user-data/enabled-unit.cloud-config.yaml', 'utf8')

  const { text } = await diagnose(input)

  expect(text.match(/.*Warning.*/g)).toEqual([expect.stringContaining('An enabled unit started')])
})

test('a scenario may be written as JSON', async () => {
  expect(await diagnose('{ "cluster": 1, "duration": "5s" }')).toEqual(outcome(0, 'Healthy'))
})

test('an upgrade of a member with the v2 API states the assumption about its WAL', async () => {
  const input = `etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2] }
steps: [{ at: 5s, upgrade: { machine: m1, to: "3.6" } }]
duration: 20s
`

  expect((await diagnose(input)).text).toContain('detected disallowed v2 WAL')
})

test.each([
  pod('command: [etcd, --nonsense]\n      env: [{ name: ETCD_ROOT_PASSWORD, value: hunter2 }]'),
  pod(
    'command: [etcd, --nonsense]\n      env:\n        - name: PASSWORD\n          value: hunter2',
  ),
  compose(IMAGE, 'command: sh -c "etcdctl --user root:hunter2 version | cat; etcd"'),
  compose(IMAGE, 'environment: [ETCD_ROOT_PASSWORD=hunter2'),
  unit(
    'ExecStartPre=/usr/bin/etcdctl --user root:hunter2 member add a',
    'ExecStart=/usr/bin/etcd --initial-cluster-state=existing',
  ),
  `cluster: 1
steps:
  - { at: 5s, etcdctl: "get a --rev=9 --user=root:hunter2" }
  - { at: 6s, kill: m1 }
duration: 7s
`,
  'cluster: 1\nsteps: [{ at: 5s, typo: 1, etcdctl: "--user root:hunter2 get a" }]\nduration: 7s\n',
  'cluster: { size: 1, flags: ["--listen-metrics-urls=tcp://bob:hunter2@a:1"] }\nduration: 7s\n',
  'cluster: { size: 1, flags: ["--advertise-client-urls=bob:hunter2@a:1"] }\nduration: 7s\n',
  'ETCD_NAME=a\nETCD_ADVERTISE_CLIENT_URLS=bob:hunter2@10.0.0.1:2379\n',
])('prints no password (%#)', async (input) => {
  const { code, text } = await diagnose(input)

  expect(code).toBeLessThan(3)
  expect(text).not.toContain('hunter2')
})
