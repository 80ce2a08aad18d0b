// Who is in each cluster of a frame, and what its quorum is. The outlines, the captions and the menus
// all read it here.

import type { Frame } from '../../analysis/render/playback/frames.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { areApart, hasLog, listClusters } from '../../analysis/render/playback/raft-logs.ts'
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
 * Returns the violations that a picture of the frame may name. One that involves several clusters ends
 * when only one is left, because the machines of the others have moved to it or lost their disks.
 */
export function violationsAt({ raft, violations }: Playback, frame: Frame) {
  const changes = raft?.clusterChanges ?? []
  const states = membersAt(raft, frame)
  return violations.filter(({ seq, t, machines }) => {
    if (seq > frame.seq) return false
    // A new cluster has no log in its first instants, so only a later loss of the disk counts.
    const isWiped = (name: string) => (states.get(name)?.t ?? t) > t && !hasLog(states.get(name))
    const remaining = Object.keys(frame.actors).filter((name) => !isWiped(name))
    return !areApart(machines, changes, seq) || areApart(remaining, changes, frame.seq)
  })
}

/**
 * Returns the voters in a connected group of machines, and whether they have a quorum, as in
 * `lacks quorum 2 of 3`. Of several clusters, it describes the one with the most running voters in the
 * group. They have a quorum if one of them hears a majority, which a fault other than a partition can
 * prevent too. Returns undefined if the group has no voters.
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
  const { pairs = [] } = playback.raft?.blockages.findLast(({ seq }) => seq <= frame.seq) ?? {}
  const running = voters.filter(isRunning)
  const countHeard = (name: string) =>
    running.filter((other) => !pairs.some(([a, b]) => a === name && b === other)).length
  const hasQuorum = running.some((name) => isMajority(countHeard(name), voterCount))
  const size = formatQuorumSize(voterCount)
  return { voters, hasQuorum, size, text: `${hasQuorum ? 'has' : 'lacks'} quorum ${size}` }
}
