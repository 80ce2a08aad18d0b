import { assert } from '../../base/assert.ts'
import { lastIndex } from './log/log.ts'
import { resetProgress } from './progress.ts'
import { type Raft, tell } from './raft.ts'
import { createReads } from './read-only.ts'

/** Begins a term anew: no leader, no votes, nothing known of the peers, a new election timeout. */
export function resetTo(raft: Raft, term: number): void {
  if (raft.term !== term) raft.vote = 0
  raft.term = term
  raft.leader = 0
  raft.electionElapsed = 0
  raft.heartbeatElapsed = 0
  raft.electionTimeout = raft.context.drawElectionTimeout(raft.config.electionTicks)
  raft.transferTarget = 0
  raft.votes.clear()
  const last = lastIndex(raft.log)
  for (const progress of raft.members.all) resetProgress(progress, last, progress.id === raft.id)
  raft.pendingConfIndex = 0
  raft.uncommittedSize = 0
  // Who asked in the old term asks again; who came before its first commit is served in the new one.
  raft.reads = { ...createReads(), beforeCommit: raft.reads.beforeCommit }
}

/** @param leader 0 when it is not known. */
export function becomeFollower(raft: Raft, term: number, leader: number): void {
  resetTo(raft, term)
  raft.role = 'follower'
  raft.leader = leader
  tell(raft, { kind: 'became-follower' })
}

/** Term, vote and timers stay: nobody but the node itself knows of it yet. */
export function becomePreCandidate(raft: Raft): void {
  assert(raft.role !== 'leader', 'a leader does not campaign')
  raft.votes.clear()
  raft.leader = 0
  raft.role = 'pre-candidate'
  tell(raft, { kind: 'became-pre-candidate' })
}

/** Begins a new term with a vote for itself. */
export function becomeCandidate(raft: Raft): void {
  assert(raft.role !== 'leader', 'a leader does not campaign')
  resetTo(raft, raft.term + 1)
  raft.vote = raft.id
  raft.role = 'candidate'
  tell(raft, { kind: 'became-candidate' })
}
