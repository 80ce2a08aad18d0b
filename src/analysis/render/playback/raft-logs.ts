// Selects what the Raft view shows of the members' logs in a frame: which members share a log, and
// which of its entries get a column.

import type { Following } from '../../../world/membership.ts'
import type { ObservedMember } from '../../../world/raft-history.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/**
 * From the event `seq` on, the member on `machine` is in the cluster `clusterId`, which is empty if
 * unknown.
 */
export interface ClusterChange {
  readonly seq: number
  readonly machine: string
  readonly clusterId: string
  /** Set if `machine` has changed its cluster by following another cluster's leader: that leader's machine. */
  readonly leader?: string
}

/** The kinds of event that say in which cluster a member's data began. */
export const ORIGIN_KINDS: ReadonlySet<string> = new Set([
  'cluster.created',
  'cluster.bootstrapped',
  'cluster.id-learned',
  'raft.became-follower',
  'raft.became-pre-candidate',
  'raft.became-candidate',
  'raft.became-leader',
])

/**
 * Says which cluster each machine is in, for every picture and report. A machine is in the cluster in
 * which its data began, until it follows a leader of another one. A partition, a stale leader or a
 * power loss changes nothing.
 */
export function findClusterChanges(
  events: Iterable<TraceRecord>,
  followings: readonly Following[],
): readonly ClusterChange[] {
  const origins = new Map<string, string>()
  const begun = [...events].flatMap(({ seq, machine, event }) => {
    if (machine === null || !('clusterId' in event) || !ORIGIN_KINDS.has(event.kind)) return []
    if (origins.get(machine) === event.clusterId) return []
    origins.set(machine, event.clusterId)
    return { seq, machine, clusterId: event.clusterId }
  })
  const current = new Map<string, string>()
  return [...begun, ...followings]
    .sort((a, b) => a.seq - b.seq)
    .flatMap((one): ClusterChange | [] => {
      const own = current.get(one.machine)
      const clusterId = 'leader' in one ? own && current.get(one.leader) : one.clusterId
      if (clusterId === undefined || clusterId === own) return []
      current.set(one.machine, clusterId)
      return { ...one, clusterId }
    })
}

/** Returns true if the machines are in more than one cluster after the event `seq`. */
export function areApart(
  machines: Iterable<string>,
  changes: readonly ClusterChange[],
  seq: number,
) {
  const ids = new Map(
    changes.filter((one) => one.seq <= seq).map(({ machine, clusterId }) => [machine, clusterId]),
  )
  return new Set([...machines].flatMap((name) => ids.get(name) || [])).size > 1
}

const NO_CLUSTER = 'no cluster'

/** Machines whose logs are drawn under the same indexes. */
export interface MachineGroup {
  /** Null for the only group of a frame. */
  readonly label: string | null
  readonly machines: readonly string[]
}

/**
 * Groups the machines by cluster if there are several clusters, in the order in which they formed.
 * The machines that are in no cluster then form a last group.
 *
 * @param members - The members in the frame, by machine.
 * @param changes - The changes up to the frame.
 */
export function groupByCluster(
  machines: readonly string[],
  members: ReadonlyMap<string, ObservedMember>,
  changes: readonly ClusterChange[],
): readonly MachineGroup[] {
  const latest = new Map(changes.map(({ machine, clusterId }) => [machine, clusterId]))
  const machinesIn = (clusterId: string): readonly string[] =>
    machines.filter(
      (name) => (hasLog(members.get(name)) ? (latest.get(name) ?? '') : '') === clusterId,
    )
  const clusters = [...new Set(changes.map(({ clusterId }) => clusterId))]
    .filter((clusterId) => clusterId !== '')
    .map(machinesIn)
    .filter(({ length }) => length > 0)
  if (clusters.length < 2) return [{ label: null, machines }]
  return [
    ...clusters.map((names, position) => ({ label: `cluster ${position + 1}`, machines: names })),
    { label: NO_CLUSTER, machines: machinesIn('') },
  ].filter((group) => group.machines.length > 0)
}

