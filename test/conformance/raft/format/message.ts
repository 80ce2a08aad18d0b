// Formats Raft messages as etcd-io/raft does. The other files in this folder do the same for
// entries, configurations, progress and `Ready`. The text must match upstream's `Describe*` and
// `String` functions exactly, because it appears in the expected output of the datadriven tests.

import {
  APPEND_THREAD,
  APPLY_THREAD,
  type Message,
  type MessageKind,
  NONE,
} from '../../../../src/etcd/raft/message.ts'
import { UsageError } from '../datadriven/usage-error.ts'
import { describeSnapshot } from './configuration.ts'
import { describeEntry } from './entry.ts'

const TYPES: Readonly<Record<MessageKind, string>> = {
  hup: 'MsgHup',
  beat: 'MsgBeat',
  prop: 'MsgProp',
  app: 'MsgApp',
  'app-resp': 'MsgAppResp',
  vote: 'MsgVote',
  'vote-resp': 'MsgVoteResp',
  snap: 'MsgSnap',
  heartbeat: 'MsgHeartbeat',
  'heartbeat-resp': 'MsgHeartbeatResp',
  unreachable: 'MsgUnreachable',
  'snap-status': 'MsgSnapStatus',
  'check-quorum': 'MsgCheckQuorum',
  'transfer-leader': 'MsgTransferLeader',
  'timeout-now': 'MsgTimeoutNow',
  'read-index': 'MsgReadIndex',
  'read-index-resp': 'MsgReadIndexResp',
  'pre-vote': 'MsgPreVote',
  'pre-vote-resp': 'MsgPreVoteResp',
  'storage-append': 'MsgStorageAppend',
  'storage-append-resp': 'MsgStorageAppendResp',
  'storage-apply': 'MsgStorageApply',
  'storage-apply-resp': 'MsgStorageApplyResp',
  'forget-leader': 'MsgForgetLeader',
}

/** Returns upstream's name for a message kind, such as `MsgAppResp` for `app-resp`. */
export function messageTypeName(kind: MessageKind): string {
  return TYPES[kind]
}

/** The inverse of `messageTypeName`. @throws {UsageError} for an unknown name. */
export function parseMessageType(name: string): MessageKind {
  const kind = Object.keys(TYPES)
    .filter(isMessageKind)
    .find((known) => TYPES[known] === name)
  if (kind === undefined) throw new UsageError(`no message is called "${name}"`)
  return kind
}

function isMessageKind(key: string): key is MessageKind {
  return key in TYPES
}

/** Formats a node ID in lowercase hex, as upstream's messages and logs do. */
export function hex(id: number): string {
  return id.toString(16)
}

/**
 * Formats as `1->2 MsgApp Term:1 Log:1/10 Commit:10 Entries:[...]`, without a trailing newline.
 * Multiple entries, a snapshot and responses go on separate lines. `indent` applies to all lines
 * but the first.
 *
 * Source: etcd-io/raft, util.go, DescribeMessage.
 */
export function describeMessage(message: Message, indent = ''): string {
  const { snapshot } = message
  return [
    `${describeTarget(message.from)}->${describeTarget(message.to)} ${TYPES[message.kind]}`,
    ` Term:${message.term} Log:${message.logTerm}/${message.index}`,
    message.isRejected ? ` Rejected (Hint: ${message.rejectHint})` : '',
    message.commit === 0 ? '' : ` Commit:${message.commit}`,
    message.vote === 0 ? '' : ` Vote:${message.vote}`,
    describeMessageEntries(message, indent),
    snapshot === undefined || snapshot.index === 0
      ? ''
      : `\n${indent}  Snapshot: ${describeSnapshot(snapshot)}`,
    describeResponses(message, indent),
  ].join('')
}

function describeMessageEntries({ entries }: Message, indent: string): string {
  const [first, second] = entries
  if (first === undefined) return ''
  if (second === undefined) return ` Entries:[${describeEntry(first)}]`
  const lines = entries.map((entry) => `\n${indent}  ${describeEntry(entry)}`)
  return ` Entries:[${lines.join('')}\n${indent}]`
}

function describeResponses({ responses }: Message, indent: string): string {
  if (responses.length === 0) return ''
  const inner = `${indent}  `
  const lines = responses.map((response) => `\n${inner}${describeMessage(response, inner)}`)
  return ` Responses:[${lines.join('')}\n${indent}]`
}

function describeTarget(id: number): string {
  if (id === NONE) return 'None'
  if (id === APPEND_THREAD) return 'AppendThread'
  if (id === APPLY_THREAD) return 'ApplyThread'
  return hex(id)
}
