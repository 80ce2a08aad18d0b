import type { ConfState } from './conf-change.ts'
import { type Entry, NO_ENTRIES } from './log/entry.ts'

/** Nobody. */
export const NONE = 0
/** Where storage writes go in asynchronous mode; no node may have this id. */
export const APPEND_THREAD = 2 ** 53 - 1
/** Where entries to apply go in asynchronous mode; no node may have this id. */
export const APPLY_THREAD = 2 ** 53 - 2

/** Messages between nodes ask or answer; local ones never travel. Named as in etcd's raft, without `Msg`. */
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

/** The message type. Source: etcd-io/raft, raftpb/raft.proto, MessageType. */
export type MessageKind = keyof typeof KINDS

/** What a kind of message is between nodes. */
export function purposeOf(kind: MessageKind): 'local' | 'request' | 'response' {
  // Nearly all messages are of these four, and a look into the table costs ten times as much.
  if (kind === 'app' || kind === 'heartbeat') return 'request'
  if (kind === 'app-resp' || kind === 'heartbeat-resp') return 'response'
  return KINDS[kind]
}

/** A state of the application up to an index. `data` is opaque to raft. */
export interface Snapshot {
  readonly index: number
  readonly term: number
  readonly confState: ConfState
  readonly data: string
}

/**
 * One message. Immutable; entries and snapshot are shared by sender and receivers.
 *
 * All kinds have one shape, so that the code which handles every message of a simulation stays
 * monomorphic; fields a kind does not use hold 0, '' or undefined.
 */
export interface Message {
  readonly kind: MessageKind
  readonly from: number
  readonly to: number
  /** 0: local, or a proposal or read that may be forwarded across terms. */
  readonly term: number
  readonly logTerm: number
  readonly index: number
  readonly entries: readonly Entry[]
  readonly commit: number
  readonly vote: number
  readonly snapshot: Snapshot | undefined
  readonly isRejected: boolean
  readonly rejectHint: number
  /** One char per byte: read position of heartbeats, or the mark of a transfer campaign. */
  readonly context: string
  /** What a storage thread sends when its work is durable, in this order. */
  readonly responses: readonly Message[]
}

/** Shared by all messages that bring no answers for others. */
export const NO_MESSAGES: readonly Message[] = []

/** A message that its sender still fills in. */
export type MessageDraft = { -readonly [Field in keyof Message]: Message[Field] }

/** A message that holds nothing more yet. All begin here, the one place that gives them their shape. */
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

/** A message with the given fields; all others hold "nothing". For tests and rare messages. */
export function createMessage(
  fields: Partial<Message> & Pick<Message, 'kind' | 'from' | 'to'>,
): Message {
  return Object.assign(draftMessage(fields.kind, fields.from, fields.to, 0), fields)
}

/** A queue with nothing in it; never pushed to. */
export const EMPTY_QUEUE: Message[] = []

/**
 * The queue with one more message: an empty one is replaced by a new one, so that queues may be handed
 * out, and a queue of one, as most are, takes no more room than that.
 */
export function enqueue(queue: Message[], message: Message): Message[] {
  if (queue.length === 0) return [message]
  queue.push(message)
  return queue
}
