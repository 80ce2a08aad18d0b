// The catalogue of faults that every search draws from. Each kind is named after the type of step
// that it generates. To add a kind, add an entry to `CATALOGUE`.

import { assertDefined } from '../../base/assert.ts'
import { type Duration, formatDuration, requireDuration } from '../../base/text/duration.ts'
import { ms, seconds } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { APP_PROGRAM, type AppCallEvent } from '../../world/app-call.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import { type Clients, listCalls } from './profile.ts'

/**
 * A type of step that can be generated, followed by its value in the case of `etcdctl` and `expire`.
 *
 * - `partition` separates one member from the others, so its clients still reach it.
 * - `pause` freezes a machine, or only its applications. `kill` kills etcd, or the applications.
 * - Without a body or a command, `slow-disk` may come with the `etcdctl defrag` that it slows.
 * - `crash` keeps or loses the writes that were not synced; the step says which.
 * - `expire history` may come with steps that keep a watcher away, and `expire auth-tokens` with a
 *   reset of a client's connections.
 * - `expire discovery-history` follows the isolation of a machine, and resets the service's connections.
 * - `expire lease-of` ends a lease before its TTL, which a holder that relies on the TTL cannot survive.
 * - `dns` comes with `reset-connections`, since only a new connection needs a lookup.
 * - `wipe` comes with a `crash`, since etcd notices an empty disk only when it starts.
 */
export type FaultKind = (typeof CATALOGUE)[number]['kind']

/** The inputs from which the steps of one fault are created. */
export interface FaultParameters extends Clients {
  /** The target: a host, a role, `event-machine` or `event-peer`; or a prefix of leased keys. */
  readonly host: string
  /** The machines that run etcd, other than `host`. */
  readonly peers: readonly string[]
  /** Severity in (0, 1]. Most faults ignore it. */
  readonly strength: number
  readonly duration: string
}

/**
 * Describes how one fault is generated. A kind of fault can have two specs, one for etcd and one
 * for applications.
 */
export interface FaultSpec<Kind extends string = FaultKind> {
  readonly kind: Kind
  /**
   * The hosts that the fault applies to: any host (`network`), any machine, the machines that run
   * etcd or an application, or the hosts of the clients that make calls, watch (`watcher`) or
   * authenticate (`user`). `leased-prefix` selects prefixes of leased keys instead of hosts.
   * `discovery` is the discovery service, and `registrant` a machine of a cluster that has one.
   * `resolver` is a machine of a cluster whose machines have DNS names.
   */
  readonly on:
    | 'network'
    | 'machine'
    | 'etcd'
    | 'app'
    | 'caller'
    | 'watcher'
    | 'user'
    | 'discovery'
    | 'registrant'
    | 'resolver'
    | 'leased-prefix'
  /**
   * Relative frequency. Partitions and pauses find the most bugs, because the affected process does
   * not notice them.
   */
  readonly weight: number
  /** True if the fault takes effect once and has no duration. */
  readonly isInstant?: true
  /** True if the fault leaves every member reachable by its peers. */
  readonly keepsQuorum?: true
  /**
   * True if the fault lets one member fall behind while the others work on. Such a fault matters if it
   * outlasts several things that the cluster does, so `drawLag` places it.
   */
  readonly causesLag?: true
  readonly needsV3?: true
  readonly needsV3Discovery?: true
  /**
   * Set if the option `permanent` may leave the fault in place for ever. With `on-v3`, it leaves a
   * member that reaches both sides, through which two members of etcd 0.4 depose each other without end.
   */
  readonly canLast?: true | 'on-v3'
  /** The subjects that get the fault unless the user chooses the kinds. Default: all. */
  readonly defaultFor?: readonly SubjectKind[]
  /** True if etcd exits. On a bare machine, a step then has to start it again. */
  readonly stopsEtcd?: true
  /** True if the fault leaves a member unable to run, so that recovery cannot be required. */
  readonly isIrreversible?: true
  /** The strengths to try at every step of a cluster. Default: none, unless the user asks for the kind. */
  readonly atStep?: readonly number[]
  /** For a fault that can stop a process between two writes, the strengths to try at a `disk.step`. */
  readonly atDiskStep?: readonly number[]
  /**
   * The event of a call at which `CheckOptions.everyStep` injects the fault. Absent if `everyStep`
   * skips this fault.
   */
  readonly atCall?: AppCallEvent['kind']
  /**
   * Returns the steps without their time, or none if the cluster is too small for the fault. A step
   * with `after` starts that much later than the others.
   */
  readonly create: (parameters: FaultParameters) => readonly Step[]
}

