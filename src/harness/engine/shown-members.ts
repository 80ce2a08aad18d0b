import { findClusterChanges, ORIGIN_KINDS } from '../../analysis/render/playback/raft-logs.ts'
import type { RunningMember } from '../../world/view.ts'
import type { RunView } from './run-view.ts'

/** Maps each machine to its latest `ClusterChange`, which names the cluster that it is in now. */
export const findLatestClusters = (run: RunView) =>
  new Map(
    findClusterChanges(
      run.eventsOfKind(ORIGIN_KINDS, 'unrepeated'),
      run.world.membership.followings,
    ).map((change) => [change.machine, change]),
  )

/** Gives a member that has followed a leader of another cluster that cluster's ID, as the pictures do. */
export function withShownClusters(
  run: RunView,
  members: readonly RunningMember[],
): readonly RunningMember[] {
  if (run.world.membership.followings.length === 0) return members
  const latest = findLatestClusters(run)
  return members.map((member) => {
    const change = latest.get(member.machine)
    if (change?.leader === undefined || member.view.clusterId === null) return member
    return { ...member, view: { ...member.view, clusterId: change.clusterId } }
  })
}
