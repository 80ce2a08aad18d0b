import { encodeLittleEndian } from '../../base/text/bytes.ts'
import type { Message } from './message.ts'

/** A ReadIndex request that waits for a quorum to confirm that the leader is still in office. */
export interface PendingRead {
  readonly request: Message
  /** The commit index when the read was queued. */
  readonly index: number
  /** Identifies the read in heartbeats and their responses. */
  readonly context: string
  /** The IDs of the nodes that have confirmed the read, sorted. */
  readonly confirmedBy: readonly number[]
}

/** A leader's ReadIndex requests, oldest first. */
export interface ReadQueue {
  readonly pending: PendingRead[]
  /** The last sequence number assigned to a read in this term. */
  sequence: number
  /** Requests that arrived before the leader had committed an entry of its own term. */
  readonly deferred: Message[]
}

export function createReadQueue(deferred: Message[] = []): ReadQueue {
  return { pending: [], sequence: 0, deferred }
}

export function cloneReadQueue({ pending, sequence, deferred }: ReadQueue): ReadQueue {
  return { pending: [...pending], sequence, deferred: [...deferred] }
}

/** Returns the context for periodic heartbeats: the newest pending read's, or an empty string. */
export function latestReadContext({ pending }: ReadQueue): string {
  return pending.length === 0 ? '' : (pending.at(-1)?.context ?? '')
}

/** Assigns the next sequence number and encodes it as eight little-endian bytes. */
export function nextSequenceContext(queue: ReadQueue): string {
  queue.sequence += 1
  return encodeLittleEndian(queue.sequence, 8)
}

/** Adds `node` to the confirmations of the pending read at `position`, if there is one. */
export function addConfirmation({ pending }: ReadQueue, position: number, node: number): void {
  const read = pending[position]
  if (read === undefined || read.confirmedBy.includes(node)) return
  pending[position] = { ...read, confirmedBy: [...read.confirmedBy, node].sort((a, b) => a - b) }
}
