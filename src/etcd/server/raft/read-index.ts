import { hashText } from '../../../base/hash.ts'
import { type Micros, ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { readIndex } from '../../raft/node.ts'
import type { Raft } from '../../raft/raft.ts'
import type { ReadState } from '../../raft/ready.ts'
import { say } from '../logger.ts'
import { nextRequestId, type Outcome, type Requests, type Waiting } from './pending-requests.ts'

/** The timer of a read index that does not come. */
export const READ_TIMER = 'read-index'

/** Source: etcd v3.4.23, etcdserver/v3_server.go, readIndexRetryTime. */
const RETRY_US = ms(500)

/** The part of a member that serves reads. */
interface ReadingMember {
  readonly raft: Raft
  readonly reads: Reads
  readonly requests: Requests
  readonly applied: { readonly index: number }
}

/** Reads that must not be older than their request. */
export interface Reads {
  /** For the next round. */
  waiting: readonly Waiting[]
  /** Reads that share a question to the leader; null: none is asked. */
  round: Round | null
}

/** A question to the leader: what had you committed when I asked? */
interface Round {
  readonly token: string
  readonly waiting: readonly Waiting[]
  readonly dueUs: Micros
  /** Null until the leader has answered. */
  readonly index: number | null
}

/** No reads. */
export function createReads(): Reads {
  return { waiting: [], round: null }
}

/** Asks Raft to do something; the driver's own. */
type Asking = (act: () => void) => void

/**
 * Lets a read wait until this member has applied all that was committed when it came.
 *
 * Source: etcd v3.4.23, etcdserver/v3_server.go, linearizableReadLoop.
 */
export function beginReading(
  server: ReadingMember,
  limitUs: Micros,
  asking: Asking,
  system: System,
): void {
  const { reads, requests } = server
  if (reads.round !== null || reads.waiting.length === 0) return
  const token = nextRequestId(requests)
  const dueUs = system.monotonic() + limitUs
  reads.round = { token, waiting: reads.waiting, dueUs, index: null }
  reads.waiting = []
  system.setTimer(READ_TIMER, 0, Math.min(RETRY_US, limitUs))
  asking(() => readIndex(server.raft, token))
}

/** The leader has answered. */
export function takeReadStates({ reads }: ReadingMember, states: readonly ReadState[]): void {
  for (const { token, index } of states) {
    const { round } = reads
    if (round !== null && round.token === token) reads.round = { ...round, index }
  }
}

/** Serves the reads whose index is applied; gives whether it did. */
export function settleReads({ reads, requests, applied }: ReadingMember, system: System): boolean {
  const { round } = reads
  if (round === null || round.index === null || applied.index < round.index) return false
  endRound(reads, requests.concluded, { kind: 'readable' }, system)
  return true
}

function endRound(
  reads: Reads,
  concluded: { readonly waiting: Waiting; readonly outcome: Outcome }[],
  outcome: Outcome,
  system: System,
): void {
  for (const waiting of reads.round?.waiting ?? []) concluded.push({ waiting, outcome })
  reads.round = null
  system.clearTimer(READ_TIMER, 0)
}

/** Another member leads: its clients ask again. */
export function abandonReads({ reads, requests }: ReadingMember, system: System): void {
  if (reads.round === null) return
  endRound(reads, requests.concluded, { kind: 'leader-changed' }, system)
}

/** No answer has come: the leader is asked again, or the reads have failed. */
export function onReadTimer(server: ReadingMember, asking: Asking, system: System): void {
  const { reads, requests } = server
  const { round } = reads
  if (round === null) return
  const leftUs = round.dueUs - system.monotonic()
  if (leftUs <= 0) {
    const why = 'timed out waiting for read index response (local node might have slow network)'
    say(system, 'W', 'etcdserver', `${why} timeout: 7s`)
    const outcome = { kind: 'timed-out', cause: 'etcdserver: request timed out' } as const
    endRound(reads, requests.concluded, outcome, system)
    return
  }
  const sent = `sent-request-id: ${hashText(round.token) >>> 0}, retry-timeout: 500ms`
  const what = 'waiting for ReadIndex response took too long, retrying'
  say(system, 'W', 'etcdserver', `${what} (${sent})`)
  system.setTimer(READ_TIMER, 0, Math.min(RETRY_US, leftUs))
  asking(() => readIndex(server.raft, round.token))
}

/** A client went away; gives what waited for it. */
export function forgetReader({ reads }: ReadingMember, exchange: number): readonly Waiting[] {
  const isOther = (waiting: Waiting): boolean => waiting.exchange !== exchange
  const all = [...reads.waiting, ...(reads.round?.waiting ?? [])]
  reads.waiting = reads.waiting.filter(isOther)
  const { round } = reads
  if (round !== null) reads.round = { ...round, waiting: round.waiting.filter(isOther) }
  return all.filter((waiting) => !isOther(waiting))
}
