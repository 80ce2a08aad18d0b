import type { Cause } from '../../../analysis/invariants/cause.ts'
import type { Violation } from '../../../analysis/invariants/invariant.ts'
import type { KnownBugName } from '../../../analysis/invariants/known-bugs.ts'
import type { SimTime } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { isDisturbedForever } from '../../../world/actions/impact.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { FailureFacts } from '../../engine/failure.ts'
import { listActiveMembers, type RunView, recordsOf } from '../../engine/run-view.ts'
import { toCause } from '../exemption.ts'

/** A machine that a known upstream bug keeps out of the cluster. */
export interface Victim {
  readonly machine: string
  readonly cause: Cause
}

/** Returns the victim of an event, which by default is the machine of that event. */
export const toVictim = (cause: TraceRecord, machine = cause.machine): Victim => ({
  machine: machine ?? '',
  cause: toCause(cause),
})

/** Recognizes a known upstream bug by the whole chain of events that causes it. */
export interface KnownBugRule {
  readonly name: KnownBugName
  /** Whether a release has the bug. The rule applies if a machine of the run has such a release. */
  readonly affects: (version: EtcdVersion) => boolean
  /**
   * Returns the machines that the bug keeps out of the cluster at the end of the run. The bug
   * explains a cluster that does not recover only if their absence does.
   */
  readonly findVictims?: (run: RunView) => readonly Victim[]
  /** If true, this bug does not explain a stuck cluster that still has a quorum. */
  readonly needsQuorumLoss?: boolean
  /** Returns the event that has set off the bug, if it explains this failure: this check, on these machines, at this time. */
  readonly explain?: (run: RunView, failure: FailureFacts) => TraceRecord | undefined
  /** Like `explain`, but for a liveness violation at the moment that it is found, so that checking goes on. */
  readonly explainLiveness?: (
    run: RunView,
    violation: Omit<Violation, 'seq'>,
  ) => TraceRecord | undefined
}

export const isEtcd04 = (version: EtcdVersion): boolean => version === '0.4'

/** Returns true if members have committed different entries up to an index. Until then, their stores must agree. */
export const hasForked = (run: RunView, index = Infinity): boolean =>
  run
    .violations()
    .some(
      ({ invariant, data }) =>
        invariant === 'committed-entries-durable' && (data?.index ?? 0) <= index,
    )

/** Returns a predicate for the events between two sequence numbers, both excluded. */
export const between =
  (from: number, to = Number.POSITIVE_INFINITY) =>
  ({ seq }: { readonly seq: number }): boolean =>
    seq > from && seq < to

/** Returns the machines whose members a permanent fault separates from most others. A leader of etcd 0.4 can be one. */
export function listCutOff(run: RunView): readonly string[] {
  const { connectivity, activeFaults } = run.world
  const machines = listActiveMembers(run).map(({ machine }) => machine)
  const countSeparated = (machine: string) =>
    run.scenario.machines.filter(({ name }) => isDisturbedForever(activeFaults, machine, name))
      .length
  // If two groups have the same size, the one that lasting faults separate from more machines is cut
  // off. That count includes the machines that do not run.
  const group = connectivity.findLargestGroup(
    machines.toSorted((a, b) => countSeparated(a) - countSeparated(b)),
  )
  return machines.filter(
    (one) =>
      !group.includes(one) && group.some((peer) => isDisturbedForever(activeFaults, one, peer)),
  )
}

/** Returns the event with which the etcd process that caused an event ended, if it has ended. */
export function findEnd(
  run: RunView,
  { machine, seq }: Pick<TraceRecord, 'machine' | 'seq'>,
): TraceRecord | undefined {
  return [
    ...recordsOf(run, 'machine.crashed', machine),
    ...recordsOf(run, 'process.exited', machine).filter(({ event }) => isEtcd(event.program)),
  ]
    .filter(between(seq))
    .sort((a, b) => a.seq - b.seq)[0]
}

/** Returns the longest time that an fsync on a machine can take, given the slow disks up to its start. */
export const findSyncBound = (run: RunView, machine: string | null, at: SimTime): number =>
  recordsOf(run, 'action.applied').reduce(
    (sumUs, { t, event: { action } }) =>
      action.kind === 'slow-disk' && action.machine === machine && t <= at
        ? sumUs + action.byUs
        : sumUs,
    run.scenario.network.fsyncLatency.to,
  )

/** Returns true if a process has outlived the fsync that it began at an event. */
export const hadTimeToSync = (run: RunView, write: TraceRecord): boolean =>
  (findEnd(run, write)?.t ?? Infinity) > write.t + findSyncBound(run, write.machine, write.t)

/** Like `findEnd`, but only for a process that was ended by a fault, and not by itself. */
export function findKill(run: RunView, record: TraceRecord): TraceRecord | undefined {
  const end = findEnd(run, record)
  return end?.event.kind === 'process.exited' && end.event.signal === null ? undefined : end
}

/**
 * Returns true for a violation that compares the keys or revisions of different members.
 * `kv-matches-model` also checks each member alone; it names a revision when it compares hashes.
 */
export const comparesMembers = ({ name, data }: FailureFacts): boolean =>
  name === 'kv-matches-model'
    ? data?.revision !== undefined
    : name === 'state-machine-safety' || name === 'revisions-increase'
