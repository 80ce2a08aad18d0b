import { hashText } from '../../../base/hash.ts'
import { type Micros, ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { internalErrorMessage } from '../../api/errors.ts'
import { readIndex } from '../../raft/node.ts'
import type { Raft } from '../../raft/raft.ts'
import type { ReadState } from '../../raft/ready.ts'
import { emitApiEvent } from '../api-event.ts'
import type { HexId } from '../ids.ts'
import { logEvent } from '../logger.ts'
import { profileOf } from '../profile.ts'
import {
  nextRequestId,
  type PendingRequest,
  type PendingRequests,
  type RequestOutcome,
} from './pending-requests.ts'

/** Timer that retries or fails an unanswered ReadIndex. */
export const READ_INDEX_TIMER = 'read-index'

/** Source: etcd v3.4.23, etcdserver/v3_server.go, readIndexRetryTime. */
const RETRY_US = ms(500)

/** The member state that linearizable reads need. */
interface ReadingMember {
  readonly id: HexId
  readonly raft: Raft
  readonly reads: PendingReads
  readonly requests: PendingRequests
  readonly applyLoop: { readonly finishedIndex: number }
}

/** A member's pending linearizable reads. */
export interface PendingReads {
  /** Reads queued for the next round. */
  waiting: readonly PendingRequest[]
  /** The ReadIndex round in progress, or null. */
  round: ReadIndexRound | null
}

/** One ReadIndex request, shared by a batch of reads. */
interface ReadIndexRound {
  /** The request IDs of all attempts, latest first. A response to any of them counts. */
  readonly tokens: readonly [string, ...string[]]
  readonly waiting: readonly PendingRequest[]
  readonly dueUs: Micros
  /** The leader's commit index, or null until the leader has responded. */
  readonly index: number | null
}

export function createPendingReads(): PendingReads {
  return { waiting: [], round: null }
}

/** Runs an operation on the Raft node. See `runRaftAction`. */
type RaftActionRunner = (action: () => void) => void

/**
 * Sends one ReadIndex for all queued reads, unless a round is already in progress. The reads
 * complete when this member has applied the returned index.
 *
 * Source: etcd v3.4.23, etcdserver/v3_server.go, linearizableReadLoop.
 */
export function startReadIndexRound(
  server: ReadingMember,
  timeoutUs: Micros,
  runAction: RaftActionRunner,
  system: System,
): void {
  const { reads, requests } = server
  if (reads.round !== null || reads.waiting.length === 0) return
  const token = nextRequestId(requests)
  const dueUs = system.monotonic() + timeoutUs
  reads.round = { tokens: [token], waiting: reads.waiting, dueUs, index: null }
  reads.waiting = []
  system.setTimer(READ_INDEX_TIMER, 0, Math.min(RETRY_US, timeoutUs))
  emitApiEvent(server, { kind: 'raft.read-requested', token, isRetry: false }, system)
  runAction(() => readIndex(server.raft, token))
}

/**
 * Records the index that the leader returned for the current round. From then on the round waits for
 * the apply loop, without a timeout and across changes of the leader.
 */
export function handleReadStates(
  { reads }: ReadingMember,
  states: readonly ReadState[],
  system: System,
): void {
  for (const { token, index } of states) {
    const { round } = reads
    if (round?.index !== null || !round.tokens.includes(token)) continue
    reads.round = { ...round, index }
    system.clearTimer(READ_INDEX_TIMER, 0)
  }
}

/** Completes the current round if its index has been applied. */
export function completeAppliedReads(
  { reads, requests, applyLoop }: ReadingMember,
  system: System,
): void {
  const { round } = reads
  if (round === null || round.index === null || applyLoop.finishedIndex < round.index) return
  endRound(reads, requests.completed, { kind: 'readable' }, system)
}

function endRound(
  reads: PendingReads,
  completed: { readonly waiting: PendingRequest; readonly outcome: RequestOutcome }[],
  outcome: RequestOutcome,
  system: System,
): void {
  for (const waiting of reads.round?.waiting ?? []) completed.push({ waiting, outcome })
  reads.round = null
  system.clearTimer(READ_INDEX_TIMER, 0)
}

/** Fails the current round after a leader change, so that its clients retry. */
export function failReadsOnLeaderChange({ reads, requests }: ReadingMember, system: System): void {
  if (reads.round?.index !== null) return
  endRound(reads, requests.completed, { kind: 'leader-changed' }, system)
}

/**
 * Resends the ReadIndex, or fails the round once its deadline has passed.
 * Source: etcd v3.4.23 and v3.5.30, etcdserver/v3_server.go, requestCurrentIndex.
 */
export function retryReadIndex(
  server: ReadingMember,
  runAction: RaftActionRunner,
  system: System,
): void {
  const { reads, requests } = server
  const { round } = reads
  if (round === null) return
  const remainingUs = round.dueUs - system.monotonic()
  if (remainingUs <= 0) {
    const warning = 'timed out waiting for read index response (local node might have slow network)'
    logEvent(system, {
      level: 'warn',
      msg: warning,
      fields: { timeout: '7s' },
      capnslog: [['W', 'etcdserver', `${warning} timeout: 7s`]],
    })
    const outcome = { kind: 'timed-out', cause: internalErrorMessage('timed-out') } as const
    endRound(reads, requests.completed, outcome, system)
    return
  }
  let [token] = round.tokens
  const requestId = hashText(token) >>> 0
  const sent = `sent-request-id: ${requestId}, retry-timeout: 500ms`
  const message = 'waiting for ReadIndex response took too long, retrying'
  logEvent(system, {
    level: 'warn',
    msg: message,
    fields: { 'sent-request-id': requestId, 'retry-timeout': '500ms' },
    capnslog: [['W', 'etcdserver', `${message} (${sent})`]],
  })
  system.setTimer(READ_INDEX_TIMER, 0, Math.min(RETRY_US, remainingUs))
  if (profileOf(system).renewsReadIndexId) {
    token = nextRequestId(requests)
    reads.round = { ...round, tokens: [token, ...round.tokens] }
    emitApiEvent(server, { kind: 'raft.read-requested', token, isRetry: true }, system)
  }
  runAction(() => readIndex(server.raft, token))
}

export const listPendingReads = ({ reads }: ReadingMember): readonly PendingRequest[] => [
  ...reads.waiting,
  ...(reads.round?.waiting ?? []),
]

/** Removes and returns the pending reads of a client that disconnected. */
export function cancelClientReads(
  server: ReadingMember,
  exchange: number,
): readonly PendingRequest[] {
  const isOther = (waiting: PendingRequest): boolean => waiting.exchange !== exchange
  const all = listPendingReads(server)
  const { reads } = server
  reads.waiting = reads.waiting.filter(isOther)
  const { round } = reads
  if (round !== null) reads.round = { ...round, waiting: round.waiting.filter(isOther) }
  return all.filter((waiting) => !isOther(waiting))
}
