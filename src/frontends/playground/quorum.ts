// Who is in each cluster of a frame, and what its quorum is. The outlines, the captions and the menus
// all read it here.

import type { Frame } from '../../analysis/render/playback/frames.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { listClusters } from '../../analysis/render/playback/raft-logs.ts'
import { membersAt } from '../../analysis/render/playback/raft-state.ts'
import { formatQuorumSize, isMajority } from '../../base/majority.ts'
import { findCurrentAt } from '../../base/sorted.ts'

export interface FrameCluster {
  /** The machines that have the cluster's log, which a removed member keeps. */
  readonly withLog: readonly string[]
  /** The machines on its member list, even if they are down, but not those now in another cluster. */
  readonly members: readonly string[]
  readonly voters: readonly string[]
  /** Includes the voters that have no machine. */
  readonly voterCount: number
}

/**
 * Returns the clusters of a frame, in the order in which they formed. The world follows the committed
 * configuration of one of them. Any other has the list of its most up-to-date member.
 */
export function clustersAt({ raft, history }: Playback, frame: Frame): readonly FrameCluster[] {
  const states = membersAt(raft, frame)
  const changes = raft?.clusterChanges.filter(({ seq }) => seq <= frame.seq) ?? []
  const ids = new Map(changes.map(({ machine, clusterId }) => [machine, clusterId]))
  const committed = findCurrentAt(history.configurations, frame.t)
  const machines = Object.keys(frame.actors)
  const groups = listClusters(machines, states, changes)
  return groups.map((withLog) => {
    const followed = withLog.some((name) => ids.get(name) === committed?.clusterId)
      ? committed
      : undefined
    const [newest] = withLog
      .flatMap((name) => states.get(name) ?? [])
      .sort((a, b) => b.commitIndex - a.commitIndex)
    const { voters = [] } = followed ?? newest ?? {}
    const listed = followed?.members ?? [...voters, ...(newest?.learners ?? [])]
    const elsewhere = groups.filter((other) => other !== withLog).flat()
    const members = machines.filter((name) => listed.includes(name) && !elsewhere.includes(name))
    return {
      withLog,
      members,
      voters: members.filter((name) => voters.includes(name)),
      voterCount: (followed?.voterIds ?? voters).length,
    }
  })
}

/**
 * Returns the voters in a connected group of machines, and whether they have a quorum, as in
 * `lacks quorum 2 of 3`. Of several clusters, it describes the one with the most running voters in the
 * group. Returns undefined if the group has no voters.
 */
export function describeQuorum(playback: Playback, frame: Frame, group: readonly string[]) {
  const states = membersAt(playback.raft, frame)
  const isRunning = (name: string) =>
    states.get(name)?.isRunning && frame.actors[name]?.term !== null
  const [side] = clustersAt(playback, frame)
    .map((cluster) => ({
      ...cluster,
      voters: group.filter((name) => cluster.voters.includes(name)),
    }))
    .filter(({ voters }) => voters.length > 0)
    .sort((a, b) => b.voters.filter(isRunning).length - a.voters.filter(isRunning).length)
  if (side === undefined) return undefined
  const { voters, voterCount } = side
  const hasQuorum = isMajority(voters.filter(isRunning).length, voterCount)
  const size = formatQuorumSize(voterCount)
  return { voters, hasQuorum, size, text: `${hasQuorum ? 'has' : 'lacks'} quorum ${size}` }
}
