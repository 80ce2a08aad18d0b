import type { ConfOperation, ConfState } from '../../../../src/etcd/raft/conf-change.ts'
import { EMPTY_ENTRY, type Entry } from '../../../../src/etcd/raft/log/entry.ts'
import { createMessage, type Message, type MessageKind } from '../../../../src/etcd/raft/message.ts'
import type { HardState, ReadState, Ready, SoftState } from '../../../../src/etcd/raft/ready.ts'

// The format is described in test/fixtures/raft-3.4/README.md. Fields that are 0, false or empty
// are omitted.

/** The first line of a schedule: the Raft options of all nodes. */
export interface Header {
  readonly electionTicks: number
  readonly heartbeatTicks: number
  readonly maxInflightMessages: number
  readonly maxSizePerMessage: number
  readonly preVote: boolean
  readonly checkQuorum: boolean
}

/** A HardState as [term, vote, commit]. */
export type RecordedHardState = readonly [number, number, number]

type Input =
  | { readonly do: 'start'; readonly how: 'found'; readonly peers: readonly number[] }
  | { readonly do: 'start'; readonly how: 'join' }
  | {
      readonly do: 'start'
      readonly how: 'restart'
      readonly lastIndex: number
      readonly hardState: RecordedHardState
    }
  | { readonly do: 'tick'; readonly count?: number }
  | { readonly do: 'step'; readonly message: number }
  | { readonly do: 'propose' | 'read'; readonly data: string }
  | { readonly do: 'change'; readonly change: string }
  | { readonly do: 'transfer' | 'unreachable'; readonly peer: number }
  | { readonly do: 'snapshot-status'; readonly peer: number; readonly failed?: boolean }
  | {
      readonly do: 'compact'
      readonly index: number
      readonly keepFrom: number
      readonly confState: RecordedConfState
    }
  | { readonly do: 'advance' }

/** A line after the header: one input to one node, and its results. */
export type Line = Input & {
  readonly node: number
  readonly timeouts?: readonly number[]
  readonly refused?: string
  readonly panic?: string
  readonly ready?: readonly RecordedReady[]
  /** The ConfStates that result from conf changes applied when a pending Ready is advanced. */
  readonly conf?: readonly RecordedConfState[]
}

export interface RecordedReady {
  readonly soft?: readonly [number, string]
  readonly hard?: RecordedHardState
  readonly entries?: readonly RecordedEntry[]
  readonly snapshot?: RecordedSnapshot
  readonly apply?: readonly [number, number]
  readonly reads?: readonly (readonly [number, string])[]
  readonly messages?: readonly RecordedMessage[]
  readonly sync?: boolean
  readonly conf?: readonly RecordedConfState[]
  readonly open?: boolean
}

type Operation = readonly [ConfOperation['kind'], number]
type RecordedEntry = readonly [number, number, (string | Operation)?]

interface RecordedConfState {
  readonly voters?: readonly number[]
  readonly learners?: readonly number[]
}

interface RecordedSnapshot extends RecordedConfState {
  readonly index: number
  readonly term: number
}

interface RecordedMessage {
  readonly id?: number
  /** Never recorded: the sender is the node whose Ready contains the message. */
  readonly from?: number
  readonly kind: MessageKind
  readonly to: number
  readonly term?: number
  readonly logTerm?: number
  readonly index?: number
  readonly entries?: readonly RecordedEntry[]
  readonly commit?: number
  readonly rejected?: boolean
  readonly hint?: number
  readonly context?: string
  readonly snapshot?: RecordedSnapshot
}

/** Builds a conf change with a single operation. */
export function toConfChange([kind, node]: Operation): NonNullable<Entry['change']> {
  return { transition: 'auto', operations: [{ kind, node }], context: '' }
}

export function toEntry([term, index, content = '']: RecordedEntry): Entry {
  if (typeof content === 'string') return { ...EMPTY_ENTRY, term, index, data: content }
  return { ...EMPTY_ENTRY, kind: 'conf-change', term, index, change: toConfChange(content) }
}

