// What a frame of the sandbox is still waiting for. It is read from the same state as the picture, so
// that the two agree.

import { isTaught } from '../../analysis/render/playback/arrows.ts'
import { type Frame, frameIndexOf } from '../../analysis/render/playback/frames.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { membersAt } from '../../analysis/render/playback/raft-state.ts'
import { isStarting } from '../../analysis/render/playback/scene.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { findLeader } from '../../sim/host/cluster-status.ts'
import { clustersAt, describeQuorum } from './quorum.ts'

/** Returns a sentence about some machines, or none if there are no machines. */
const formatSentence = (
  names: readonly string[],
  singular: string,
  plural: string,
  rest: string,
) =>
  names.length === 0
    ? []
    : [`${formatNameList(names)} ${names.length === 1 ? singular : plural} ${rest}.`]

/** Returns the running members of each cluster. */
function listRunningMembers(playback: Playback, frame: Frame) {
  const members = membersAt(playback.raft, frame)
  return clustersAt(playback, frame).map((cluster) =>
    cluster.members.flatMap((name) => {
      const view = members.get(name)
      return view?.isRunning && frame.actors[name]?.term !== null ? { name, view } : []
    }),
  )
}

type Members = ReturnType<typeof listRunningMembers>[number]

/**
 * Returns the members that lag behind their leader: they are in an older term, or have not committed
 * its newest committed entry. Entries that the picture hides, such as periodic ones, do not count.
 */
function listBehind(members: Members): readonly string[] {
  const { log = [], commitIndex = 0, term = 0 } = findLeader(members)?.view ?? {}
  const { index = 0 } = log.findLast((entry) => isTaught(entry) && entry.index <= commitIndex) ?? {}
  return members
    .filter(({ view }) => view.commitIndex < index || view.term < term)
    .map(({ name }) => name)
}

const namesOf = (members: Members) => members.map(({ name }) => name)

/** Describes what a cluster's members wait for. The sides that lack a quorum share a sentence. */
function describeCluster(playback: Playback, frame: Frame, cluster: Members): readonly string[] {
  const sideOf = (name: string) => frame.isolatedGroups.findIndex((group) => group.includes(name))
  const sides = [...new Set(namesOf(cluster).map(sideOf))].flatMap((position) => {
    const members = cluster.filter(({ name }) => sideOf(name) === position)
    const quorum = describeQuorum(playback, frame, namesOf(members))
    return quorum === undefined ? [] : { members, ...quorum }
  })
  const blocked = sides.filter(({ hasQuorum }) => !hasQuorum)
  const waiting = cluster.filter((one) => blocked.some(({ members }) => members.includes(one)))
  return sides.flatMap((side) => {
    if (side.hasQuorum) return describeMajority(side.members)
    if (side !== blocked[0]) return []
    return formatSentence(namesOf(waiting), 'waits', 'wait', `for a quorum (${side.size})`)
  })
}

function describeMajority(side: Members): readonly string[] {
  if (findLeader(side) === undefined)
    return formatSentence(namesOf(side), 'has', 'have', 'yet to elect a leader')
  return formatSentence(listBehind(side), 'has', 'have', 'yet to catch up')
}

/** Returns a sentence for each thing that is under way or blocked in a frame. */
export function describeAwaited(playback: Playback, frame: Frame): readonly string[] {
  const { actors } = frame
  const starting = Object.entries(actors).flatMap(([name, one]) => (isStarting(one) ? name : []))
  const looping = Object.keys(actors).filter((name) => isInRestartLoop(playback, frame, name))
  const fresh = starting.filter((name) => !looping.includes(name))
  return [
    ...listRunningMembers(playback, frame).flatMap((one) => describeCluster(playback, frame, one)),
    ...formatSentence(fresh, 'is', 'are', 'still starting'),
    ...formatSentence(looping, 'keeps', 'keep', 'trying to start'),
  ]
}

/**
 * Whether a machine's etcd has exited, and has not become a member or a proxy since. The units of a
 * sandbox have `Restart=always`, so it will start again.
 */
function isInRestartLoop({ frames }: Playback, { seq }: Frame, name: string): boolean {
  for (let at = frameIndexOf(frames, seq); at >= 0; at -= 1) {
    const actor = frames[at]?.actors[name]
    if (actor === undefined || !isStarting(actor)) return actor?.phase === 'exited'
  }
  return false
}

/** Describes which members have caught up between two frames, and whether there are now several clusters. */
export function describeProgress(playback: Playback, before: Frame, now: Frame): readonly string[] {
  const clusters = listRunningMembers(playback, now)
  const wereBehind = listRunningMembers(playback, before).flatMap(listBehind)
  const caughtUp = clusters
    .filter((cluster) => findLeader(cluster) !== undefined)
    .flatMap((cluster) => cluster.filter(({ name }) => !listBehind(cluster).includes(name)))
    .flatMap(({ name }) => (wereBehind.includes(name) ? name : []))
  return [
    ...formatSentence(caughtUp, 'has', 'have', 'caught up'),
    ...(clusters.length > 1 ? [`There are ${clusters.length} clusters: a split-brain.`] : []),
  ]
}
