// The member list in the backend database. From 3.6 on, a member that restarts or receives a snapshot
// uses this list instead of the one in the v2 store. It can include changes that the member does not
// know to be committed, or that its log lacks. Replaying a change that the database covers affects
// only the v2 store, the transport, and before 3.7 Raft.
//
// Source: etcd v3.6.14, api/membership/cluster.go, UnsafeLoad and AddMember; v3.7.1,
// etcdserver/bootstrap.go, buildConfStateFromV3store; measured on both.

import type { System } from '../../../sim/host/system.ts'
import type { ConfState } from '../../raft/conf-change.ts'
import { NO_MEMBERS } from '../../raft/tracker.ts'
import { peekNode } from '../../v2store/read.ts'
import { saveStore } from '../../v2store/snapshot.ts'
import type { HexId } from '../ids.ts'
import { toRaftId } from '../ids.ts'
import type { Member } from '../member.ts'
import { profileOf } from '../profile.ts'
import {
  createMembership,
  type Membership,
  recoverMembers,
  recoverMembership,
  removedMemberPath,
  type SavedKey,
  type StoredMembers,
} from './membership.ts'
import type { Replica } from './state-machine.ts'

/** Returns true if the database counts the current entry as applied already. */
export const isInDatabase = ({ applied, skipIndex }: Replica): boolean => applied.index <= skipIndex

/** Returns true if the member list has a change that the member has not reached in its log. */
export const hasMembersAhead = ({ membership, applied, config }: Replica): boolean =>
  membership.stored.index > applied.index && profileOf(config).readsMembersFromDatabase

/**
 * Returns true if the v2 store, which real 3.7 does not have, lacks a removal that is in the database.
 * That ends with the replay of the log, unless the store is from a snapshot that a forced start has abandoned.
 */
export const lacksRemovals = ({ membership, store, config }: Replica): boolean =>
  profileOf(config).readsVotersFromDatabase &&
  membership.stored.removed.some((id) => !peekNode(store, removedMemberPath(id)))

/** Loads the membership from the v2 store of a snapshot, and from the database. */
export function loadMembership(
  membership: Membership,
  nodes: readonly SavedKey[],
  { members: stored, versions }: Pick<Replica, 'versions'> & { readonly members: StoredMembers },
  system: System,
): void {
  recoverMembership(membership, nodes)
  membership.stored = stored
  if (profileOf(system).hasBootstrapPhase)
    membership.version = versions.cluster ?? membership.version
  if (profileOf(system).readsMembersFromDatabase) useStoredMembers(membership, stored)
}

type MemberList = Omit<StoredMembers, 'index'>

const indexMembers = ({ members, removed }: MemberList) => ({
  members: new Map(members.map((member) => [member.id, member])),
  removed: new Set(removed),
})

export function useStoredMembers(membership: Membership, list: MemberList): void {
  membership.members = indexMembers(list).members
  membership.removed.clear()
  for (const id of list.removed) membership.removed.add(id)
  for (const id of [...membership.members.keys(), ...list.removed])
    membership.idsByRaftId.set(toRaftId(id), id)
}

/** Returns the members against which the current entry's change is validated. */
export const findMembersToValidate = (replica: Replica) =>
  profileOf(replica.config).readsMembersFromDatabase && !isInDatabase(replica)
    ? indexMembers(replica.membership.stored)
    : replica.membership

/** Writes what the current entry has done to a member into the open batch of the database. */
export function storeMember(replica: Replica, id: HexId): void {
  if (isInDatabase(replica)) return
  const { membership, applied } = replica
  const { members, removed } = indexMembers(membership.stored)
  const member = membership.members.get(id)
  if (member !== undefined) members.set(id, member)
  else {
    members.delete(id)
    removed.add(id)
  }
  membership.stored = {
    ...membership.stored,
    index: applied.index,
    members: [...members.values()],
    removed: [...removed],
  }
}

/** Applies a change that the member list already has to the members that the log has produced so far. */
export function withReplayedMembers<T>(replica: Replica, apply: () => T): T {
  const { membership, store, config } = replica
  if (!isInDatabase(replica) || !profileOf(config).readsMembersFromDatabase) return apply()
  const listed = { members: [...membership.members.values()], removed: [...membership.removed] }
  recoverMembers(membership, saveStore(store).nodes)
  const result = apply()
  useStoredMembers(membership, listed)
  return result
}

/** Returns the members that the log has produced so far. */
export function listReplayedMembers({ membership, store, id }: Replica): readonly Member[] {
  const replayed = createMembership(membership.clusterId, id)
  recoverMembers(replayed, saveStore(store).nodes)
  return [...replayed.members.values()]
}

/** Returns the Raft configuration that consists of the stored members. */
export function toConfState({ members }: StoredMembers): ConfState {
  const idsOf = (areLearners: boolean) =>
    members
      .filter(({ isLearner }) => isLearner === areLearners)
      .map(({ id }) => toRaftId(id))
      .sort((a, b) => a - b)
  return { ...NO_MEMBERS.configuration, voters: idsOf(false), learners: idsOf(true) }
}
