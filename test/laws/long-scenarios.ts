// Generates long and mostly idle scenarios, each with a few things that act after a time.

import { Random } from '../../src/base/random.ts'
import type { EtcdVersion, ScenarioInput } from '../../src/index.ts'

/** A scenario under construction. All times are in seconds. */
class Draft {
  readonly flags: string[] = []
  readonly cluster: Record<string, unknown> & { size: number }
  readonly expect: object[] = []
  /** Further top-level keys. */
  readonly keys: Record<string, unknown> = {}
  readonly steps: { readonly at: number; readonly step: object }[] = []
  readonly random: Random
  readonly version: EtcdVersion
  readonly end: number

  constructor(random: Random, version: EtcdVersion) {
    this.random = random
    this.version = version
    this.cluster = { size: random.pick([1, 1, 2, 3, 3]), flags: this.flags }
    // The lengths give each size about the same cost without fast-forward.
    if (version === '0.4') this.end = random.between(900, 1500)
    else
      this.end = this.cluster.size === 1 ? random.between(1800, 10_800) : random.between(1300, 2400)
  }

  get hasV2Api(): boolean {
    return this.version === '3.4' || this.version === '3.5'
  }

  machine(): string {
    return `m${this.random.between(1, this.cluster.size)}`
  }

  add(at: number, step: object): void {
    this.steps.push({ at, step })
  }

  /** Adds a flag that has the prefix `experimental-` before 3.6. */
  addNewFlag(flag: string): void {
    this.flags.push(`--${this.hasV2Api ? 'experimental-' : ''}${flag}`)
  }

  /** Adds a fault that starts early, and ends in the second half or never. */
  addFault(fault: object): void {
    const { random, end } = this
    const duration = `${random.between(Math.floor(end / 2), end - 200)}s`
    this.add(random.between(45, 110), random.chance(50) ? { ...fault, duration } : fault)
  }

  /** Grants a lease with a key, and asks for its remaining time at the end. */
  addLease(name: string, ttl: number): void {
    const at = this.random.between(20, 35)
    this.add(at, { etcdctl: `lease grant ${ttl}`, as: name })
    this.add(at + 1, { etcdctl: `put /${name} 1 --lease=$${name}` })
    this.add(this.end - 30, { etcdctl: `lease timetolive $${name}` })
  }
}

type Features = Readonly<Record<string, (draft: Draft, random: Random) => void>>

const ANY_CLUSTER: Features = {
  ttl(draft, random) {
    for (const key of ['/t1', '/t2', '/t3'].slice(random.between(0, 2))) {
      const ttl = random.between(200, draft.end + 300)
      draft.add(random.between(20, 40), { put: { key, value: '1', ttl } })
    }
    draft.add(draft.end - 25, { get: { key: '/t3' } })
  },
  skew: (draft, random) =>
    draft.addFault({
      'clock-skew': { machine: draft.machine(), by: random.pick(['2s', '-5m', '7m', '500ms']) },
    }),
  drift: (draft, random) =>
    draft.addFault({
      'clock-skew': { machine: draft.machine(), drift: random.pick([1, 50, -100, 1000, 10_000]) },
    }),
  down: (draft, random) =>
    draft.addFault({ [random.pick(['crash', 'stop', 'pause'])]: draft.machine() }),
  'slow disk': (draft, random) =>
    draft.addFault({
      'slow-disk': { machine: draft.machine(), by: random.pick(['50ms', '2s', '10m']) },
    }),
  watch(draft, random) {
    const timeout = `${random.between(400, draft.end)}s`
    draft.add(25, { watch: { key: '/t3', to: draft.machine(), timeout } })
  },
  'restart loop'(draft, random) {
    const machine = draft.machine()
    draft.add(50, { reboot: { machine, flags: ['--no-such-flag'] } })
    if (random.chance(50)) draft.add(draft.end - 100, { reboot: { machine, flags: [] } })
  },
  'discovery is down'(draft, random) {
    draft.cluster.bootstrap = 'discovery'
    draft.add(0, {
      discovery: random.pick(['refusing', 'silent', 'hanging', 'unknown-host']),
      duration: `${draft.end - random.between(100, 300)}s`,
    })
  },
  'unwanted events'(draft, random) {
    const journal = random.pick([
      { contains: 'panic' },
      { matches: 'no such thing|fatal error' },
      { contains: `term ${random.between(500, 3000)}` },
      { contains: `Aug 10 00:${random.between(14, 24)}` },
    ])
    const never = random.pick([{ journal }, { journal }, { 'exit-code': random.between(0, 2) }])
    draft.expect.push({
      never: { ...never, on: draft.machine() },
      since: `${random.pick([30, 200])}s`,
    })
  },
  tolerance(draft, random) {
    const always = random.pick([{ healthy: true }, { leader: 'any' }])
    draft.expect.push({ always, since: '20s', tolerance: `${random.between(5, draft.end - 100)}s` })
  },
  poll(draft, random) {
    const every = `${random.between(500, 800)}s`
    draft.add(40, { get: { key: '/a', to: draft.machine() }, repeat: 2, every })
  },
}

