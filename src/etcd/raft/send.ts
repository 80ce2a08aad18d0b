import {
  draftMessage,
  enqueue,
  type Message,
  type MessageDraft,
  type MessageKind,
} from './message.ts'
import type { Raft } from './raft.ts'

/** A message of this node's term, to be filled in and posted: for what is sent often. */
export function draft(raft: Raft, kind: MessageKind, to: number): MessageDraft {
  return draftMessage(kind, raft.id, to, raft.term)
}

/**
 * Posts a message, or keeps it until everything so far is durable.
 *
 * Source: etcd-io/raft, raft.go, send.
 */
export function post(raft: Raft, message: Message): void {
  // Whatever the rule says: what a node tells itself is told when it is durable.
  const isWaiting = raft.config.rules.waitsForDisk(message.kind) || message.to === raft.id
  if (isWaiting) raft.afterDurable = enqueue(raft.afterDurable, message)
  else raft.outbox = enqueue(raft.outbox, message)
}

/** Sends a message with the given fields; of this node and its term unless they say otherwise. */
export function send(raft: Raft, fields: Partial<Message> & Pick<Message, 'kind' | 'to'>): void {
  post(raft, Object.assign(draft(raft, fields.kind, fields.to), fields))
}

/** Acknowledges the log up to an index. */
export function acknowledge(raft: Raft, to: number, index: number): void {
  const response = draft(raft, 'app-resp', to)
  response.index = index
  post(raft, response)
}
