import type { Effect, RaftState } from './effect.ts'
import { emit, type GoRaft } from './raft.ts'

const ARM: Effect = { kind: 'arm-election' }
const DISARM: Effect = { kind: 'disarm-election' }

export function quorumOf(raft: GoRaft): number {
  return raft.settings.rules.quorum(raft.peers.size + 1)
}

/** Starts or resets the election timer. */
export function armElection(raft: GoRaft, nowUs: number): void {
  raft.armedUs = nowUs
  emit(raft, ARM)
}

export function disarmElection(raft: GoRaft): void {
  emit(raft, DISARM)
}

export function changeState(raft: GoRaft, to: RaftState): void {
  emit(raft, { kind: 'state-changed', from: raft.state, to })
  raft.state = to
}

function changeLeader(raft: GoRaft, to: string): void {
  if (to !== raft.leader) emit(raft, { kind: 'leader-changed', from: raft.leader, to })
  raft.leader = to
}

export function becomeFollower(raft: GoRaft): void {
  if (raft.state === 'leader') stopHeartbeats(raft)
  if (raft.state !== 'follower') changeState(raft, 'follower')
}

export function becomeCandidate(raft: GoRaft): void {
  changeState(raft, 'candidate')
  changeLeader(raft, '')
}

export function becomeLeader(raft: GoRaft): void {
  changeState(raft, 'leader')
  disarmElection(raft)
  changeLeader(raft, raft.settings.name)
  raft.synced.clear()
}

/** Becomes a follower in a higher term. The caller resets the election timer. */
export function adoptTerm(raft: GoRaft, term: number, leader: string): void {
  becomeFollower(raft)
  raft.term = term
  raft.votedFor = ''
  emit(raft, { kind: 'term-started', term })
  changeLeader(raft, leader)
}

/** The results of RPCs still in flight will be ignored. */
function stopHeartbeats(raft: GoRaft): void {
  for (const [peer, progress] of raft.peers) {
    progress.inflight = 0
    progress.lastRequest = undefined
    emit(raft, { kind: 'stop-heartbeat', peer })
  }
  raft.removedPeers.clear()
}

export function stop(raft: GoRaft): void {
  if (raft.state === 'leader') stopHeartbeats(raft)
  if (raft.state !== 'stopped') disarmElection(raft)
  changeState(raft, 'stopped')
}

/** Stops the member without the usual effects: the process is about to exit. */
export function panic(raft: GoRaft, message: string): void {
  raft.state = 'stopped'
  emit(raft, { kind: 'panic', message })
}
