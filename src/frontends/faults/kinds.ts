// The faults that `check`, `faults` and `exec` generate. Each kind of fault is named after the type
// of step that it generates.

import { type Duration, formatDuration, requireDuration } from '../../base/text/duration.ts'
import { ms, seconds } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { APP_PROGRAM, type AppCallEvent } from '../../world/app-call.ts'
import type { Clients } from './profile.ts'

/**
 * A type of step that can be generated, followed by its value in the case of `etcdctl` and `expire`.
 *
 * - `partition` separates one member from the others, so its clients still reach it.
 * - `pause` freezes a machine, or only its applications. `kill` kills etcd, or the applications.
 * - `crash` keeps or loses the writes that were not synced; the step says which.
 * - `expire history` may come with steps that keep a watcher away, and `expire auth-tokens` with a
 *   reset of a client's connections.
 * - `expire lease-of` ends a lease before its TTL, which a holder that relies on the TTL cannot survive.
 * - `wipe` comes with a `crash`, since etcd notices an empty disk only when it starts.
 */
export type FaultKind =
  | 'delay'
  | 'packet-loss'
  | 'reset-connections'
  | 'drop-response'
  | 'half-open'
  | 'idle-drop'
  | 'partition-oneway'
  | 'partition'
  | 'isolate'
  | 'expire history'
  | 'expire auth-tokens'
  | 'expire lease-of'
  | 'pause'
  | 'clock-skew'
  | 'kill'
  | 'crash'
  | 'wipe'
  | 'replace-member'
  | 'etcdctl member remove'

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
export interface FaultSpec {
  readonly kind: FaultKind
  /**
   * The hosts that the fault applies to: any host (`network`), any machine, the machines that run
   * etcd or an application, or the hosts of the clients that make calls, watch (`watcher`) or
   * authenticate (`user`). `leased-prefix` selects prefixes of leased keys instead of hosts.
   */
  readonly on:
    | 'network'
    | 'machine'
    | 'etcd'
    | 'app'
    | 'caller'
    | 'watcher'
    | 'user'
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
  /** True if the fault soon forces a client to reconnect. */
  readonly breaksConnections?: true
  /**
   * True if the fault prevents the clients on its host from renewing their leases, but does not
   * kill them.
   */
  readonly silencesHost?: true
  readonly needsV3?: true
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
  const path = profile.watches.find(({ client }) => client === host)?.path ?? '*/Watch'
  const endUs = requireDuration(duration as Duration, 'duration') + COMPACTION_US
  const by = formatDuration(endUs + COMPACTION_US)
  const hosts = isRealTime ? [...new Set(profile.calls.map(({ client }) => client))] : host
  const silence: readonly Step[] = isRealTime
    ? [{ 'half-open': hosts }]
    : [{ 'delay-response': { from: host, path, by }, duration }, { 'reset-connections': host }]
  return [
    ...silence,
    { expire: 'history', after: duration },
    { 'reset-connections': hosts, after: formatDuration(endUs) },
  ]
}

/** Ordered from mild to severe. Shrinking moves a fault towards the first entry. */
export const FAULT_SPECS: readonly FaultSpec[] = [
  {
    kind: 'delay',
    on: 'network',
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
        'packet-loss': { from: host, to: '*', rate: `${Math.ceil(9 * strength) * 10}%` },
        duration,
      },
    ],
  },
  {
    kind: 'reset-connections',
    on: 'network',
    weight: 2,
    isInstant: true,
    keepsQuorum: true,
    breaksConnections: true,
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
    create: ({ host }) => [{ 'half-open': host }],
  },
  {
    kind: 'idle-drop',
    on: 'network',
    weight: 1,
    keepsQuorum: true,
    create: ({ host, duration }) => [{ 'idle-drop': host, duration }],
  },
  {
    kind: 'partition-oneway',
    on: 'network',
    weight: 2,
    silencesHost: true,
    create: ({ host, duration }) => [{ 'partition-oneway': { from: host, to: '*' }, duration }],
  },
  {
    kind: 'partition',
    on: 'etcd',
    weight: 2,
    create: ({ host, peers, duration }) =>
      peers.length === 0 ? [] : [{ partition: [[host], [...peers]], duration }],
  },
  {
    kind: 'isolate',
    on: 'network',
    weight: 3,
    silencesHost: true,
    atCall: 'app.requested',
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
    create: ({ host }) => [{ expire: { 'lease-of': host } }],
  },
  {
    kind: 'pause',
    on: 'app',
    weight: 2,
    silencesHost: true,
    keepsQuorum: true,
    atCall: 'app.responded',
    create: ({ host, duration }) => [{ pause: { machine: host, program: APP_PROGRAM }, duration }],
  },
  {
    kind: 'pause',
    on: 'machine',
    weight: 2,
    create: ({ host, duration }) => [{ pause: host, duration }],
  },
  {
    kind: 'clock-skew',
    on: 'machine',
    weight: 2,
    create: ({ host, strength, duration }) => [
      {
        'clock-skew': { machine: host, by: formatDuration(seconds(Math.ceil(60 * strength))) },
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
    breaksConnections: true,
    atCall: 'app.requested',
    create: ({ host }) => [{ kill: host }],
  },
  {
    kind: 'crash',
    on: 'machine',
    weight: 2,
    create: ({ host, strength, duration }) => [
      { crash: strength <= 0.5 ? host : { machine: host, disk: 'unsynced-lost' }, duration },
    ],
  },
  {
    kind: 'wipe',
    on: 'etcd',
    weight: 2,
    create: ({ host, duration }) => [{ crash: host, duration }, { wipe: host }],
  },
  {
    kind: 'replace-member',
    on: 'etcd',
    weight: 1,
    needsV3: true,
    create: ({ host, peers, duration }) =>
      peers.length < 2 ? [] : [{ 'replace-member': host, duration }],
  },
  {
    kind: 'etcdctl member remove',
    on: 'etcd',
    weight: 2,
    isInstant: true,
    needsV3: true,
    create: ({ host }) => [{ etcdctl: { run: `member remove $${host}`, from: 'leader' } }],
  },
]

export const FAULT_KINDS: readonly FaultKind[] = [...new Set(FAULT_SPECS.map(({ kind }) => kind))]

/** All kinds except those that etcd or its clients are not designed to survive. */
export const DEFAULT_FAULT_KINDS = FAULT_KINDS.filter(
  (kind) => !['clock-skew', 'wipe', 'etcdctl member remove', 'expire lease-of'].includes(kind),
)
