import type { Message } from './message.ts'
import type { RaftRules } from './rules.ts'

/** A read that waits until a quorum has confirmed that its leader still leads. */
interface WaitingRead {
  readonly request: Message
  /** Commit index when it came. */
  readonly index: number
  /** By token: who has confirmed it, by ascending id. Empty for numbered reads. */
  readonly confirmedBy: readonly number[]
}

/**
 * Linearizable reads of a leader.
 *
 * Numbered reads count from 1 as they come in a term. Every heartbeat carries the number of the last read
 * that is not confirmed; its answer acknowledges all up to it. By token, heartbeats carry what the caller
 * has named the read, and an answer acknowledges this one alone.
 *
 * Source: etcd-io/raft, read_only.go; the same in etcd v3.4.23.
 */
export interface Reads {
  /** Not confirmed yet, in order. */
  readonly waiting: WaitingRead[]
  /** How many reads were confirmed in this term. */
  confirmed: number
  /** By peer: the number up to which it has acknowledged. */
  readonly acknowledged: Map<number, number>
  /** Came before the first commit of the term; survive a change of the term. */
  readonly beforeCommit: Message[]
}

/** Reads of a new leadership: none. */
export function createReads(): Reads {
  return { waiting: [], confirmed: 0, acknowledged: new Map(), beforeCommit: [] }
}

/** A copy that goes on by itself; requests are shared. */
export function cloneReads(reads: Reads): Reads {
  return {
    waiting: [...reads.waiting],
    confirmed: reads.confirmed,
    acknowledged: new Map(reads.acknowledged),
    beforeCommit: [...reads.beforeCommit],
  }
}

/** What heartbeats carry: a token, or eight bytes, little endian; empty when no read waits. */
export function unconfirmedContext({ waiting, confirmed }: Reads, way: RaftRules['reads']): string {
  if (waiting.length === 0) return ''
  if (way === 'numbered') return contextOf(confirmed + waiting.length)
  return tokenOf(waiting[waiting.length - 1]?.request)
}

/** What the caller has named a read. */
export function tokenOf(request: Message | undefined): string {
  return request?.entries[0]?.data ?? ''
}

/** Notes that a node confirms a token; gives the place of its read, -1 if none of that name waits. */
export function confirmToken({ waiting }: Reads, token: string, by: number): number {
  const position = waiting.findIndex(({ request }) => tokenOf(request) === token)
  const read = waiting[position]
  if (read !== undefined && !read.confirmedBy.includes(by)) {
    const confirmedBy = [...read.confirmedBy, by].sort((one, other) => one - other)
    waiting[position] = { ...read, confirmedBy }
  }
  return position
}

function contextOf(count: number): string {
  let text = ''
  let rest = count
  for (let byte = 0; byte < 8; byte += 1) {
    text += String.fromCharCode(rest % 256)
    rest = Math.floor(rest / 256)
  }
  return text
}

/** The number in what a heartbeat carried. */
export function countOf(context: string): number {
  let count = 0
  for (let byte = context.length - 1; byte >= 0; byte -= 1) {
    count = count * 256 + context.charCodeAt(byte)
  }
  return count
}
