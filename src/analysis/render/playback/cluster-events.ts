// The key events about a cluster as a whole: changes of its members, and of whether it has a quorum.
// They come from the world's own record, which the diagnoses and the report read too.

import { hostOf } from '../../../base/address.ts'
import { formatQuorumSize } from '../../../base/majority.ts'
import { findCurrentAt } from '../../../base/sorted.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import type { SimTime } from '../../../base/time.ts'
import type { Outage } from '../../../world/availability.ts'
import type { Configuration } from '../../../world/configuration.ts'
import type { Following } from '../../../world/membership.ts'
import type { SceneHistory } from '../../../world/scene-observer.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { SimulatedWorld } from '../../../world/world.ts'
import { areApart, type ClusterChange } from './raft-logs.ts'

/** What the world has recorded about the cluster that it follows, oldest first. */
export interface ClusterHistory extends SceneHistory {
  readonly configurations: readonly Configuration[]
  readonly outages: readonly Outage[]
  readonly followings: readonly Following[]
}

/** The history is empty without a world, as for a saved trace that cannot be run again. */
export const readClusterHistory = (
  world?: Pick<SimulatedWorld, 'membership' | 'availability' | 'scenes'>,
): ClusterHistory => ({
  configurations: world?.membership.history ?? [],
  outages: world?.availability.outages ?? [],
  followings: world?.membership.followings ?? [],
  registries: world?.scenes.registries ?? [],
  roles: world?.scenes.roles ?? {},
})

interface Change {
  readonly t: SimTime
  readonly text: string
}

/** Returns a key event for each change, at the last event of its instant. */
export function findClusterEvents(
  events: readonly TraceRecord[],
  history: ClusterHistory,
  machines: ReadonlySet<string>,
  moves: readonly ClusterChange[],
) {
  const seqAt = (t: SimTime) => events.findLast((one) => one.t <= t)?.seq ?? 0
  const changes = [
    ...listMemberChanges(history, (t) => areApart(machines, moves, seqAt(t))),
    ...listCrossings(history, moves),
    ...listQuorumChanges(history),
  ]
  return changes.map(({ t, text }) => {
    const seq = seqAt(t)
    return { seq, endSeq: seq, t, machine: null, text, shownAs: 'step', isOfCluster: true } as const
  })
}

/** Returns a key event for each address that expires in the discovery registry. */
export function findExpiries(events: readonly TraceRecord[], { registries }: ClusterHistory) {
  return registries.flatMap(({ seq: from, rows }, position) =>
    Object.entries(rows).flatMap(([key, { value, isExpired }]) => {
      if (!isExpired || registries[position - 1]?.rows[key]?.isExpired) return []
      const record = events.find(({ seq, event }) => seq >= from && event.kind === 'store.expired')
      if (record === undefined) return []
      const { seq, t, machine } = record
      const text = `The peer address ${hostOf(value)} expires.`
      return { seq, endSeq: seq, t, machine, text, shownAs: 'step' } as const
    }),
  )
}

function listCrossings({ followings }: ClusterHistory, moves: readonly ClusterChange[]) {
  return followings.flatMap(({ t, seq, machine, leader }): Change | [] => {
    const move = moves.find((one) => one.seq === seq && one.leader !== undefined)
    if (move === undefined) return []
    const isReturn = moves.some(
      (one) => one.seq < seq && one.machine === machine && one.clusterId === move.clusterId,
    )
    const verb = isReturn ? 'returns' : 'moves'
    return {
      t,
      text: `${machine} now follows ${leader}, and so ${verb} to the cluster of ${leader}.`,
    }
  })
}

function listMemberChanges(
  { configurations }: ClusterHistory,
  hasSeveralClusters: (t: SimTime) => boolean,
): readonly Change[] {
  return configurations.flatMap((now, position) => {
    const before = configurations
      .slice(0, position)
      .findLast((one) => one.clusterId === now.clusterId)
    if (before === undefined) return []
    const others = formatNameList(now.members.filter((name) => before.members.includes(name)))
    const cluster = others && hasSeveralClusters(now.since) ? `the cluster of ${others}` : ''
    const changes = [
      ...describeExtraMembers(before, now, cluster ? `removed from ${cluster}` : 'removed'),
      ...describeExtraMembers(now, before, cluster ? `added to ${cluster}` : 'added'),
    ]
    const isSameSize = now.voterIds.length === before.voterIds.length
    if (isSameSize && changes.length === 0) return []
    const quorum = `The quorum is ${isSameSize ? 'still' : 'now'} ${formatQuorumSize(now.voterIds.length)}.`
    return { t: now.since, text: [...changes, quorum].join(' ') }
  })
}

/** Returns a sentence about the members that only the first configuration has, if there are any. */
function describeExtraMembers(first: Configuration, second: Configuration, verb: string) {
  if (Object.keys(first.peerUrls).every((id) => id in second.peerUrls)) return []
  const names = first.members.filter((name) => !second.members.includes(name))
  return [`${formatNameList(names) || 'A member'} ${names.length > 1 ? 'are' : 'is'} ${verb}.`]
}

function listQuorumChanges({ configurations, outages }: ClusterHistory): readonly Change[] {
  return outages.flatMap(({ lacks, from, until }) => {
    if (lacks !== 'quorum') return []
    const { clusterId, members = [] } = findCurrentAt(configurations, from) ?? {}
    const isOnly = configurations.every((one) => [null, clusterId].includes(one.clusterId))
    const cluster = isOnly ? 'The cluster' : `The cluster of ${formatNameList(members)}`
    const loss = { t: from, text: `${cluster} has no quorum.` }
    // An outage also ends when the world turns to another cluster.
    if (until === null || findCurrentAt(configurations, until)?.clusterId !== clusterId) return loss
    return [loss, { t: until, text: `${cluster} now has a quorum.` }]
  })
}
