// The facts about a run's past that the preconditions of the liveness invariants need.

import type { Micros, SimTime } from '../../../base/time.ts'
import type { EtcdConfigured } from '../../../etcd/shared/event.ts'
import { maxStallAfter } from '../../../sim/network/link.ts'
import type { Action } from '../../../world/actions/action.ts'
import { hasProperty, isFault, isHarmful } from '../../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { CheckerEvent, CheckerEventKind } from '../invariant.ts'

/** Describes the latest etcd process of a machine. */
export interface MachineRecord {
  readonly config: EtcdConfigured
  readonly startedAt: SimTime
  /** The ID of the member whose data is on the disk, as far as it is known. */
  readonly memberId: string
  readonly isServing: boolean
  readonly isRegistered: boolean
  /** When it last sent a request to the discovery service, or else started. */
  readonly requestedAt: SimTime
  readonly hasTlsFailure: boolean
  /** True if an etcd has exited since. One that still runs on the machine may then be another process. */
  readonly hasExited: boolean
  /** When the machine lost its power, if it has not started etcd since. */
  readonly offSince?: SimTime
  /** The peer URLs through which it can join: those of its flags, unless discovery has listed others. */
  readonly joinUrls: readonly string[]
  /** The latest failed attempt to join, also of an earlier process, unless etcd has served since. */
  readonly failedJoin:
    | { readonly at: SimTime; readonly lengthUs: Micros; readonly urls: readonly string[] }
    | undefined
}

export interface RunHistory {
  readonly machines: Map<string, MachineRecord>
  /** The members that have lost or changed their data. Raft promises them nothing. */
  readonly damaged: Set<string>
  /** The damaged members that have since begun a new era, after a restore or by a forced start. */
  readonly recovered: Set<string>
  /** The largest size that each token has had. A waiting member does not notice a smaller one. */
  readonly tokenSizes: Map<string, number>
  /** The time from which no earlier fault can delay anything. It may lie ahead. */
  calmFrom: SimTime
  /** The time of the latest election. */
  electedAt: SimTime
  /** When a member last began or ceased to serve, or learned of a new leader or member list, or a step changed a link or host. */
  changedAt: SimTime
  /** The time of the previous sample. */
  sampledAt: SimTime
}

export const HISTORY_KINDS: readonly CheckerEventKind[] = [
  'action.applied',
  'cluster.bootstrapped',
  'dial.tls-failed',
  'discovery.failed',
  'discovery.peers-listed',
  'discovery.registered',
  'disk.wiped',
  'etcd.configured',
  'etcd.failed',
  'http.requested',
  'machine.crashed',
  'machine.powered-off',
  'machine.wiped',
  'membership.applied',
  'process.exited',
  'raft.became-leader',
  'raft.leader-changed',
  'server.listening',
]

/** The errors with which etcd gives up on its peers. Others concern its own configuration. */
const JOIN_ERROR =
  /fail joining the cluster|cannot fetch cluster info|error validating peerURLs(?!.*resolve)/

/** Converts an item of `--initial-cluster`, or of `-peers` on etcd 0.4. */
const toPeerUrl = (peer: string): string => peer.split('=')[1] ?? `http://${peer}`

/** Returns how long after its end a fault can still hold up a packet or an fsync. */
function lingerOf(action: Action): Micros {
  if (action.kind === 'hold') return 2 * action.replayUs
  return 'byUs' in action && action.kind !== 'clock-skew' ? action.byUs : 0
}

/** Postpones `calmFrom` until a fault's delays and TCP's backoff are over. */
export function recordEnd(history: RunHistory, action: Action, since: SimTime, end: SimTime): void {
  history.calmFrom = Math.max(history.calmFrom, end + lingerOf(action) + maxStallAfter(end - since))
}

export function recordEvent(history: RunHistory, { event, machine, t }: CheckerEvent): void {
  const { machines, damaged } = history
  const update = (name: string | null, change: Partial<MachineRecord>) => {
    const record = machines.get(name ?? '')
    if (name !== null && record !== undefined) machines.set(name, { ...record, ...change })
  }
  const recordFailedJoin = (name: string) => {
    const { startedAt = t, joinUrls: urls = [] } = machines.get(name) ?? {}
    update(name, { failedJoin: { at: t, lengthUs: t - startedAt, urls } })
  }
  const damage = (name: string | null) => damaged.add(machines.get(name ?? '')?.memberId ?? '')
  if (event.kind === 'action.applied') {
    // A fault may also end before the next sample.
    if (isHarmful(event.action)) recordEnd(history, event.action, t, t)
    else if (isFault(event.action)) history.changedAt = t
    if (hasProperty(event.action, 'edits-disk')) damage(event.action.machine)
  }
  if (machine === null || isDiscoveryHost(machine)) return
  switch (event.kind) {
    case 'etcd.configured':
      machines.set(machine, {
        config: event,
        startedAt: t,
        memberId: event.storedMemberId,
        isServing: false,
        isRegistered: false,
        requestedAt: t,
        hasTlsFailure: false,
        hasExited: false,
        joinUrls: event.cluster.split(',').filter(Boolean).map(toPeerUrl),
        failedJoin: machines.get(machine)?.failedJoin,
      })
      break
    case 'discovery.peers-listed':
      if (event.peers.length > 0) update(machine, { joinUrls: event.peers })
      break
    case 'discovery.failed':
      recordFailedJoin(machine)
      break
    case 'etcd.failed':
      if (JOIN_ERROR.test(event.error)) recordFailedJoin(machine)
      break
    case 'cluster.bootstrapped':
      if (
        machines.get(machine)?.config.bootstrapMode === 'restart' &&
        damaged.delete(event.memberId)
      )
        history.recovered.add(event.memberId)
      break
    case 'discovery.registered':
      update(machine, { isRegistered: true })
      break
    case 'http.requested':
      if (isDiscoveryHost(event.to)) update(machine, { requestedAt: t })
      break
    case 'membership.applied':
      history.changedAt = t
      break
    case 'process.exited':
      if (!isEtcd(event.program)) break
      if (machines.get(machine)?.isServing) history.changedAt = t
      update(machine, { hasExited: true })
      break
    case 'server.listening':
      history.changedAt = t
      update(machine, { isServing: true, failedJoin: undefined })
      break
    case 'raft.leader-changed':
      history.changedAt = t
      update(machine, { memberId: event.memberId })
      break
    case 'raft.became-leader':
      history.electedAt = t
      break
    case 'dial.tls-failed':
      for (const name of [machine, event.to]) update(name, { hasTlsFailure: true })
      break
    case 'machine.crashed':
    case 'machine.powered-off':
      update(machine, { offSince: t })
      if (event.kind === 'machine.crashed' && event.disk === 'wiped') damage(machine)
      break
    case 'disk.wiped':
      if (event.file === 'wal') damage(machine)
      break
    case 'machine.wiped':
      damage(machine)
      break
    default:
  }
}
