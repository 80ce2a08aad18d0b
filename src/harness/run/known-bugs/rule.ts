import type { KnownBugName } from '../../../analysis/invariants/known-bugs.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { TraceEvent, TraceRecord } from '../../../world/runtime/trace-record.ts'
import type { FailureFacts } from '../failure.ts'
import type { Simulation } from '../simulation.ts'

/** Recognizes a known upstream bug by the whole chain of events that causes it. */
export interface KnownBugRule {
  readonly name: KnownBugName
  /** Whether a release has the bug. The rule applies if a machine of the run has such a release. */
  readonly affects: (version: EtcdVersion) => boolean
  /**
   * Returns the machines that the bug keeps out of the cluster at the end of the run. The bug
   * explains a cluster that does not recover only if their absence does.
   */
  readonly findVictims?: (run: Simulation) => readonly string[]
  /** Returns true if the bug explains this failure: this check, on these machines, at this time. */
  readonly explains?: (run: Simulation, failure: FailureFacts) => boolean
}

export type RecordOf<K> = TraceRecord<Extract<TraceEvent, { readonly kind: K }>>

/** Returns the events of one kind, in order: those on one machine, or else all. */
export function recordsOf<K extends TraceEvent['kind']>(
  run: Simulation,
  kind: K,
  machine?: string | null,
): readonly RecordOf<K>[] {
  // The cast is safe: `eventsOfKind` yields only events of the given kinds.
  const records = [...run.eventsOfKind(new Set([kind]))] as RecordOf<K>[]
  return machine === undefined ? records : records.filter((record) => record.machine === machine)
}

/** Returns a predicate for the events between two sequence numbers, both excluded. */
export const between =
  (from: number, to = Number.POSITIVE_INFINITY) =>
  ({ seq }: { readonly seq: number }): boolean =>
    seq > from && seq < to