export function toConfState({ voters = [], learners = [] }: RecordedConfState): ConfState {
  return { voters, learners, votersOutgoing: [], learnersNext: [], autoLeave: false }
}

export function toSnapshot(recorded: RecordedSnapshot): NonNullable<Ready['snapshot']> {
  const { index, term } = recorded
  return { index, term, confState: toConfState(recorded), data: '' }
}

export function toHardState([term, vote, commit]: RecordedHardState): HardState {
  return { term, vote, commit }
}

export function toMessage(recorded: RecordedMessage, from: number): Message {
  const { id, rejected = false, hint = 0, entries = [], snapshot, ...same } = recorded
  return createMessage({
    ...same,
    from,
    isRejected: rejected,
    rejectHint: hint,
    entries: entries.map(toEntry),
    snapshot: snapshot && toSnapshot(snapshot),
  })
}

type NonEmpty<Fields> = { [Field in keyof Fields]?: Exclude<Fields[Field], undefined> }

/** Removes the fields that are 0, false or empty, as the recordings do. */
function omitEmpty<Fields extends object>(fields: Fields): NonEmpty<Fields> {
  const isNonEmpty = (value: unknown) => (Array.isArray(value) ? value.length > 0 : Boolean(value))
  return Object.fromEntries(
    Object.entries(fields).filter(([, value]) => isNonEmpty(value)),
  ) as object
}

/** Converts a ConfState to its recorded form. */
export function toRecordedConfState({ voters, learners }: ConfState): RecordedConfState {
  return omitEmpty({ voters, learners })
}

function toRecordedEntry({ term, index, data, change }: Entry): RecordedEntry {
  const [operation] = change?.operations ?? []
  if (operation !== undefined) return [term, index, [operation.kind, operation.node]]
  return data === '' ? [term, index] : [term, index, data]
}

function toRecordedSnapshot(snapshot: Ready['snapshot']): RecordedSnapshot | undefined {
  if (snapshot === undefined) return undefined
  const { index, term, confState } = snapshot
  return { index, term, ...toRecordedConfState(confState) }
}

function toRecordedMessage({ kind, to, from, ...rest }: Message, node: number): RecordedMessage {
  const { term, logTerm, index, commit, context } = rest
  return {
    kind,
    to,
    ...(from !== node && { from }),
    ...omitEmpty({ term, logTerm, index, commit, context, rejected: rest.isRejected }),
    ...omitEmpty({ hint: rest.rejectHint, entries: rest.entries.map(toRecordedEntry) }),
    ...omitEmpty({ snapshot: toRecordedSnapshot(rest.snapshot) }),
  }
}

/** Converts a Ready to its recorded form, without message IDs, `conf` and `open`. */
export function toRecordedReady(ready: Ready, node: number): RecordedReady {
  const { softState: soft, hardState: hard, committedEntries, readStates, entries } = ready
  const [first, last] = [committedEntries[0], committedEntries.at(-1)]
  const showSoft = ({ leader, role }: SoftState) => [leader, role] as const
  const showRead = ({ index, token }: ReadState) => [index, token] as const
  return omitEmpty({
    soft: soft && showSoft(soft),
    hard: hard && ([hard.term, hard.vote, hard.commit] as const),
    entries: entries.map(toRecordedEntry),
    snapshot: toRecordedSnapshot(ready.snapshot),
    apply: first && last && ([first.index, last.index] as const),
    reads: readStates.map(showRead),
    messages: ready.messages.map((sent) => toRecordedMessage(sent, node)),
    sync: ready.mustSync,
  })
}

/** Removes the fields of a recorded Ready that `toRecordedReady` does not produce. */
export function toComparableReady({ conf, open, messages, ...rest }: RecordedReady): RecordedReady {
  if (messages === undefined) return rest
  return { ...rest, messages: messages.map(({ id, ...sent }) => sent) }
}
