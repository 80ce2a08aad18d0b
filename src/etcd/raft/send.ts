import {
  draftMessage,
  enqueue,
  type Message,
  type MessageDraft,
  type MessageKind,
} from './message.ts'
import type { Raft } from './raft.ts'

/** Starts a message from this node in its current term, to be filled in and passed to `post`. */
export function draft(raft: Raft, kind: MessageKind, to: number): MessageDraft {
  return draftMessage(kind, raft.id, to, raft.term)
}

/** Queues a message for the next `Ready`. A message to the node itself always waits for the disk. */
export function post(raft: Raft, message: Message): void {
  const { version, hooks } = raft.config
  const isHeld = version.holdsResponsesUntilDurable && hooks.waitsForDisk(message.kind)
  if (isHeld || message.to === raft.id) raft.afterDurable = enqueue(raft.afterDurable, message)
  else raft.outbox = enqueue(raft.outbox, message)
}

/** Drafts and posts in one call. Slower than `draft` and `post`, so it suits rare messages. */
export function send(raft: Raft, fields: Partial<Message> & Pick<Message, 'kind' | 'to'>): void {
  post(raft, Object.assign(draft(raft, fields.kind, fields.to), fields))
}

/** Sends a MsgAppResp that acknowledges the log up to `index`. */
export function acknowledge(raft: Raft, to: number, index: number): void {
  const response = draft(raft, 'app-resp', to)
  response.index = index
  post(raft, response)
}
