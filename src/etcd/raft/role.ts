import { lastIndex } from './log/log.ts'
import { recordRoleChange } from './progress.ts'
import { emit, type Raft } from './raft.ts'
import { createReadQueue } from './read-only.ts'
import type { Role } from './ready.ts'

/**
 * Switches to a role in the given term, and discards the state that belonged to the previous role.
 *
 * @param leader - 0 if no leader is known.
 */
export function changeRole(raft: Raft, role: Role, term: number, leader: number): void {
  if (raft.term !== term) raft.vote = 0
  raft.term = term
  raft.role = role
  raft.leader = leader
  raft.votes.clear()
  // A pre-vote has no effect on the cluster, so it does not restart the timers either.
  if (role === 'pre-candidate') return
  restartTimers(raft)
  discardLeaderState(raft)
}

export function becomeFollower(raft: Raft, term: number, leader: number): void {
  changeRole(raft, 'follower', term, leader)
  emit(raft, { kind: 'became-follower' })
}

function restartTimers(raft: Raft): void {
  raft.electionElapsed = 0
  raft.heartbeatElapsed = 0
  raft.electionTimeout = raft.context.drawElectionTimeout(raft.config.electionTicks)
}

function discardLeaderState(raft: Raft): void {
  const last = lastIndex(raft.log)
  for (const peer of raft.members.all) {
    recordRoleChange(peer, peer.id === raft.id ? last : 0, last + 1)
  }
  raft.transferTarget = 0
  raft.pendingConfIndex = 0
  raft.uncommittedSize = 0
  // Deferred reads have no index yet, so a later term can still serve them. Clients retry the rest.
  raft.reads = createReadQueue(raft.reads.deferred)
}
