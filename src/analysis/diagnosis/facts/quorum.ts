import { type SimTime, seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import { findNewestMember } from '../../../sim/host/cluster-status.ts'
import type { EtcdStart, Fact, MemberEntry, RunFacts } from './facts.ts'
import { findLostDisk, findMachineByUrl, lastEtcdOn, membersOf, runningEtcdOn } from './members.ts'
import { findDialledSince, isPeerReachable } from './reachability.ts'

/** A voting member that does not currently count towards quorum. */
export interface MissingMember extends Fact {
  readonly listed: MemberEntry
  /** Undefined if no machine has the member's peer address. */
  readonly machine: string | undefined
  /**
   * `never-bootstrapped` is an initial member that has never run. `never-started` is a member that
   * was added later and has never run.
   */
  readonly reason:
    | 'never-bootstrapped'
    | 'never-started'
    | 'off'
    | 'stopped'
    | 'paused'
    | 'partitioned'
    /** The member is not reachable at its peer URL in the member list. */
    | 'moved'
    | 'disk-lost'
    /** Its machine now runs a member of another cluster. */
    | 'replaced'
    /** The member was removed from the cluster, so its etcd exited. */
    | 'removed'
}

/** The voting members of a cluster, split into available and missing ones. */
export interface Quorum {
  readonly needed: number
  readonly members: readonly MemberEntry[]
  readonly present: readonly EtcdStart[]
  /** Ordered by when they became unavailable. */
  readonly missing: readonly MissingMember[]
}

/**
 * Finds the largest connected group of running voters.
 *
 * Quorum is computed instead of being inferred from the leader, because an etcd 0.4 leader does not
 * step down when it loses quorum.
 */
export function computeQuorum(facts: RunFacts, clusterId: string): Quorum {
  const { starts, down, partitionedLinks, learners, etcdVersion } = facts
  const members = [
    ...membersOf(facts, clusterId),
    ...findUnappliedRemovals(facts, clusterId),
  ].filter(({ id }) => !learners.has(id))
  const alive = starts.filter(
    (start) =>
      start.exit === null &&
      start.clusterId === clusterId &&
      members.some(({ id, removed }) => id === start.id && removed === null) &&
      !down.has(start.machine),
  )
  // Peer streams carry traffic both ways, so two members communicate if either can dial the other.
  const lost = new Set(
    alive.filter((start) => {
      const listed = members.find(({ id }) => id === start.id)
      return hasV3Api(etcdVersion) && listed !== undefined && !isPeerReachable(facts, listed, start)
    }),
  )
  const isCut = (a: EtcdStart, b: EtcdStart): boolean =>
    partitionedLinks.has(`${a.machine}>${b.machine}`) ||
    partitionedLinks.has(`${b.machine}>${a.machine}`) ||
    (a !== b && lost.has(a) && lost.has(b))
  const groups =
    partitionedLinks.size === 0 && lost.size < 2
      ? [alive]
      : alive.map((start) => alive.filter((other) => !isCut(start, other)))
  const present = groups.reduce((a, b) => (b.length > a.length ? b : a), [])
  const missing = members
    .filter(({ id }) => !present.some((start) => start.id === id))
    .map((listed) => toMissingMember(facts, clusterId, listed, present))
    .sort((a, b) => a.at - b.at || ((a.machine ?? '') < (b.machine ?? '') ? -1 : 1))
  return { needed: Math.floor(members.length / 2) + 1, members, present, missing }
}

/**
 * Returns when a cluster without a quorum lost it. A member may have stopped serving before the event
 * for which it is missing now, such as a wipe or the last of several failed starts.
 */
export function findOutageStart(
  { starts }: RunFacts,
  clusterId: string,
  { members, missing, needed }: Quorum,
): SimTime {
  const times = missing.map(({ at, listed }) => {
    const served = starts.findLast(
      (start) =>
        start.id === listed.id && start.clusterId === clusterId && start.servingSince !== null,
    )
    return Math.min(at, served?.exit?.at ?? at)
  })
  return times.sort((a, b) => a - b)[members.length - needed] ?? 0
}

/**
 * Returns the removed members that the remaining ones still count. A member that restarts before it
 * has stored the commit index of a removal needs the vote of the removed member.
 */
function findUnappliedRemovals(facts: RunFacts, clusterId: string): readonly MemberEntry[] {
  const removed = [...(facts.memberLists.get(clusterId)?.values() ?? [])].filter(
    (listed) => listed.removed !== null,
  )
  const remaining = (facts.members ?? []).filter(
    ({ machine, view }) =>
      view.clusterId === clusterId &&
      !removed.some(({ id }) => id === lastEtcdOn(facts, machine)?.id),
  )
  const view = findNewestMember(remaining)?.view
  return removed.filter(({ id }) =>
    view?.members.some((entry) => view.detailsOf?.(entry)?.id === id),
  )
}

/**
 * Returns the etcd processes on machines that were added to this cluster but are serving a
 * different one.
 */
export const findMembersInOtherClusters = (
  { starts }: RunFacts,
  { missing }: Pick<Quorum, 'missing'>,
): readonly EtcdStart[] =>
  starts.filter(
    (start) =>
      start.exit === null &&
      start.servingSince !== null &&
      start.clusterId !== '' &&
      missing.some(
        ({ reason, machine }) => reason === 'never-started' && machine === start.machine,
      ),
  )

/** Returns the removed members of an etcd 3.4 cluster whose machines no longer run etcd. */
export function findRemovedMembers(facts: RunFacts, clusterId: string): readonly MissingMember[] {
  const { memberLists, starts, etcdVersion } = facts
  if (!hasV3Api(etcdVersion)) return []
  return [...(memberLists.get(clusterId)?.values() ?? [])].flatMap(
    (listed): readonly MissingMember[] => {
      const { removed, id } = listed
      const was = starts.findLast((start) => start.id === id && start.clusterId === clusterId)
      if (removed === null || was === undefined || lastEtcdOn(facts, was.machine) !== was) return []
      const { at, seq } = removed
      return was.exit === null ? [] : [{ listed, machine: was.machine, at, seq, reason: 'removed' }]
    },
  )
}

function toMissingMember(
  facts: RunFacts,
  clusterId: string,
  listed: MemberEntry,
  present: readonly EtcdStart[],
): MissingMember {
  const { starts, down, partitionedLinks } = facts
  const was = starts.findLast((start) => start.id === listed.id && start.clusterId === clusterId)
  const machine = was?.machine ?? findMachineByUrl(facts, listed.url)
  const because = (reason: MissingMember['reason'], { at, seq }: Fact): MissingMember => {
    return { listed, machine, at, seq, reason }
  }
  if (listed.removed !== null) return because('removed', listed.removed)
  if (was === undefined) {
    const bootstrapper = starts.find((start) => start.clusterId === clusterId && start.bootstrapped)
    const isFirst = bootstrapper !== undefined && listed.at - bootstrapper.at < seconds(1)
    return because(isFirst ? 'never-bootstrapped' : 'never-started', listed)
  }
  const lost = findLostDisk(facts, was.machine, was)
  if (lost !== undefined) return because('disk-lost', lost)
  const off = down.get(was.machine)
  if (off !== undefined) return because(off.how, off)
  const successor = runningEtcdOn(facts, was.machine)
  if (successor?.clusterId && successor.clusterId !== clusterId)
    return because('replaced', successor)
  if (was.exit !== null) return because('stopped', was.exit)
  // A member is cut off once it has lost the last of its links to the available members.
  const cuts = present.flatMap(({ machine: peer }) =>
    [`${was.machine}>${peer}`, `${peer}>${was.machine}`]
      .flatMap((pair) => partitionedLinks.get(pair) ?? [])
      .sort((a, b) => a.at - b.at)
      .slice(0, 1),
  )
  const cut = cuts.sort((a, b) => a.at - b.at).at(-1)
  return cut === undefined
    ? because('moved', findDialledSince(facts, listed, was))
    : because('partitioned', cut)
}
