// The experiments behind docs/claims.md. Each is a scenario that can be built for any version of
// etcd, with the conditions under which the claims that it tests are true.

import type { ClaimTopic } from '../../src/analysis/render/claims.ts'
import type { EtcdCapabilities } from '../../src/base/version.ts'
import {
  type Run,
  runScenario,
  type ScenarioInput,
  scenario,
  type TraceRecord,
} from '../../src/index.ts'
import {
  bootMachines,
  COREOS_URL,
  FLATCAR_URL,
  type Machine,
  type Platform,
  readUserData,
} from './platform.ts'

export type ExpectationInput = NonNullable<ScenarioInput['expect']>[number]
type Step = NonNullable<ScenarioInput['steps']>[number]

/** An expectation, or a predicate for what the scenario language cannot express. */
export type Condition = ExpectationInput | ((run: Run) => boolean)

export interface Experiment {
  readonly name: string
  readonly description: string
  /** Default: the experiment applies to every version. */
  readonly appliesTo?: (capabilities: EtcdCapabilities) => boolean
  /** True if no built-in scenario shows its claims, so that the page refers to the experiment. */
  readonly lacksWalkthrough?: boolean
  /** Its `expect` states that the set-up worked. If that fails, there is no verdict. */
  readonly build: (platform: Platform, capabilities: EtcdCapabilities) => ScenarioInput
  /** A claim holds if all its conditions do, and holds partly if some do. */
  readonly conditions: Partial<Record<ClaimTopic, readonly Condition[]>>
}

const THREE = ['m1', 'm2', 'm3']
const FOUR = [...THREE, 'm4']
const BOOTSTRAPPED: ExpectationInput = { at: '15s', leader: 'any', members: THREE, on: 'm1' }
const WEEK_SECONDS = 7 * 24 * 60 * 60

const curl = (at: string, url: string, as: string): Step => ({
  at,
  curl: { url, from: 'm1', timeout: '1s' },
  as,
  'allow-failure': true,
})

/** Three machines bootstrap a cluster by 15 s, and others boot at the given times. */
const threeMachines = ({ discovery, userData }: Platform, ...later: number[]) => ({
  discovery,
  machines: bootMachines(userData, [0, 4, 8, ...later]),
  expect: [BOOTSTRAPPED],
})

const inTwoRegions = (machines: readonly Machine[]): Machine[] =>
  machines.map((machine) => ({ ...machine, region: machine.name === 'm3' ? 'there' : 'here' }))

const eventsOn = ({ trace }: Run, name: string): readonly TraceRecord['event'][] =>
  [...trace].filter(({ machine }) => machine === name).map(({ event }) => event)

const discoveryRequests = (run: Run, name: string) =>
  eventsOn(run, name).flatMap((event) =>
    event.kind === 'http.requested' && event.to === 'discovery' ? [event] : [],
  )

const isRead = ({ method, path }: { method: string; path: string }): boolean =>
  method === 'GET' || /\/(Range|Watch)$/.test(path)

const finalRole = (run: Run, name: string) =>
  eventsOn(run, name).findLast(({ kind }) => kind.startsWith('raft.became-'))?.kind

const emits = (run: Run, name: string, kinds: readonly string[]): boolean =>
  eventsOn(run, name).some(({ kind }) => kinds.includes(kind))

/** Whether any machine writes more to the service about itself than its registration. */
const recordsLeader = (run: Run): boolean =>
  run.scenario.machines.some(({ name, machineId, privateIpv4 }) => {
    const writes = discoveryRequests(run, name).filter((request) => !isRead(request))
    const texts = writes.map((request) => JSON.stringify(request))
    return (
      texts.filter((text) => text.includes(machineId) || text.includes(`${privateIpv4}`)).length > 1
    )
  })

/** Whether the first listing with m1's address that m2 receives lacks m2's own. */
function listsOnlyFirst(run: Run): boolean {
  const listing = eventsOn(run, 'm2')
    .filter((event) => event.kind === 'http.responded' && event.from === 'discovery')
    .map((event) => JSON.stringify(event))
    .find((text) => text.includes('10.10.10.1:'))
  return listing !== undefined && !listing.includes('10.10.10.2:')
}

const hasNoSecondCluster = (from: number, until: number) => (run: Run) =>
  ![...run.trace].some(
    ({ t, event }) =>
      t >= from * 1e6 &&
      t < until * 1e6 &&
      (event.kind === 'cluster.created' || event.kind === 'cluster.bootstrapped'),
  )

