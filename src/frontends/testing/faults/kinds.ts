// The faults that `check` and `faults` generate. Each kind of fault is named after the type of step
// that it generates. generate.ts draws lists of faults, arbitrary.ts shrinks them, and schedule.ts
// applies a list to a world.

import { formatDuration } from '../../../base/text/duration.ts'
import { ms, seconds } from '../../../base/time.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { APP_PROGRAM, type AppCallEvent } from '../../../world/runtime/app-call.ts'

/**
 * A type of step that can be generated, followed by the command in the case of `etcdctl`.
 *
 * - `partition` separates one member from the others, so its clients still reach it.
 * - `pause` freezes a machine, or only its applications. `kill` kills etcd, or the applications.
 * - `crash` keeps or loses the writes that were not synced; the step says which.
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
  | 'etcdctl compaction'
  | 'pause'
  | 'clock-skew'
  | 'kill'
  | 'crash'
  | 'wipe'
  | 'replace-member'
  | 'etcdctl member remove'

/** The inputs from which the steps of one fault are created. */
export interface FaultParameters {
  /** The target: a host, a role, `event-machine` or `event-peer`. */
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
   * etcd or an application, or the hosts from which applications make calls.
   */
  readonly on: 'network' | 'machine' | 'etcd' | 'app' | 'caller'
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
  readonly needsV3?: true
  /**
   * The event of a call at which `CheckOptions.everyStep` injects the fault. Absent if `everyStep`
   * skips this fault.
   */
  readonly atCall?: AppCallEvent['kind']
  /** Returns the steps without their time, or none if the cluster is too small for the fault. */
  readonly create: (parameters: FaultParameters) => readonly Step[]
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
    atCall: 'app.requested',
    create: ({ host, duration }) => [{ isolate: host, duration }],
  },
  {
    kind: 'etcdctl compaction',
    on: 'etcd',
    weight: 1,
    isInstant: true,
    keepsQuorum: true,
    needsV3: true,
    create: () => [{ etcdctl: { run: 'compaction $revision', from: 'leader' } }],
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
  (kind) => kind !== 'clock-skew' && kind !== 'wipe' && kind !== 'etcdctl member remove',
)