/** What runs beside the cluster: nothing, the applications of a test, or a real command. */
export type SubjectKind = 'scenario' | 'test' | 'command'

export const isDefaultFor = ({ defaultFor }: FaultSpec, subject: SubjectKind): boolean =>
  defaultFor?.includes(subject) ?? true

/** A kind of fault with its target. */
export interface Choice {
  readonly host: string
  readonly spec: FaultSpec
}

/** The time that a compaction takes to reach all members. */
const COMPACTION_US = ms(100)

/**
 * Withholds the events of a watch until the history has been compacted, and then makes the client
 * reconnect. Unlike a partition, this lets writers on the same host continue.
 *
 * Under `exec`, each request has its own simulated connection, so a half-open watch stays silent.
 * The fault covers all clients there, because the guess at the watcher's host varies between runs.
 * Under `check`, the next request would reveal that the shared connection is half-open, so the
 * watch is restarted with a delayed response instead.
 */
function compactBehindWatcher(parameters: FaultParameters): readonly Step[] {
  const { host, duration, profile, isRealTime } = parameters
  const path =
    listCalls(profile, 'history').find(({ client }) => client === host)?.path ?? '*/Watch'
  const endUs = requireDuration(duration as Duration, 'duration') + COMPACTION_US
  const by = formatDuration(endUs + COMPACTION_US)
  const hosts = isRealTime ? [...new Set(listCalls(profile).map(({ client }) => client))] : host
  const silence: readonly Step[] = isRealTime
    ? [{ 'half-open': hosts }]
    : [{ 'delay-response': { from: host, path, by }, duration }, { 'reset-connections': host }]
  return [
    ...silence,
    { expire: 'history', after: duration },
    { 'reset-connections': hosts, after: formatDuration(endUs) },
  ]
}

/**
 * Makes one kind of disk operation hang, or both kinds of fsync, once or several times in a row. The
 * last such operation ends within the duration.
 */
function stallDisk({ host, strength, duration }: FaultParameters): readonly Step[] {
  const [file, stalls] = byStrength(strength, STALLS)
  const durationUs = requireDuration(duration as Duration, 'duration')
  const stallUs = ms(Math.max(1, Math.floor(durationUs / (stalls + 1) / 1000)))
  return [
    {
      'slow-disk': { machine: host, by: formatDuration(stallUs), ...(file !== 'both' && { file }) },
      duration: formatDuration(stalls * stallUs),
    },
    ...(file === 'defrag' ? [{ etcdctl: { run: 'defrag', to: host } }] : []),
  ]
}

/** The operation that hangs, and how many times. */
const STALLS = [
  ['snapshot', 1],
  ['wal', 1],
  ['defrag', 1],
  ['defrag', 1],
  ['database', 1],
  ['database', 1],
  ['database', 5],
  ['both', 1],
  ['both', 3],
] as const

/** `expire lease-of` hits the holder of a lock up to this strength, and a waiter above it. */
const HOLDER_STRENGTH = 0.5

/** The first waiters are the likeliest targets, since few of a run's leases exist at once. */
function revokeLease({ host, strength, profile }: FaultParameters): readonly Step[] {
  const depth = Math.max(0, strength - HOLDER_STRENGTH) / (1 - HOLDER_STRENGTH)
  const nth = Math.min(listCalls(profile, 'renewal').length, Math.ceil(1 / (1 - depth)))
  return [{ expire: { 'lease-of': host, ...(nth > 1 && { nth }) } }]
}

/** Returns the variant for a strength. Variants are ordered from mild to severe. */
const byStrength = <const T>(strength: number, variants: readonly T[]): T =>
  assertDefined(variants[Math.ceil(strength * variants.length) - 1], 'a strength is in (0, 1]')

