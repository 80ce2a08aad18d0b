import type { KnownBugName } from '../../../analysis/invariants/known-bugs.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { isDisturbedForever } from '../../../world/actions/active-faults.ts'
import type { FailureFacts } from '../../engine/failure.ts'
import { listActiveMembers, type RunView } from '../../engine/run-view.ts'

/** Recognizes a known upstream bug by the whole chain of events that causes it. */
export interface KnownBugRule {
  readonly name: KnownBugName
  /** Whether a release has the bug. The rule applies if a machine of the run has such a release. */
  readonly affects: (version: EtcdVersion) => boolean
  /**
   * Returns the machines that the bug keeps out of the cluster at the end of the run. The bug
   * explains a cluster that does not recover only if their absence does.
   */
  readonly findVictims?: (run: RunView) => readonly string[]
  /** If true, this bug does not explain a stuck cluster that still has a quorum. */
  readonly needsQuorumLoss?: boolean
  /** Returns true if the bug explains this failure: this check, on these machines, at this time. */
  readonly explains?: (run: RunView, failure: FailureFacts) => boolean
}

/** Returns a predicate for the events between two sequence numbers, both excluded. */
export const between =
  (from: number, to = Number.POSITIVE_INFINITY) =>
  ({ seq }: { readonly seq: number }): boolean =>
    seq > from && seq < to

/** Returns the machines whose members a permanent fault separates from most others. A leader of etcd 0.4 can be one. */
export function listCutOff(run: RunView): readonly string[] {
  const { connectivity, activeFaults } = run.world
  const machines = listActiveMembers(run).map(({ machine }) => machine)
  const group = connectivity.findLargestGroup(machines)
  return machines.filter(
    (one) =>
      !group.includes(one) && group.some((peer) => isDisturbedForever(activeFaults, one, peer)),
  )
}