const responseBody = ({ trace }: Run, step: string): string =>
  [...trace]
    .flatMap(({ event }) =>
      event.kind === 'client.responded' && event.id === step ? event.body : [],
    )
    .join('')

/**
 * The operator requests a discovery URL twice, and three machines boot with the first one. Their
 * user-data needs that URL in advance, so a preliminary run with the same seed obtains it.
 */
function bootWithNewUrl({ version, discovery, userData }: Platform, path: string) {
  // Use the discovery service that existed when the guide was written. Only the service of 2019
  // gives a token a size by default.
  const service = version === '0.4' ? 'public-2014' : 'public-2019'
  const build = (config: string) => ({
    discovery: { ...discovery, service } as const,
    machines: bootMachines(config, [3, 6, 9]),
    steps: ['first', 'second'].map(
      (as): Step => ({ at: '2s', curl: { url: `https://discovery.etcd.io${path}` }, as }),
    ),
    duration: '15s',
  })
  const preliminary = scenario({ ...build(userData), 'etcd-version': version, duration: '10s' })
  const url = responseBody(runScenario(preliminary), 'first')
  const expect: ExpectationInput[] = [{ at: '3s', response: 'first', status: 200, body: url }]
  return { url, input: { ...build(userData.replace(String(discovery.url), url)), expect } }
}

/** One member is started with a flag that should bind its client port to 10.10.10.1. */
const bindExperiment = (
  topic: ClaimTopic,
  name: string,
  flag: (port: number) => string,
): Experiment => ({
  name,
  description: `One member is started with --${name}, and is called at that address and at 127.0.0.1.`,
  build: ({ clientPort }, { hasV3Api }) => {
    const advertised = hasV3Api
      ? `--advertise-client-urls=http://10.10.10.1:${clientPort}`
      : `-addr=10.10.10.1:${clientPort}`
    return {
      machines: [
        {
          name: 'm1',
          'private-ipv4': '10.10.10.1',
          etcd: { flags: ['--name=m1', advertised, flag(clientPort)] },
        },
      ],
      steps: [
        curl('5s', `http://10.10.10.1:${clientPort}/version`, 'bound'),
        curl('5s', `http://127.0.0.1:${clientPort}/version`, 'loopback'),
      ],
      expect: [{ at: '7s', response: 'loopback', failure: 'refused' }],
      duration: '7s',
    }
  },
  conditions: { [topic]: [{ at: '7s', response: 'bound', status: 200 }] },
})

