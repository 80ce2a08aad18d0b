import type { ConfState } from './conf-change.ts'
import { type Entry, NO_ENTRIES } from './log/entry.ts'

/** The node ID that means no node. */
export const NONE = 0
/** The reserved ID of the thread that writes to storage, with `asyncStorageWrites`. */
export const APPEND_THREAD = 2 ** 53 - 1
/** The reserved ID of the thread that applies entries, with `asyncStorageWrites`. */
export const APPLY_THREAD = 2 ** 53 - 2

/** etcd's message types without the `Msg` prefix. Local messages never cross the network. */
const KINDS = {
  hup: 'local',
  beat: 'local',
  prop: 'request',
  app: 'request',
  'app-resp': 'response',
  vote: 'request',
  'vote-resp': 'response',
  snap: 'request',
  heartbeat: 'request',
  'heartbeat-resp': 'response',
  unreachable: 'local',
  'snap-status': 'local',
  'check-quorum': 'local',
  'transfer-leader': 'request',
  'timeout-now': 'request',
  'read-index': 'request',
  'read-index-resp': 'response',
  'pre-vote': 'request',
  'pre-vote-resp': 'response',
  'storage-append': 'local',
  'storage-append-resp': 'local',
  'storage-apply': 'local',
  'storage-apply-resp': 'local',
  'forget-leader': 'request',
} as const

export type MessageKind = keyof typeof KINDS

export function categoryOf(kind: MessageKind): 'local' | 'request' | 'response' {
  // Nearly all messages are of these four kinds, and comparing is much faster than the lookup.
  if (kind === 'app' || kind === 'heartbeat') return 'request'
  if (kind === 'app-resp' || kind === 'heartbeat-resp') return 'response'
  return KINDS[kind]
}

/** The application's state up to `index`. `data` is opaque to Raft. */
export interface Snapshot {
  readonly index: number
  readonly term: number
  readonly confState: ConfState
  readonly data: string
}

/**
 * An immutable message. Its entries and snapshot are shared between sender and receiver.
 *
 * All kinds have the same fields, which keeps the code that handles them monomorphic. Unused fields
 * are zero, empty or undefined.
 *
 * Source: etcd-io/raft, raftpb/raft.proto, Message.
 */
export interface Message {
  readonly kind: MessageKind
  readonly from: number
  readonly to: number
  /** 0 in local messages, and in proposals and reads, which are valid in any term. */
  readonly term: number
  readonly logTerm: number
  readonly index: number
  readonly entries: readonly Entry[]
  readonly commit: number
  readonly vote: number
  readonly snapshot: Snapshot | undefined
  readonly isRejected: boolean
  readonly rejectHint: number
  /** Identifies a read in a heartbeat, or a leadership transfer in a vote request. */
  readonly context: string
  /** The messages that a storage thread delivers, in order, when it has finished this request. */
  readonly responses: readonly Message[]
}

/**
 * Identifies a finished write; the fields of a MsgStorageAppendResp. `index` and `logTerm` name the
 * last entry written, or are 0. `term` is the node's term at the time, or 0 if it is irrelevant.
 */
export type WriteReceipt = Pick<Message, 'term' | 'index' | 'logTerm' | 'snapshot'>

export const NO_MESSAGES: readonly Message[] = []

/** A message that its sender is still filling in. */
export type MessageDraft = { -readonly [Field in keyof Message]: Message[Field] }

/** Creates a message with empty fields. Every message starts here, so all have the same shape. */
export function draftMessage(
  kind: MessageKind,
  from: number,
  to: number,
  term: number,
): MessageDraft {
  return {
    kind,
    from,
    to,
    term,
    logTerm: 0,
    index: 0,
    entries: NO_ENTRIES,
    commit: 0,
    vote: 0,
    snapshot: undefined,
    isRejected: false,
    rejectHint: 0,
    context: '',
    responses: NO_MESSAGES,
  }
}

/** Creates a message from the given fields. Slower than `draftMessage`. */
export function createMessage(
  fields: Partial<Message> & Pick<Message, 'kind' | 'from' | 'to'>,
): Message {
  return Object.assign(draftMessage(fields.kind, fields.from, fields.to, 0), fields)
}

/** The shared empty queue. Add to a queue only through `enqueue`, which never modifies this one. */
export const EMPTY_QUEUE: Message[] = []

/**
 * Adds a message and returns the queue. An empty queue is replaced instead of modified, which also
 * avoids spare capacity in the common queue of one message.
 */
export function enqueue(queue: Message[], message: Message): Message[] {
  if (queue.length === 0) return [message]
  queue.push(message)
  return queue
}
