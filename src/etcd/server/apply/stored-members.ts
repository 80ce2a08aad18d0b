// The member list in the backend database. From 3.6 on, a member that restarts uses this list instead
// of the one in its snapshot. The commit index in the WAL is written without an fsync, so after a
// crash the list can include a change that the member does not know to be committed. The member
// keeps using the list until it has applied the log up to that change again. So does a peer that
// receives its database in a snapshot.
//
// Source: etcd v3.6.14, api/membership/cluster.go, UnsafeLoad and AddMember; v3.7.1,
// etcdserver/bootstrap.go, buildConfStateFromV3store; measured on both.

import type { ConfState } from '../../raft/conf-change.ts'
import { NO_MEMBERS } from '../../raft/tracker.ts'
import { saveStore } from '../../v2store/snapshot.ts'
import { toRaftId } from '../ids.ts'
import type { Member } from '../member.ts'
import {
  createMembership,
  type Membership,
  recoverMembers,
  type StoredMembers,
} from './membership.ts'
import type { Replica } from './state-machine.ts'

export function useStoredMembers(
  membership: Membership,
  { members, removed }: StoredMembers,
): void {
  membership.members = new Map(members.map((member) => [member.id, member]))
  for (const id of removed) membership.removed.add(id)
  for (const id of [...membership.members.keys(), ...removed])
    membership.idsByRaftId.set(toRaftId(id), id)
}

/** Applies entries to the members that the log has produced so far, which the v2 store mirrors. */
export function withReplayedMembers<T>(replica: Replica, apply: () => T): T {
  const { membership, storedMembers } = replica
  if (storedMembers === null) return apply()
  recoverMembers(membership, saveStore(replica.store).nodes)
  const result = apply()
  if (replica.applied.index < storedMembers.index) useStoredMembers(membership, storedMembers)
  else replica.storedMembers = null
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