/** Returns a delay of up to 3 s. Most are short, so that they also suit a short election timeout. */
const toDelay = (strength: number): string =>
  formatDuration(ms(Math.ceil(3000 * strength * strength * strength)))

const toRate = (strength: number): string => `${Math.ceil(9 * strength) * 10}%`

const toLink = (host: string, strength: number) =>
  byStrength(strength, [
    { from: host, to: '*' },
    { from: host, to: '*' },
    { from: '*', to: host },
  ])

/**
 * `serve` responds to a real client's keepalive pings itself, so even a correct client would never
 * notice a silent connection. Replacing a member takes longer than most commands run.
 */
const IN_VIRTUAL_TIME = ['scenario', 'test'] as const

const defineFaults = <Kind extends string>(specs: readonly FaultSpec<Kind>[]) => specs

const CATALOGUE = defineFaults([
  {
    kind: 'delay',
    on: 'network',
    canLast: true,
    weight: 1,
    create: ({ host, strength, duration }) => [
      {
        delay: { from: host, to: '*', by: formatDuration(ms(Math.ceil(2000 * strength))) },
        duration,
      },
    ],
  },
  {
    kind: 'packet-loss',
    on: 'network',
    weight: 1,
    create: ({ host, strength, duration }) => [
      {
        'packet-loss': { from: host, to: '*', rate: toRate(strength) },
        duration,
      },
    ],
  },
  {
    kind: 'duplicate',
    on: 'etcd',
    weight: 0.25,
    create: ({ host, strength, duration }) => [
      { duplicate: { from: host, to: '*', rate: toRate(strength) }, duration },
    ],
  },
  {
    kind: 'reorder',
    on: 'etcd',
    weight: 0.25,
    create: ({ host, strength, duration }) => [
      { reorder: { from: host, to: '*', rate: '30%', by: toDelay(strength) }, duration },
    ],
  },
  {
    kind: 'drop-message',
    on: 'etcd',
    weight: 0.25,
    isInstant: true,
    keepsQuorum: true,
    create: ({ host, peers }) =>
      peers.length === 0 ? [] : [{ 'drop-message': { from: host, to: [...peers] } }],
  },
  {
    kind: 'slow-disk',
    on: 'etcd',
    canLast: true,
    weight: 0.25,
    create: ({ host, strength, duration }) => [
      { 'slow-disk': { machine: host, by: toDelay(strength) }, duration },
    ],
  },
  {
    kind: 'slow-disk',
    on: 'etcd',
    weight: 0.25,
    needsV3: true,
    causesLag: true,
    defaultFor: ['scenario'],
    create: stallDisk,
  },
  {
    kind: 'delay-response',
    on: 'caller',
    weight: 0.25,
    keepsQuorum: true,
    create: ({ host, strength, duration }) => [
      { 'delay-response': { from: host, by: toDelay(strength) }, duration },
    ],
  },
  {
    kind: 'discovery',
    on: 'discovery',
    weight: 0.25,
    keepsQuorum: true,
    atStep: [0.25],
    create: ({ strength, duration }) => [
      {
        discovery: byStrength(strength, [
          'refusing',
          'silent',
          'hanging',
          'unknown-host',
          'storage-down',
        ]),
        duration,
      },
    ],
  },
  {
    kind: 'dns',
    on: 'resolver',
    weight: 0.25,
    // `wrong-address` and single names are left out: etcd trusts DNS to tell its peers apart, so a
    // false or partial answer can give a new member the wrong member ID permanently.
    create: ({ host, strength, duration }) => [
      { dns: { from: host, state: byStrength(strength, ['unknown-host', 'silent']) }, duration },
      { 'reset-connections': host },
    ],
  },
  {
    kind: 'reset-connections',
    on: 'network',
    weight: 2,
    isInstant: true,
    keepsQuorum: true,
    atCall: 'app.responded',
    create: ({ host }) => [{ 'reset-connections': host }],
  },
  {
    kind: 'drop-response',
    on: 'caller',
    weight: 2,
    keepsQuorum: true,
    atCall: 'app.requested',
    create: ({ host, duration }) => [{ 'drop-response': { from: host }, duration }],
  },
  {
    kind: 'half-open',
    on: 'network',
    weight: 1,
    isInstant: true,
    keepsQuorum: true,
    atCall: 'app.responded',
    defaultFor: IN_VIRTUAL_TIME,
    create: ({ host }) => [{ 'half-open': host }],
  },
  {
    kind: 'idle-drop',
    on: 'network',
    weight: 1,
    keepsQuorum: true,
    defaultFor: IN_VIRTUAL_TIME,
    create: ({ host, duration }) => [{ 'idle-drop': host, duration }],
  },
  {
    kind: 'firewall',
    on: 'etcd',
    weight: 0.25,
    create: ({ host, duration }) => [{ firewall: { to: host }, duration }],
  },
  {
    kind: 'hold',
    on: 'etcd',
    weight: 0.25,
    create: ({ host, strength, duration }) => [
      { hold: { ...toLink(host, strength), replay: toDelay(strength / 2) }, duration },
    ],
  },
  {
    kind: 'host',
    on: 'etcd',
    weight: 0.25,
    create: ({ host, strength, duration }) => [
      { host: { host, state: byStrength(strength, ['refusing', 'silent', 'hanging']) }, duration },
    ],
  },
  {
    kind: 'partition-oneway',
    on: 'network',
    canLast: true,
    weight: 2,
    atStep: [0.5, 1],
    create: ({ host, strength, duration }) => [
      { 'partition-oneway': toLink(host, strength), duration },
    ],
  },
  // Cuts one direction of the link between two members.
  {
    kind: 'partition-oneway',
    on: 'etcd',
    canLast: 'on-v3',
    weight: 0.25,
    create: ({ host, peers, strength, duration }) =>
      peers.length < 2
        ? []
        : [{ 'partition-oneway': { from: host, to: byStrength(strength, peers) }, duration }],
  },
  {
    kind: 'partition',
    on: 'etcd',
    canLast: true,
    weight: 2,
    create: ({ host, peers, duration }) =>
      peers.length === 0 ? [] : [{ partition: [[host], [...peers]], duration }],
  },
  // Splits the members in two. With a low strength, one member is on neither side and reaches both.
  {
    kind: 'partition',
    on: 'etcd',
    canLast: 'on-v3',
    weight: 0.25,
    create: ({ host, peers, strength, duration }) => {
      const others = peers.slice(strength <= 0.5 ? 1 : 0)
      const allies = Math.floor((others.length - 1) / 2)
      return peers.length < 2
        ? []
        : [{ partition: [[host, ...others.slice(0, allies)], others.slice(allies)], duration }]
    },
  },
  {
    kind: 'isolate',
    on: 'network',
    canLast: true,
    weight: 3,
    atCall: 'app.requested',
    atStep: [1],
    create: ({ host, duration }) => [{ isolate: host, duration }],
  },
  {
    kind: 'expire history',
    on: 'etcd',
    weight: 1,
    isInstant: true,
    keepsQuorum: true,
    needsV3: true,
    create: () => [{ expire: 'history' }],
  },
  {
    kind: 'expire history',
    on: 'watcher',
    weight: 1,
    keepsQuorum: true,
    needsV3: true,
    create: compactBehindWatcher,
  },
  // A compaction matters only to a client that has missed some revisions, and reconnects.
  {
    kind: 'expire discovery-history',
    on: 'registrant',
    weight: 0.25,
    needsV3: true,
    needsV3Discovery: true,
    create: ({ host, duration }) => [
      { isolate: host, duration },
      { expire: 'discovery-history', after: duration },
      { 'reset-connections': DISCOVERY_HOST, after: duration },
    ],
  },
  {
    kind: 'expire auth-tokens',
    on: 'user',
    weight: 1,
    isInstant: true,
    keepsQuorum: true,
    needsV3: true,
    // An open watch presents its token again only when it reconnects.
    create: ({ host, strength }) => [
      { expire: 'auth-tokens' },
      ...(strength > 0.3 ? [{ 'reset-connections': host }] : []),
    ],
  },
  {
    kind: 'expire lease-of',
    on: 'leased-prefix',
    weight: 2,
    isInstant: true,
    keepsQuorum: true,
    needsV3: true,
    defaultFor: ['command'],
    create: revokeLease,
  },
  {
    kind: 'pause',
    on: 'app',
    weight: 2,
    keepsQuorum: true,
    atCall: 'app.responded',
    create: ({ host, duration }) => [{ pause: { machine: host, program: APP_PROGRAM }, duration }],
  },
  {
    kind: 'pause',
    on: 'machine',
    canLast: true,
    weight: 2,
    atStep: [1],
    create: ({ host, duration }) => [{ pause: host, duration }],
  },
  {
    kind: 'clock-skew',
    on: 'machine',
    weight: 2,
    defaultFor: ['scenario'],
    create: ({ host, strength, duration }) => [
      {
        'clock-skew': { machine: host, by: formatDuration(seconds(Math.ceil(60 * strength))) },
        duration,
      },
    ],
  },
  // Makes a clock run up to 5% fast or slow. A slow one is also set back.
  {
    kind: 'clock-skew',
    on: 'etcd',
    weight: 0.25,
    defaultFor: ['scenario'],
    create: ({ host, strength, duration }) => [
      {
        'clock-skew': {
          machine: host,
          ...byStrength(strength, [
            { drift: 20_000 },
            { drift: 50_000 },
            { by: '-5s', drift: -50_000 },
          ]),
        },
        duration,
      },
    ],
  },
  {
    kind: 'kill',
    on: 'app',
    weight: 1,
    isInstant: true,
    keepsQuorum: true,
    atCall: 'app.requested',
    create: ({ host }) => [{ kill: { machine: host, program: APP_PROGRAM } }],
  },
  {
    kind: 'kill',
    on: 'etcd',
    weight: 2,
    isInstant: true,
    atCall: 'app.requested',
    atDiskStep: [0.5],
    stopsEtcd: true,
    create: ({ host, strength }) => [
      { kill: strength <= 0.8 ? host : { machine: host, signal: 'SIGTERM' } },
    ],
  },
  {
    kind: 'stop',
    on: 'etcd',
    canLast: true,
    weight: 0.25,
    stopsEtcd: true,
    create: ({ host, duration }) => [{ stop: host, duration }],
  },
  {
    kind: 'full-disk',
    on: 'etcd',
    weight: 0.25,
    stopsEtcd: true,
    needsV3: true,
    create: ({ host, duration }) => [{ 'full-disk': host, duration }],
  },
  {
    kind: 'crash',
    on: 'machine',
    canLast: true,
    weight: 2,
    stopsEtcd: true,
    atStep: [0.25, 0.75],
    atDiskStep: [0.75, 1],
    create: ({ host, strength, duration }) => [
      {
        crash:
          strength <= 0.35
            ? host
            : { machine: host, disk: strength <= 0.85 ? 'unsynced-lost' : 'torn' },
        duration,
      },
    ],
  },
  {
    kind: 'wipe',
    on: 'etcd',
    weight: 2,
    defaultFor: [],
    stopsEtcd: true,
    isIrreversible: true,
    create: ({ host, duration }) => [{ crash: host, duration }, { wipe: host }],
  },
  {
    kind: 'replace-member',
    on: 'etcd',
    weight: 1,
    needsV3: true,
    defaultFor: IN_VIRTUAL_TIME,
    create: ({ host, peers, duration }) =>
      peers.length < 2 ? [] : [{ 'replace-member': host, duration }],
  },
  {
    kind: 'etcdctl member remove',
    on: 'etcd',
    weight: 2,
    isInstant: true,
    needsV3: true,
    defaultFor: [],
    isIrreversible: true,
    create: ({ host }) => [{ etcdctl: { run: `member remove $${host}`, from: 'leader' } }],
  },
])

export const FAULT_SPECS: readonly FaultSpec[] = CATALOGUE

export const FAULT_KINDS: readonly FaultKind[] = [...new Set(FAULT_SPECS.map(({ kind }) => kind))]