export const EXPERIMENTS: readonly Experiment[] = [
  {
    name: 'new',
    description: 'curl requests /new twice, and three machines boot with the first URL.',
    appliesTo: ({ hasV3Api, hasV2Discovery }) => !hasV3Api || hasV2Discovery,
    lacksWalkthrough: true,
    build: (platform) => bootWithNewUrl(platform, '/new').input,
    conditions: {
      'new-url': [
        (run) => {
          const urls = [responseBody(run, 'first'), responseBody(run, 'second')]
          return new Set([...urls, COREOS_URL, FLATCAR_URL, '']).size === 5
        },
        BOOTSTRAPPED,
      ],
    },
  },
  {
    name: 'new-with-size',
    description: 'curl requests /new?size=2, and three machines boot with that URL.',
    appliesTo: ({ hasV2Discovery }) => hasV2Discovery,
    lacksWalkthrough: true,
    build: (platform) => {
      const { url, input } = bootWithNewUrl(platform, '/new?size=2')
      return { ...input, steps: [...input.steps, curl('13s', `${url}/_config/size`, 'size')] }
    },
    conditions: {
      'token-size': [
        { at: '15s', response: 'size', body: { contains: '"value":"2"' } },
        { at: '15s', leader: 'any', members: ['m1', 'm2'], on: 'm1' },
      ],
    },
  },
  {
    name: 'sample',
    description:
      "Three machines boot with the guide's sample config, which is not adapted to the version.",
    build: ({ sample }, { hasV3Api }) => ({
      discovery: hasV3Api ? { url: FLATCAR_URL, size: 3 } : { url: COREOS_URL },
      machines: bootMachines(sample, [0, 4, 8]),
      expect: [{ by: '15s', event: { kind: 'process.started', machine: 'm3', program: 'etcd' } }],
      duration: '15s',
    }),
    conditions: { 'sample-config': [BOOTSTRAPPED] },
  },
  {
    name: 'timeline',
    description: "Three machines boot 4 s apart. Later, a firewall closes m2's peer port.",
    build: (platform) => ({
      ...threeMachines(platform),
      steps: [
        curl('15s', `http://10.10.10.2:${platform.peerPort}/version`, 'open'),
        { at: '16s', firewall: { to: 'm2', port: platform.peerPort, action: 'drop' } },
        curl('16s', `http://10.10.10.2:${platform.peerPort}/version`, 'closed'),
      ],
      expect: [BOOTSTRAPPED, { at: '16s', response: 'open', status: 200 }],
      duration: '18s',
    }),
    conditions: {
      'reads-before-registering': [(run) => discoveryRequests(run, 'm1').slice(0, 1).some(isRead)],
      'first-machine-leads': [{ at: '4s', leader: 'm1', 'discovery-state': 'started' }],
      'leader-is-recorded': [recordsLeader],
      'second-machine-connects': [
        listsOnlyFirst,
        { by: '8s', event: { kind: 'http.requested', machine: 'm2', to: 'm1' } },
      ],
      'second-machine-follows': [{ at: '8s', leader: 'm1', followers: ['m2'] }],
      'member-list-from-peer': [
        {
          at: '15s',
          event: { kind: 'cluster.join-accepted', machine: 'm3' },
          members: THREE,
          on: 'm3',
        },
      ],
      'curl-each-address': [{ at: '18s', response: 'closed', failure: 'dial-timeout' }],
      ttl: [
        ({ registry }) =>
          registry?.entries.every(({ ttlSeconds }) => (ttlSeconds ?? 0) > WEEK_SECONDS - 60) ===
          true,
      ],
    },
  },
  {
    name: 'race',
    description: 'Three machines boot at the same time.',
    build: ({ discovery, userData }) => ({
      discovery,
      machines: bootMachines(userData, [0, 0, 0]),
      expect: [{ at: '15s', registry: THREE }],
      duration: '15s',
    }),
    conditions: {
      'leader-and-two-followers': [
        (run) =>
          THREE.map((name) => finalRole(run, name))
            .sort()
            .join() === 'raft.became-follower,raft.became-follower,raft.became-leader',
      ],
      'one-initial-leader': [
        { at: '15s', holds: 'one-cluster-per-token', members: THREE, on: 'm3' },
      ],
    },
  },
  {
    name: 'listing',
    description: 'After the bootstrap, curl opens the discovery URL.',
    appliesTo: ({ hasV3Api, hasV2Discovery }) => !hasV3Api || hasV2Discovery,
    build: (platform) => ({
      ...threeMachines(platform),
      steps: [curl('15s', String(platform.discovery.url), 'listing')],
      duration: '17s',
    }),
    conditions: {
      'readable-registry': [
        { at: '17s', response: 'listing', body: { contains: 'http://10.10.10.3:' } },
        { at: '17s', response: 'listing', body: { contains: '"ttl"' } },
      ],
    },
  },
  {
    name: 'ports',
    description: 'After the bootstrap, curl calls ports 4001 and 7001.',
    appliesTo: ({ hasV3Api }) => hasV3Api,
    build: (platform) => ({
      ...threeMachines(platform),
      steps: [
        curl('15s', 'http://10.10.10.2:4001/version', 'client'),
        curl('15s', 'http://10.10.10.2:7001/version', 'peer'),
      ],
      duration: '17s',
    }),
    conditions: {
      'legacy-ports': [
        { at: '17s', response: 'client', status: 200 },
        { at: '17s', response: 'peer', status: 200 },
      ],
    },
  },
  {
    name: 'provider',
    description: "A machine boots on a provider that does not set the sample's address variable.",
    build: ({ discovery, userData }, { hasV3Api }) => ({
      discovery,
      machines: bootMachines(userData.replaceAll('EC2_IPV4_LOCAL', 'CUSTOM_PRIVATE_IPV4'), [0]).map(
        (machine): Machine => (hasV3Api ? machine : { ...machine, provider: 'config-drive' }),
      ),
      expect: [{ by: '5s', event: { kind: 'process.started', machine: 'm1', program: 'etcd' } }],
      duration: '5s',
    }),
    conditions: { 'address-variable': [{ at: '5s', 'exit-code': 1, on: 'm1', registry: [] }] },
  },
  {
    name: 'ten-machines',
    description:
      'Seven more machines boot after the first three. Ten is more than any version admits.',
    build: (platform) => ({
      ...threeMachines(platform, 16, 17, 18, 19, 20, 21, 22),
      duration: '26s',
    }),
    conditions: {
      'any-number-of-machines': [(run) => emits(run, 'm10', ['standby.started', 'proxy.started'])],
      'later-machines-are-proxies': [
        { by: '26s', event: { kind: 'proxy.started', machine: 'm4' } },
      ],
      'join-by-discovery': [{ by: '26s', followers: ['m4'] }],
      'no-reconfiguration': [{ at: '26s', members: THREE, on: 'm1' }],
    },
  },
  {
    name: 'member-down',
    description: 'm3 loses power, and a fourth machine boots.',
    build: (platform) => ({
      ...threeMachines(platform, 20),
      steps: [{ at: '16s', crash: 'm3' }],
      duration: '40s',
    }),
    conditions: {
      'healthy-member-list': [(run) => emits(run, 'm1', ['member.removed'])],
      'stale-peers-are-harmless': [{ at: '40s', followers: ['m4'] }],
    },
  },
  {
    name: 'member-add',
    description: 'An operator adds a fourth member, which then boots with --initial-cluster.',
    appliesTo: ({ hasV3Api }) => hasV3Api,
    build: (platform) => {
      const { machines, ...rest } = threeMachines(platform)
      const peers = FOUR.map((name, index) => `${name}=http://10.10.10.${index + 1}:2380`)
      const args = [
        '--name=m4',
        `--initial-cluster=${peers.join()}`,
        '--initial-cluster-state=existing',
        '--listen-peer-urls=http://10.10.10.4:2380',
        '--initial-advertise-peer-urls=http://10.10.10.4:2380',
      ]
      return {
        ...rest,
        machines: [
          ...machines,
          { name: 'm4', 'private-ipv4': '10.10.10.4', 'boot-at': '19s', etcd: { flags: args } },
        ],
        steps: [
          {
            at: '18s',
            etcdctl: { run: 'member add m4 --peer-urls=http://10.10.10.4:2380', from: 'm1' },
            as: 'add',
          },
        ],
        expect: [BOOTSTRAPPED, { at: '19s', response: 'add', 'exit-code': 0 }],
        duration: '24s',
      }
    },
    conditions: {
      'add-with-static-config': [{ at: '24s', followers: ['m4'], members: FOUR, on: 'm4' }],
    },
  },
  {
    name: 'stale-token',
    description: 'All members lose power, and a new machine boots with their token.',
    build: (platform) => ({
      ...threeMachines(platform, 20),
      steps: [{ at: '16s', crash: THREE }],
      duration: '60s',
    }),
    conditions: {
      'stale-token': [
        (run) =>
          THREE.every((name) =>
            eventsOn(run, 'm4').some((event) => event.kind === 'http.failed' && event.to === name),
          ),
        { at: '60s', 'exit-code': 1, on: 'm4' },
      ],
      'journal-has-clues': [
        {
          at: '60s',
          journal: { matches: 'cannot connect to existing peers|cluster (is )?full' },
          on: 'm4',
        },
      ],
    },
  },
  {
    name: 'used-token',
    description:
      'A new machine boots behind a partition. Later, the three members boot with empty disks.',
    build: (platform) => ({
      ...threeMachines(platform, 20),
      steps: [
        { at: '16s', partition: [THREE, ['m4']] },
        ...THREE.map((machine): Step => ({ at: '45s', crash: { machine, disk: 'wiped' } })),
        { at: '46s', boot: THREE },
      ],
      duration: '70s',
    }),
    conditions: { 'no-second-cluster': [hasNoSecondCluster(16, 45), hasNoSecondCluster(45, 70)] },
  },
  {
    name: 'a-week-later',
    description: 'All members lose power, and a new machine boots after seven days.',
    build: (platform) => ({
      ...threeMachines(platform, WEEK_SECONDS + 60),
      steps: [{ at: '16s', crash: THREE }],
      duration: '7d90s',
    }),
    conditions: {
      'dead-cluster': [
        { at: '7d59s', registry: [] },
        { at: '7d90s', leader: 'none' },
      ],
    },
  },
  {
    name: 'invalid-config',
    description:
      'Two cloud-configs have an SSH key, and the second has a wrong space in line 13. A third misspells a key.',
    appliesTo: ({ hasV3Api }) => !hasV3Api,
    build: ({ discovery }) => {
      const files = ['ssh-key', 'ssh-key-invalid', 'misspelt-key']
      return {
        discovery,
        machines: bootMachines('', [0, 1, 2]).map((machine, index) => ({
          ...machine,
          'user-data': readUserData(`${files[index]}.cloud-config`),
        })),
        expect: [{ at: '8s', journal: 'Authorized SSH keys', on: 'm1' }],
        duration: '8s',
      }
    },
    conditions: {
      'invalid-config': [{ never: { event: { kind: 'config.applied', machine: 'm2' } } }],
      'yaml-validator': ['m2', 'm3'].map((machine) => ({
        at: '8s',
        event: { kind: 'config.rejected', machine },
      })),
      'ssh-key': [{ never: { journal: { contains: 'Authorized SSH keys' }, on: 'm2' } }],
      autologin: [
        (run) => !emits(run, 'm2', ['machine.powered-off']),
        { at: '8s', journal: 'Failed to parse user-data', source: 'coreos-cloudinit', on: 'm2' },
      ],
      'log-names-the-line': [
        { at: '8s', journal: { matches: 'line \\d+:' }, on: 'm2' },
        { at: '8s', journal: 'line 13:', on: 'm2' },
      ],
    },
  },
  {
    name: 'no-service',
    description: 'Three machines boot while the discovery service drops all packets.',
    build: (platform) => ({
      ...threeMachines(platform),
      steps: [{ at: '900ms', discovery: 'silent' }],
      expect: [{ by: '20s', event: { kind: 'process.started', machine: 'm3', program: 'etcd' } }],
      duration: '20s',
    }),
    conditions: { 'needs-the-service': [{ never: { leader: 'any' } }] },
  },
  {
    name: 'own-service',
    description: 'The discovery service is a plain etcd in the same network.',
    build: ({ discovery, userData, clientPort }, { hasV3Api }) => {
      const url = `http://10.10.10.200:${clientPort}/v2/keys/_etcd/registry/${'0'.repeat(32)}`
      const service = hasV3Api ? ({ service: 'registry' } as const) : {}
      return {
        discovery: discovery.url === undefined ? discovery : { ...discovery, ...service, url },
        machines: bootMachines(
          userData.replace(/https:\/\/discovery\.etcd\.io\/\w+/, url),
          [5, 6, 7],
        ),
        expect: [
          { by: '15s', event: { kind: 'http.responded', machine: 'm3', from: 'discovery' } },
        ],
        duration: '15s',
      }
    },
    conditions: { 'own-service': [BOOTSTRAPPED] },
  },
  {
    name: 'two-regions',
    description: 'All machines advertise private addresses, and m3 is in another region.',
    build: ({ discovery, userData }) => ({
      discovery,
      machines: inTwoRegions(bootMachines(userData, [0, 4, 8])),
      expect: [{ at: '25s', leader: 'any' }],
      duration: '25s',
    }),
    conditions: {
      'private-address': [
        {
          at: '25s',
          event: { kind: 'discovery.registered', peerUrl: { contains: '10.10.10.3:' } },
        },
        { never: { followers: ['m3'] } },
      ],
    },
  },
  {
    name: 'two-urls',
    description:
      'All machines advertise a private and a public address, and m3 is in another region.',
    appliesTo: ({ hasV3Api }) => hasV3Api,
    build: ({ discovery, userData }) => {
      const both = userData
        .replace(/(listen-peer-urls=)"[^"]*"/, '$1http://0.0.0.0:2380')
        .replace(
          /(advertise-peer-urls=)"([^"]*)"/,
          (_, flag, url) => `${flag}"${url},${url.replace('LOCAL', 'PUBLIC')}"`,
        )
      return {
        discovery,
        machines: inTwoRegions(bootMachines(both, [0, 1, 2])),
        steps: [
          {
            at: '25s',
            etcdctl: { run: 'put /a 1', from: 'm3' },
            as: 'write',
            'allow-failure': true,
          },
        ],
        expect: [{ at: '25s', leader: 'any' }],
        duration: '31s',
      }
    },
    conditions: { 'several-peer-urls': [{ at: '31s', response: 'write', output: 'OK' }] },
  },
  bindExperiment('bind-flag', 'bindaddr', () => '--bindaddr=10.10.10.1'),
  bindExperiment(
    'listen-client-urls',
    'listen-client-urls',
    (port) => `--listen-client-urls=http://10.10.10.1:${port}`,
  ),
]
