// An input for each documented diagnosis. Inputs use the default version of etcd, unless the
// diagnosis applies only to another one.
import { readFileSync } from 'node:fs'
import { KNOWN_MESSAGES } from '../../../scripts/docs/log-messages.ts'

/** The name or path of a scenario, or its text. */
export type Input = string | { readonly text: string }

const FIXTURES = 'test/fixtures/diagnosis'

/** Returns a scenario whose steps are one second apart from 10 s on, with ten seconds after the last. */
const scenario = (setup: string, ...steps: readonly string[]): Input => ({
  text: `${setup}
steps: [${steps.map((step, index) => `{ at: ${10 + index}s, ${step}, as: s${index}, allow-failure: true }`)}]
duration: ${20 + steps.length}s
`,
})

const cluster = (size: number, ...flags: readonly string[]): string =>
  `cluster: ${JSON.stringify({ size, flags })}`

const V2_CLUSTER = `etcd-version: "3.5"\n${cluster(1, '--enable-v2')}`

/** Returns an item of `machines` that runs etcd with these flags, and with `more` keys. */
const machine = (number: number, flags: readonly string[], more: object = {}) => ({
  name: `m${number}`,
  'private-ipv4': `10.10.10.${number}`,
  etcd: {
    flags: [
      `--name=m${number}`,
      '--listen-peer-urls=http://0.0.0.0:2380',
      `--initial-advertise-peer-urls=http://10.10.10.${number}:2380`,
      '--listen-client-urls=http://0.0.0.0:2379',
      `--advertise-client-urls=http://10.10.10.${number}:2379`,
      ...flags,
    ],
  },
  ...more,
})

const machines = (...items: readonly object[]): string => `machines: ${JSON.stringify(items)}`

const TWO_MEMBERS = '--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380'
const NOT_BOOTED = { 'boot-at': 'never' }
const TOKEN = '6c007a14875d53d9bf0ef5a6fc0257c8'

const v3Discovery = (token = TOKEN, host = '10.10.10.200'): readonly string[] => [
  `--discovery-token=${token}`,
  `--discovery-endpoints=http://${host}:2379`,
]

const discovery = (size: number, ...tokens: readonly string[]): string =>
  `discovery: ${JSON.stringify({ token: TOKEN, size, tokens })}\n`

const long = (input: Input, duration: string): Input => ({
  text:
    typeof input === 'string'
      ? input
      : input.text.replace(/^duration: .*/m, `duration: ${duration}`),
})

/** Returns a Butane config whose etcd unit has these lines. */
const butane = (...lines: readonly string[]): Input => ({
  text: `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd.service
      enabled: true
      contents: |
${[...lines, '[Install]', 'WantedBy=multi-user.target'].map((line) => `        ${line}\n`).join('')}`,
})

/** Provisions one machine with user-data. In a scenario, an unsimulated command is a diagnosis. */
const provisioned = (input: Input): Input =>
  scenario(
    machines({
      name: 'm1',
      'private-ipv4': '10.10.10.1',
      'boot-at': '0s',
      'user-data': typeof input === 'string' ? input : input.text,
    }),
  )

const RUN_ETCD = 'ExecStart=/usr/bin/docker run --net=host quay.io/coreos/etcd:v3.6.4 etcd'

/** Provisions three machines with a built-in cloud-config, in which `find` is replaced. */
function cloudConfig(name: string, find: string | RegExp = '', put = ''): Input {
  const text = readFileSync(`scenarios/user-data/${name}.cloud-config.yaml`, 'utf8')
  return scenario(`cluster: ${JSON.stringify({ size: 3, 'user-data': text.replace(find, put) })}`)
}