/**
 * Returns the members of each cluster, in the order of `groupByCluster`. If there are several
 * clusters, a member that has yet to learn its cluster ID is in none of them.
 */
export function listClusters(
  machines: readonly string[],
  members: ReadonlyMap<string, ObservedMember>,
  changes: readonly ClusterChange[],
): readonly (readonly string[])[] {
  return groupByCluster(machines, members, changes)
    .filter(({ label }) => label !== NO_CLUSTER)
    .map((group) => group.machines.filter((name) => hasLog(members.get(name))))
    .filter(({ length }) => length > 0)
}

/** Returns false if the machine has never run a member, or has stopped and lost its disk. */
export const hasLog = (member: ObservedMember | undefined): member is ObservedMember =>
  member !== undefined && (member.isRunning || member.log.length > 0)

/**
 * Says whether an entry of a member's log is committed. That is a fact about the cluster, of which a
 * member may not have heard yet, or which it has forgotten in a restart.
 */
export function findCommitState(
  member: ObservedMember,
  index: number,
  peers: readonly ObservedMember[],
): 'committed' | 'not known to be committed' | 'uncommitted' {
  if (index <= member.commitIndex) return 'committed'
  const term = entryAt(member, index)?.term
  const isKnown = (peer: ObservedMember) =>
    index <= peer.commitIndex && term !== undefined && entryAt(peer, index)?.term === term
  return peers.some(isKnown) ? 'not known to be committed' : 'uncommitted'
}

export const entryAt = (member: ObservedMember | undefined, index: number) =>
  member?.log.find((item) => item.index <= index && index <= item.last)

/** The log indexes of a column. Only the column of the bootstrap has more than one. */
export interface LogColumn {
  readonly first: number
  readonly last: number
}

/**
 * Chooses up to `count` columns for the members of one cluster, in ascending order. The members take
 * turns contributing their newest entries, so that a lagging member is represented too. Periodic
 * entries get no column, and the committed entries of the bootstrap share one.
 */
export function chooseColumns(
  members: readonly ObservedMember[],
  count: number,
): readonly LogColumn[] {
  const unsettled = members.flatMap((member) => [
    ...member.overwritten,
    ...member.log.filter(({ index }) => findCommitState(member, index, members) === 'uncommitted'),
  ])
  const bootstrapEnd = Math.min(
    Math.max(0, ...members.map(findBootstrapEnd)),
    ...unsettled.map(({ index }) => index - 1),
  )
  const candidates = members.map(({ log, overwritten }) =>
    [...log.filter(({ kind }) => kind !== 'periodic'), ...overwritten]
      .map(({ index }) => Math.max(index, bootstrapEnd))
      .sort((a, b) => b - a),
  )
  const depth = Math.max(0, ...candidates.map(({ length }) => length))
  const inTurn = Array.from({ length: depth }, (_, rank) =>
    candidates.flatMap((indexes) => indexes[rank] ?? []),
  )
  return [...new Set(inTurn.flat())]
    .slice(0, count)
    .sort((a, b) => a - b)
    .map((last) => ({ first: last === bootstrapEnd ? 1 : last, last }))
}

/**
 * Returns the index of the last committed entry of the bootstrap, or 0. The bootstrap consists of
 * the initial members and of the entries that the first leader appends for etcd itself. It ends at
 * the first client request, membership change or new leader.
 */
function findBootstrapEnd({ log, commitIndex }: ObservedMember): number {
  if (log[0]?.index !== 1) return 0
  let end = 0
  let firstLeaderTerm: number | undefined
  for (const { index, kind, term } of log) {
    if (kind === 'periodic') continue
    if (kind === 'internal') firstLeaderTerm ??= term
    const isBootstrap =
      firstLeaderTerm === undefined
        ? kind === 'config'
        : kind === 'internal' && term === firstLeaderTerm
    if (!isBootstrap || index > commitIndex) break
    end = index
  }
  return end
}
