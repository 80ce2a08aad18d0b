import { APPEND_THREAD, APPLY_THREAD, type Message } from '../../../../src/etcd/raft/message.ts'
import { step } from '../../../../src/etcd/raft/node.ts'
import { type Directive, parseCount } from '../datadriven/directive.ts'
import { UsageError } from '../datadriven/usage-error.ts'
import { describeMessage, parseMessageType } from '../format/message.ts'
import { type Cluster, formatRaftError, nodeOf } from './cluster.ts'

/** Selects the in-flight messages to deliver to a node, or to drop. */
export interface Recipient {
  readonly id: number
  readonly isDropping: boolean
  /** Undefined matches every kind. */
  readonly kind: Message['kind'] | undefined
}

/** `deliver-msgs [ID ...] [drop=(ID ...)] [type=MsgName]` */
export function deliverMessages(cluster: Cluster, directive: Directive): void {
  let count = 0
  for (const recipient of parseRecipients(directive)) count += deliver(cluster, recipient)
  if (count === 0) cluster.output.write('no messages\n')
}

/** Parses the recipients in argument order. The last `type=` applies to all of them. */
function parseRecipients({ args }: Directive): readonly Recipient[] {
  const named: { readonly id: number; readonly isDropping: boolean }[] = []
  let kind: Message['kind'] | undefined
  for (const { key, values } of args) {
    if (values.length === 0) named.push({ id: parseCount(key), isDropping: false })
    if (key === 'drop') {
      named.push(...values.map((value) => ({ id: parseCount(value), isDropping: true })))
    }
    if (key === 'type') kind = parseMessageType(values.at(-1) ?? '')
  }
  for (const { id } of named.filter(({ isDropping }) => isDropping)) {
    if (named.some((other) => other.id === id && !other.isDropping)) {
      throw new UsageError(`messages to ${id} cannot be both delivered and dropped`)
    }
  }
  return named.map((recipient) => ({ ...recipient, kind }))
}

/** Delivers or drops a recipient's messages in the order sent. Returns their number. */
export function deliver(cluster: Cluster, recipient: Recipient): number {
  const matching = cluster.inflight.filter((message) => matchesRecipient(message, recipient))
  cluster.inflight = cluster.inflight.filter((message) => !matchesRecipient(message, recipient))
  for (const message of matching) {
    const prefix = recipient.isDropping ? 'dropped: ' : ''
    cluster.output.write(`${prefix}${describeMessage(message)}\n`)
    if (recipient.isDropping) continue
    const error = step(nodeOf(cluster, message.to).raft, message)
    if (error !== undefined) cluster.output.write(`${formatRaftError(error)}\n`)
  }
  return matching.length
}

/** Returns true if a message matches the recipient. Local messages are never dropped. */
export function matchesRecipient(message: Message, { id, isDropping, kind }: Recipient): boolean {
  return (
    message.to === id &&
    !(isDropping && isLocal(message)) &&
    (kind === undefined || message.kind === kind)
  )
}

function isLocal({ from, to }: Message): boolean {
  return from === to || isThread(from) || isThread(to)
}

function isThread(id: number): boolean {
  return id === APPEND_THREAD || id === APPLY_THREAD
}