const OTHER_INPUTS: Readonly<Record<string, Input>> = {
  'bootstrapped-separately': scenario(
    `${cluster(1)}\n${machines(machine(2, [TWO_MEMBERS], NOT_BOOTED))}`,
    'etcdctl: { run: "member add m2 --peer-urls=http://10.10.10.2:2380 --learner", to: m1 }',
    'boot: m2',
  ),
  'outdated-snapshot': scenario(
    cluster(1),
    'etcdctl: { run: snapshot save a.db, from: m1 }',
    'etcdctl: put a 1',
    'etcdutl: { run: snapshot restore a.db --data-dir=/r, from: m1 }',
    'reboot: { machine: m1, flags: [--data-dir=/r] }',
  ),
  'client-scheme-mismatch': scenario(
    cluster(1, '--auto-tls', '--listen-client-urls=https://0.0.0.0:2379'),
    'etcdctl: { run: --endpoints=10.10.10.1:2379 member list, from: m1 }',
  ),
  'clock-skew': scenario(
    V2_CLUSTER,
    'put: { key: /a, value: "1", ttl: 60, to: m1, api: v2 }',
    'clock-skew: { machine: m1, by: 2m }',
  ),
  'compacted-revision': scenario(
    cluster(1),
    'etcdctl: put a 1',
    'etcdctl: put a 2',
    'etcdctl: compaction 3',
    'etcdctl: get a --rev=2',
  ),
  'config-not-applied': cloudConfig(
    'new-cluster',
    '  units:',
    '  update:\n    reboot-strategy: etcd_lock\n  units:',
  ),
  'copied-data-dir': scenario(
    cluster(3),
    'backup-disk: m1',
    'crash: m3',
    'restore-disk: { machine: m3, of: m1 }',
    'boot: { machine: m3, etcd: { flags: [--name=m3, --data-dir=m1.etcd] } }',
  ),
  'discovery-ignored': 'discovery-variable-ignored',
  'discovery-on-member': long(
    scenario(machines(machine(1, v3Discovery(TOKEN, '10.10.10.1')))),
    '40s',
  ),
  'exec-start-pre-failed': provisioned(
    butane('[Service]', 'ExecStartPre=/usr/bin/false', RUN_ETCD),
  ),
  'force-new-cluster-single': scenario(
    cluster(3),
    'crash: m1',
    'etcdctl: { run: get a, to: m2 }',
    'etcdctl: { run: get a, to: m2 }',
    'etcdctl: { run: put a 1, to: m2 }',
    'crash: [m2, m3]',
    'boot: { machine: m1, etcd: { flags: [--name=m1, --force-new-cluster] } }',
  ),
  'future-revision': scenario(cluster(1), 'etcdctl: get a --rev=99'),
  'incomplete-cluster': long(scenario(discovery(2) + machines(machine(1, v3Discovery()))), '40s'),
  'invalid-cloud-config': cloudConfig('missing-colon'),
  'learner-not-ready': scenario(
    `${cluster(1)}\n${machines(machine(2, [], NOT_BOOTED))}`,
    'etcdctl: { run: "member add m2 --peer-urls=http://10.10.10.2:2380 --learner", to: m1 }',
    'etcdctl: { run: member promote $m2, to: m1 }',
  ),
  'lease-expired': scenario(cluster(1), 'etcdctl: put a 1 --lease=1234'),
  'lease-extended': 'lease-lives-twice',
  'listen-address-mismatch': scenario(
    cluster(1),
    'curl: { url: "http://127.0.0.1:2379/version", from: m1 }',
  ),
  'listens-on-loopback': scenario(cluster(1, '--listen-client-urls=http://127.0.0.1:2379')),
  'lossy-network': long(
    scenario(cluster(3), 'packet-loss: { from: "*", to: "*", rate: 60% }'),
    '90s',
  ),
  'member-add-rejected': scenario(
    `${cluster(3)}\n${machines(machine(4, [], NOT_BOOTED))}`,
    'kill: m3',
    'etcdctl: { run: "member add m4 --peer-urls=http://10.10.10.4:2380", to: m1 }',
  ),
  'member-name-changed': 'new-name-same-address',
  'member-not-started': `${FIXTURES}/learner-blocks-join.yaml`,
  'member-remove-rejected': scenario(
    cluster(3),
    'kill: m3',
    'etcdctl: { run: member remove $m2, to: m1 }',
  ),
  'member-unavailable': scenario(
    cluster(3),
    'crash: m3',
    'etcdctl: { run: put a 1, to: m3, from: m1 }',
  ),
  'missing-environment-file': provisioned(
    butane('[Service]', 'EnvironmentFile=/etc/etcd.env', RUN_ETCD),
  ),
  'missing-program': provisioned(butane('[Service]', 'ExecStart=/opt/bin/start-etcd')),
  'misspelt-token': scenario(
    discovery(2) + machines(machine(1, v3Discovery()), machine(2, v3Discovery(TOKEN.slice(0, -1)))),
  ),
  'no-discovery-service': long(scenario(machines(machine(1, v3Discovery()))), '40s'),
  'no-private-address': 'custom-variables-missing',
  'no-route': scenario(
    machines(machine(1, [], { region: 'eu' }), {
      name: 'app',
      'private-ipv4': '10.1.0.1',
      region: 'us',
      bare: true,
    }),
    'curl: { url: "http://10.10.10.1:2379/version", from: app, connect-timeout: 1s }',
  ),
  'no-user-data': 'metadata-late',
  'not-running': scenario(
    `${cluster(1)}\n${machines({ name: 'm2', 'private-ipv4': '10.10.10.2', bare: true })}`,
    'curl: { url: "http://10.10.10.2:2379/version", from: m2 }',
  ),
  'not-simulated': provisioned(butane('[Service]', 'ExecStart=/usr/bin/bash -c etcd')),
  partitioned: scenario(cluster(3), 'isolate: m3'),
  'peer-address-changed': scenario(
    cluster(
      3,
      '--listen-peer-urls=http://0.0.0.0:2380',
      '--listen-client-urls=http://0.0.0.0:2379',
    ),
    'reboot: { machine: m3, private-ipv4: 10.10.10.33 }',
  ),
  'peer-port-mismatch': scenario(cluster(2, '--listen-peer-urls=http://0.0.0.0:7001')),
  'peer-url-exists': scenario(
    cluster(1),
    'etcdctl: member add m2 --peer-urls=http://10.10.10.1:2380',
  ),
  'permission-denied': scenario(
    cluster(1),
    'etcdctl: user add root:secret',
    'etcdctl: user grant-role root root',
    'etcdctl: auth enable',
    'etcdctl: put a 1',
  ),
  rebootstrapped: scenario(
    cluster(1),
    'etcdctl: put a 1',
    'crash: { machine: m1, disk: wiped }',
    'boot: m1',
  ),
  'request-too-large': scenario(
    cluster(1, '--max-request-bytes=100'),
    `etcdctl: put a ${'x'.repeat(200)}`,
  ),
  'required-unit-failed': cloudConfig(
    'new-cluster',
    'command: start',
    'command: start\n      drop-ins:\n        - name: 30-disk.conf\n          content: |\n            [Unit]\n            Requires=disk.service',
  ),
  'second-cluster': 'split-brain',
  'service-unreachable': long(
    {
      text: `${discovery(1)}${machines(machine(1, v3Discovery()))}\nsteps: [{ at: 0s, discovery: refusing }]\nduration: 0s`,
    },
    '40s',
  ),
  'shared-address': scenario(
    discovery(2) +
      machines(
        machine(1, v3Discovery(), { 'public-ipv4': '203.0.113.1' }),
        machine(2, [...v3Discovery(), '--initial-advertise-peer-urls=http://10.10.10.1:2380'], {
          'private-ipv4': '10.10.10.1',
          'public-ipv4': '203.0.113.2',
        }),
      ),
  ),
  'shared-data-dir': scenario(
    cluster(1),
    'start: { machine: m1, flags: [--name=m1, --listen-peer-urls=http://localhost:12380, --listen-client-urls=http://localhost:12379, --advertise-client-urls=http://localhost:12379] }',
  ),
  'slow-network': long(scenario(cluster(3), 'delay: { from: "*", to: "*", by: 1500ms }'), '60s'),
  'split-brain': 'wrong-url-spelling',
  'stale-token': 'stale-token-v3-discovery',
  'started-too-early': 'started-too-early',
  'token-mismatch': long(
    scenario(
      discovery(2, 'other') + machines(machine(1, v3Discovery()), machine(2, v3Discovery('other'))),
    ),
    '40s',
  ),
  'token-placeholder': cloudConfig('token-placeholder'),
  'token-state-without-cluster': 'token-state-without-cluster',
  unexplained: scenario(cluster(1, '--auth-token=nonsense')),
  'unknown-specifier': provisioned(butane('[Service]', `${RUN_ETCD} --name=%z`)),
  'user-data-error': cloudConfig('new-cluster', /addr: /g, 'addr: http://'),
  'v2-api-disabled': scenario(cluster(1), 'get: { key: /a, to: m1, api: v2 }'),
  'wrong-api-version': scenario(
    V2_CLUSTER,
    'etcdctl: put /a 1',
    'get: { key: /a, to: m1, api: v2 }',
  ),
  'wrong-port': scenario(cluster(1), 'curl: { url: "http://10.10.10.1:4001/version" }'),
}

