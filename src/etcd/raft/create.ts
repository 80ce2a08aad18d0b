import { assert } from '../../base/assert.ts'
import { restoreMembership } from './changer.ts'
import type { RaftConfig, RaftContext } from './config.ts'
import { appliedTo, cloneLog, createLog, lastIndex, type RaftLog, reachOf } from './log/log.ts'
import type { Storage } from './log/storage.ts'
import { adoptMembership } from './membership.ts'
import { APPLY_THREAD, EMPTY_QUEUE } from './message.ts'
import { cloneProgress } from './progress.ts'
import { hardStateOf, type Raft, tell } from './raft.ts'
import { cloneReads, createReads } from './read-only.ts'
import type { HardState } from './ready.ts'
import { becomeFollower } from './role.ts'
import { createMembers, NO_MEMBERS } from './tracker.ts'

/**
 * A node as it starts or restarts: a follower of its stored term, with no leader.
 *
 * @throws {BrokenPromise} for options that contradict each other, and for a storage that does.
 */
export function createRaft(config: RaftConfig, storage: Storage, context: RaftContext): Raft {
  checkConfig(config)
  const raft = blankRaft(context, createLog(storage, config))
  const { log } = raft
  const { confState, hardState } = storage
  adoptMembership(raft, restoreMembership(confState, { ...config, lastIndex: lastIndex(log) }))
  if (hardState.term !== 0 || hardState.vote !== 0 || hardState.commit !== 0) load(raft, hardState)
  if (config.applied > 0) appliedTo(log, config.applied, 0)
  becomeFollower(raft, raft.term, 0)
  tell(raft, {
    kind: 'started',
    voters: raft.members.voters.map(({ id }) => id),
    applied: log.applied,
    ...reachOf(log),
  })
  raft.toldHard = hardStateOf(raft)
  return raft
}

/**
 * A copy that goes on by itself; entries and messages are shared.
 *
 * @param storage A copy of the node's storage.
 */
export function cloneRaft(raft: Raft, storage: Storage, context: RaftContext): Raft {
  const { configuration, all } = raft.members
  const log = cloneLog(raft.log, storage)
  return Object.assign(blankRaft(context, log), raft, {
    context,
    log,
    members: createMembers(configuration, all.map(cloneProgress)),
    votes: new Map(raft.votes),
    reads: cloneReads(raft.reads),
    readStates: [...raft.readStates],
    outbox: [...raft.outbox],
    afterDurable: [...raft.afterDurable],
    onAdvance: [...raft.onAdvance],
  })
}

/** The one place that gives nodes their shape. */
function blankRaft(context: RaftContext, log: RaftLog): Raft {
  return {
    config: log.config,
    context,
    id: log.config.id,
    term: 0,
    vote: 0,
    role: 'follower',
    leader: 0,
    log,
    members: NO_MEMBERS,
    votes: new Map(),
    electionElapsed: 0,
    heartbeatElapsed: 0,
    electionTimeout: 0,
    transferTarget: 0,
    pendingConfIndex: 0,
    uncommittedSize: 0,
    reads: createReads(),
    readStates: [],
    outbox: EMPTY_QUEUE,
    afterDurable: EMPTY_QUEUE,
    onAdvance: EMPTY_QUEUE,
    toldSoft: { leader: 0, role: 'follower' },
    toldHard: { term: 0, vote: 0, commit: 0 },
  }
}

function checkConfig(config: RaftConfig): void {
  const { id, electionTicks, heartbeatTicks, maxInflightBytes, maxSizePerMessage } = config
  assert(Number.isInteger(id) && id > 0 && id < APPLY_THREAD, 'the id of a node is 1..2^53-3')
  assert(heartbeatTicks > 0, 'heartbeats take at least one tick')
  assert(electionTicks > heartbeatTicks, 'elections take longer than heartbeats')
  assert(config.maxInflightMessages > 0, 'at least one append may be in flight')
  const holdsAppend = maxInflightBytes === 0 || maxInflightBytes >= maxSizePerMessage
  assert(holdsAppend, 'what is in flight holds at least one append')
  assert(config.readOnly === 'safe' || config.checkQuorum, 'lease-based reads need checkQuorum')
}

function load(raft: Raft, { term, vote, commit }: HardState): void {
  const { log } = raft
  const isInLog = log.committed <= commit && commit <= lastIndex(log)
  assert(isInLog, 'a stored commit index lies within the log')
  log.committed = commit
  raft.term = term
  raft.vote = vote
}
