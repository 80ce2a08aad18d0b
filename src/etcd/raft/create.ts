import { assert } from '../../base/assert.ts'
import { restoreMembership } from './changer.ts'
import type { RaftConfig, RaftContext } from './config.ts'
import { createApplyCursor, markApplied } from './log/apply-cursor.ts'
import { cloneLog, createLog, type RaftLog, summarizeLog } from './log/log.ts'
import type { Storage } from './log/storage.ts'
import { adoptMembership } from './membership.ts'
import { APPLY_THREAD, EMPTY_QUEUE } from './message.ts'
import { cloneProgress } from './progress.ts'
import { emit, hardStateOf, type Raft } from './raft.ts'
import { cloneReadQueue, createReadQueue } from './read-only.ts'
import { becomeFollower } from './role.ts'
import { createMembers, NO_MEMBERS } from './tracker.ts'

/**
 * Starts or restarts a node from its storage, as a follower that knows no leader. Asserts that the
 * options and the stored state are consistent.
 *
 * @param confState The voters and learners. Default: those of the stored snapshot.
 */
export function createRaft(
  config: RaftConfig,
  storage: Storage,
  context: RaftContext,
  confState = storage.confState,
): Raft {
  validateConfig(config)
  const raft = emptyRaft(config, context, createLog(storage))
  const { log, applyCursor } = raft
  const { hardState, lastIndex } = storage
  adoptMembership(raft, restoreMembership(confState, { ...config, lastIndex }))
  const { term, vote, commit } = hardState
  if (term !== 0 || vote !== 0 || commit !== 0) {
    assert(log.committed <= commit && commit <= lastIndex, 'the stored commit index is in the log')
    log.committed = commit
    raft.term = term
    raft.vote = vote
  }
  if (config.applied > 0) {
    assert(config.applied >= applyCursor.applied, 'every compacted entry has been applied')
    markApplied(applyCursor, log, config.applied, 0)
  }
  raft.reportedHardState = hardStateOf(raft)
  becomeFollower(raft, raft.term, 0)
  const voters = raft.members.voters.map(({ id }) => id)
  emit(raft, { kind: 'started', voters, applied: applyCursor.applied, ...summarizeLog(log) })
  return raft
}

/**
 * Returns an independent copy of a node. Immutable values, such as entries and messages, are shared.
 *
 * @param storage - A clone of the node's storage.
 */
export function cloneRaft(raft: Raft, storage: Storage, context: RaftContext): Raft {
  const { configuration, all } = raft.members
  const log = cloneLog(raft.log, storage)
  const peers = all.map((peer) => cloneProgress(peer))
  return Object.assign(emptyRaft(raft.config, context, log), raft, {
    context,
    log,
    applyCursor: { ...raft.applyCursor },
    members: createMembers(configuration, peers),
    votes: new Map(raft.votes),
    reads: cloneReadQueue(raft.reads),
    readStates: [...raft.readStates],
    outbox: [...raft.outbox],
    afterDurable: [...raft.afterDurable],
  })
}

/** New nodes and clones both start from this literal, so they share one hidden class in V8. */
function emptyRaft(config: RaftConfig, context: RaftContext, log: RaftLog): Raft {
  return {
    config,
    context,
    id: config.id,
    term: 0,
    vote: 0,
    role: 'follower',
    leader: 0,
    log,
    applyCursor: createApplyCursor(log.committed),
    members: NO_MEMBERS,
    votes: new Map(),
    electionElapsed: 0,
    heartbeatElapsed: 0,
    electionTimeout: 0,
    transferTarget: 0,
    pendingConfIndex: 0,
    uncommittedSize: 0,
    reads: createReadQueue(),
    readStates: [],
    outbox: EMPTY_QUEUE,
    afterDurable: EMPTY_QUEUE,
    outstanding: undefined,
    reportedSoftState: { leader: 0, role: 'follower' },
    reportedHardState: { term: 0, vote: 0, commit: 0 },
  }
}

function validateConfig(config: RaftConfig): void {
  const { id, electionTicks, heartbeatTicks, maxInflightBytes, maxSizePerMessage } = config
  assert(Number.isInteger(id) && id > 0 && id < APPLY_THREAD, 'id is from 1 to 2^53-3')
  assert(heartbeatTicks > 0, 'heartbeatTicks is positive')
  assert(electionTicks > heartbeatTicks, 'electionTicks is greater than heartbeatTicks')
  assert(config.maxInflightMessages > 0, 'maxInflightMessages is positive')
  const fitsOneAppend = maxInflightBytes === 0 || maxInflightBytes >= maxSizePerMessage
  assert(fitsOneAppend, 'maxInflightBytes is 0 or at least maxSizePerMessage')
  assert(config.readOnly === 'safe' || config.checkQuorum, 'lease-based reads need checkQuorum')
}