/** Pairs of a diagnosis and an input that must get it. */
export const INPUTS: readonly (readonly [name: string, input: Input])[] = [
  ...KNOWN_MESSAGES.flatMap(({ causes }) =>
    Object.entries(causes).map(([id, name]) => [name, `troubleshooting/${id}`] as const),
  ),
  ...Object.entries(OTHER_INPUTS),
]

/** Returns a scenario with one member, whose flags override the working ones. */
const single = (...flags: readonly string[]): Input => scenario(machines(machine(1, flags)))

const withEnv = (env: object, ...flags: readonly string[]): Input =>
  scenario(machines(machine(1, [], { etcd: { env, flags } })))

const SPACED = TWO_MEMBERS.replace(',', ', ')

/** Misconfigurations with exactly one diagnosis, and a pattern for its name, cause, effects and fix. */
export const MISTAKES: readonly (readonly [title: string, input: Input, text: RegExp])[] = [
  [
    'a replacement with the old token',
    `${FIXTURES}/replacement-with-old-token.yaml`,
    /m3 is in the member list.* became a proxy.*without the discovery URL/,
  ],
  [
    'a learner that blocks a join',
    `${FIXTURES}/learner-blocks-join.yaml`,
    /as a learner.*too many learner members.*member add m5/,
  ],
  ['SRV records with the client port', `${FIXTURES}/srv-client-port.yaml`, /^not-in-srv-records/],
  [
    'units under the etcd section',
    `${FIXTURES}/units-under-etcd.yaml`,
    /^invalid-cloud-config.*units/,
  ],
  [
    'invalid Butane',
    provisioned('variant: flatcar\nversion: 1.0.0\nsystemd:\n  units: 3\n'),
    /^invalid-cloud-config.*Line 4/,
  ],
  [
    'swapped names and spaces',
    scenario(
      machines(
        machine(1, [
          '--name=m2',
          '--initial-cluster=m2=http://10.10.10.1:2380,m1=http://10.10.10.2:2380',
        ]),
        machine(2, ['--name=m1', SPACED]),
      ),
    ),
    /m1 and m2 are swapped.*spaces/,
  ],
  [
    'spaces in the member list',
    scenario(machines(machine(2, [SPACED]))),
    /Remove the spaces from --initial-cluster/,
  ],
  [
    'an invalid address',
    single(TWO_MEMBERS.replace('.2:', '.256:')),
    /10\.10\.10\.256 is not a valid IP address/,
  ],
  [
    'a size with a unit',
    single('--quota-backend-bytes=4GB'),
    /^invalid-flag-value.*--quota-backend-bytes/,
  ],
  ['a boolean flag with a space', single('--enable-pprof', 'false'), /Write --enable-pprof=false/],
  ['a flag of etcd 3.3', single('--peer-ca-file=/ca.pem'), /Use --peer-trusted-ca-file instead/],
  ['a slow heartbeat', single('--heartbeat-interval=250'), /--election-timeout=2500/],
  [
    'an unknown compaction mode',
    single('--auto-compaction-mode=hourly'),
    /--auto-compaction-mode=periodic/,
  ],
  ['an unknown cluster state', single('--initial-cluster-state=fresh'), /Use new\./],
  [
    'a URL without a scheme',
    single('--listen-client-urls=0.0.0.0:2379'),
    /Use http:\/\/0\.0\.0\.0:2379/,
  ],
  ['a trailing slash', single(`${TWO_MEMBERS}/`), /Remove the trailing slash/],
  [
    'a peer certificate without a key',
    single('--listen-peer-urls=https://0.0.0.0:2380', '--peer-cert-file=/a.crt'),
    /Add --peer-key-file/,
  ],
  [
    'a member with certificates that advertises http',
    single(
      '--peer-auto-tls=true',
      '--listen-peer-urls=https://0.0.0.0:2380',
      '--initial-cluster=m1=https://10.10.10.1:2380',
    ),
    /--initial-advertise-peer-urls=https:/,
  ],
  [
    'several flags that are also variables',
    withEnv({ ETCD_NAME: 'a', ETCD_DATA_DIR: '/d' }, '--name=a', '--data-dir=/d'),
    /same conflict exists for --data-dir/,
  ],
  [
    'several flags with successors',
    scenario(
      `etcd-version: "3.7"\n${cluster(1, '--experimental-initial-corrupt-check', '--experimental-watch-progress-notify-interval=5s')}`,
    ),
    /--feature-gates=InitialCorruptCheck=true.* --watch-progress-notify-interval=5s/,
  ],
  [
    'members that all advertise loopback',
    scenario(
      machines(
        ...[1, 2].map((number) =>
          machine(number, [
            `--listen-peer-urls=http://0.0.0.0:${number}2380`,
            `--initial-advertise-peer-urls=http://127.0.0.1:${number}2380`,
            '--initial-cluster=m1=http://127.0.0.1:12380,m2=http://127.0.0.1:22380',
          ]),
        ),
      ),
    ),
    /advertise loopback peer URLs/,
  ],
  [
    'a failed command with a password',
    scenario(cluster(1), 'etcdctl: "get a --rev=9 --user=root:hunter2"'),
    /^(?!.*hunter2).*root:REDACTED/,
  ],
]