const SEVERAL_MEMBERS: Features = {
  cut: (draft, random) =>
    draft.addFault(
      random.pick([
        { isolate: draft.machine() },
        { 'partition-oneway': { from: 'm1', to: 'm2' } },
        { partition: [['m1'], ['m2']] },
      ]),
    ),
  delay: (draft, random) =>
    draft.addFault({
      delay: { from: draft.machine(), to: '*', by: random.pick(['10ms', '30ms', '150ms']) },
    }),
  host(draft, random) {
    const state = random.pick(['silent', 'refusing', 'absent', 'hanging'])
    draft.addFault({ host: { host: draft.machine(), state } })
  },
  'no quorum': (draft) => draft.addFault({ crash: ['m1', 'm2'].slice(0, draft.cluster.size - 1) }),
  'endless elections'(draft, random) {
    draft.cluster.size = Math.max(draft.cluster.size, random.pick([3, 4]))
    draft.addFault({ partition: [['m1', 'm2'], draft.cluster.size === 3 ? ['m3'] : ['m3', 'm4']] })
  },
  removal: (draft) => draft.add(60, { 'remove-member': draft.machine() }),
  wipe: (draft) =>
    draft.add(50, { crash: { machine: draft.machine(), disk: 'wiped' }, duration: '5s' }),
}

const ETCD_04: Features = {
  standby(draft, random) {
    Object.assign(draft.cluster, { size: 4, bootstrap: 'discovery' })
    draft.flags.push('-cluster-active-size=3', `-cluster-remove-delay=${random.between(300, 1200)}`)
    if (random.chance(60)) draft.add(50, { crash: 'm2' })
  },
  snapshot: (draft, random) => draft.flags.push(`-snapshot-count=${random.pick([100, 700, 1500])}`),
  'remove delay'(draft, random) {
    draft.flags.push(`-cluster-remove-delay=${random.between(300, 800)}`)
    draft.addFault({ crash: draft.machine() })
  },
}

const ETCD_3: Features = {
  leases(draft, random) {
    for (const name of ['l1', 'l2', 'l3'].slice(random.between(0, 2)))
      draft.addLease(name, random.between(300, draft.end + 300))
  },
  renewal(draft, random) {
    draft.addLease('renewed', random.pick([3, 5, 10, 15, 30, 60, 90, 180, 900]))
    const run = 'lease keep-alive $renewed'
    draft.add(37, { etcdctl: { run, to: draft.machine(), from: 'operator' } })
    draft.addLease('idle', random.between(600, draft.end))
  },
  lock(draft, random) {
    const run = random.pick(['lock /x', 'lock /x --ttl=30', 'elect e p'])
    for (const at of [25, 27]) draft.add(at, { etcdctl: { run, to: draft.machine() } })
  },
  'watch progress'(draft, random) {
    const interval = random.pick(['5s', '1m', '7m'])
    if (random.chance(60)) draft.addNewFlag(`watch-progress-notify-interval=${interval}`)
    const body = '{"create_request":{"key":"L2E=","progress_notify":true}}'
    const url = 'http://10.10.10.1:2379/v3/watch'
    draft.add(25, { curl: { url, method: 'POST', body, timeout: `${draft.end - 35}s` } })
  },
  compaction(draft, random) {
    // The compactor is periodic only once it has a full set of samples, after the first retention.
    const retention = random.pick([5, 10, 20, 30, 60].filter((one) => 2 * 60 * one < draft.end))
    if (random.chance(80)) draft.flags.push(`--auto-compaction-retention=${retention}m`)
    else draft.flags.push('--auto-compaction-mode=revision', '--auto-compaction-retention=1')
    draft.add(draft.end - 22, { etcdctl: 'get /a --rev=2' })
  },
  checkpoint(draft, random) {
    if (draft.hasV2Api) draft.addNewFlag('enable-lease-checkpoint')
    else draft.flags.push('--feature-gates=LeaseCheckpoint=true')
    draft.addLease('checkpointed', random.between(700, 2 * draft.end))
    draft.add(draft.end - 100, { kill: 'leader' })
  },
  'corruption check': (draft, random) =>
    draft.addNewFlag(`corrupt-check-time=${random.pick(['30s', '1m', '2m', '10m'])}`),
  'auth token'(draft) {
    draft.keys.credentials = 'root:p'
    const commands = ['user add root:p', 'user grant-role root root', 'auth enable']
    for (const [index, etcdctl] of commands.entries()) draft.add(12 + index, { etcdctl })
    draft.add(22, { etcdctl: 'watch /a' })
  },
  'endless reconnections'(draft) {
    draft.add(22, { etcdctl: { run: 'watch /a', to: 'm1', from: 'operator' } })
    draft.addFault({ crash: 'm1' })
  },
  'idle drop'(draft) {
    draft.add(22, { etcdctl: 'watch /a' })
    draft.addFault({ 'idle-drop': 'operator' })
  },
  'unstarted member': (draft) =>
    draft.add(40, { etcdctl: 'member add x --peer-urls=http://10.10.10.77:2380' }),
  learner: (draft) =>
    draft.add(40, { join: { machine: `m${draft.cluster.size + 1}`, learner: true } }),
}

const V2_API_OF_3: Features = {
  'v2 ttl'(draft, random) {
    draft.flags.push('--enable-v2')
    const ttl = random.between(300, draft.end)
    draft.add(25, { put: { key: '/v', value: '1', api: 'v2', ttl } })
  },
  proxy(draft) {
    draft.flags.push('--enable-v2')
    Object.assign(draft.cluster, { bootstrap: 'discovery', spares: 1 })
    draft.add(30, { boot: `m${draft.cluster.size + 1}` })
  },
}

/** Returns a scenario document of 15 minutes to 3 hours. Its title names its features. */
export function generateLongScenario(seed: number): ScenarioInput {
  const random = new Random(`long scenario ${seed}`)
  const version = random.pick(['0.4', '3.4', '3.5', '3.6', '3.7'] as const)
  const draft = new Draft(random, version)
  const general = { ...ANY_CLUSTER, ...(draft.cluster.size > 1 && SEVERAL_MEMBERS) }
  const own = version === '0.4' ? ETCD_04 : { ...ETCD_3, ...(draft.hasV2Api && V2_API_OF_3) }
  const ownPercent = version === '0.4' ? 35 : 60
  const features = new Map(
    Array.from({ length: random.between(2, 3) }, () =>
      random.pick(Object.entries(random.chance(ownPercent) ? own : general)),
    ),
  )
  for (const addFeature of features.values()) addFeature(draft, random)
  for (const at of [17, 18, 19, draft.end - 20])
    draft.add(at, { put: { key: '/a', value: `v${at}`, to: draft.machine() } })
  return {
    title: [...features.keys()].join(', '),
    'etcd-version': version,
    seed: String(seed),
    'allow-etcd-failure': random.chance(50),
    ...draft.keys,
    cluster: draft.cluster,
    steps: draft.steps
      .sort((a, b) => a.at - b.at)
      .map(({ at, step }) => ({ at: `${at}s`, 'allow-failure': true, ...step })),
    expect: draft.expect,
    duration: `${draft.end}s`,
  } as ScenarioInput
}
