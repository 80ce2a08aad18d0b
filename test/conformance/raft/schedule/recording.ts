import type { ConfOperation, ConfState } from '../../../../src/etcd/raft/conf-change.ts'
import { EMPTY_ENTRY, type Entry } from '../../../../src/etcd/raft/log/entry.ts'
import { createMessage, type Message, type MessageKind } from '../../../../src/etcd/raft/message.ts'
import type { HardState, ReadState, Ready, SoftState } from '../../../../src/etcd/raft/ready.ts'

// The format is described in test/fixtures/raft-3.4/README.md. What would be 0, false or empty is left out.

/** The first line: options of all nodes. */
export interface Header {
  readonly electionTicks: number
  readonly heartbeatTicks: number
  readonly maxInflightMessages: number
  readonly maxSizePerMessage: number
  readonly preVote: boolean
  readonly checkQuorum: boolean
}

/** Term, vote, commit. */
export type RecordedHardState = readonly [number, number, number]

/** What a node is given. */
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

/** Every other line: one input to one node, and what came out of it. */
export type Line = Input & {
  readonly node: number
  readonly timeouts?: readonly number[]
  readonly refused?: string
  readonly panic?: string
  readonly ready?: readonly HandOut[]
  /** Of the changes that wait in an open hand-out until it is advanced. */
  readonly conf?: readonly RecordedConfState[]
}

/** One hand-out. */
export interface HandOut {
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
  /** Never recorded: who sends a message is who hands it out. */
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

/** Reads a change of the configuration with one operation. */
export function changeOf([kind, node]: Operation): NonNullable<Entry['change']> {
  return { transition: 'auto', operations: [{ kind, node }], context: '' }
}

export function entryOf([term, index, content = '']: RecordedEntry): Entry {
  if (typeof content === 'string') return { ...EMPTY_ENTRY, term, index, data: content }
  return { ...EMPTY_ENTRY, kind: 'conf-change', term, index, change: changeOf(content) }
}

export function confStateOf({ voters = [], learners = [] }: RecordedConfState): ConfState {
  return { voters, learners, votersOutgoing: [], learnersNext: [], autoLeave: false }
}

export function snapshotOf(recorded: RecordedSnapshot): NonNullable<Ready['snapshot']> {
  const { index, term } = recorded
  return { index, term, confState: confStateOf(recorded), data: '' }
}

export function hardStateOf([term, vote, commit]: RecordedHardState): HardState {
  return { term, vote, commit }
}

/** A recorded message as its receiver gets it. */
export function messageOf(recorded: RecordedMessage, from: number): Message {
  const { id, rejected = false, hint = 0, entries = [], snapshot, ...same } = recorded
  return createMessage({
    ...same,
    from,
    isRejected: rejected,
    rejectHint: hint,
    entries: entries.map(entryOf),
    snapshot: snapshot && snapshotOf(snapshot),
  })
}

type Said<Fields> = { [Field in keyof Fields]?: Exclude<Fields[Field], undefined> }

/** The fields that say something. */
function compact<Fields extends object>(fields: Fields): Said<Fields> {
  const isSaid = (value: unknown) => (Array.isArray(value) ? value.length > 0 : Boolean(value))
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => isSaid(value))) as object
}

/** A configuration as it is recorded. */
export function showConfState({ voters, learners }: ConfState): RecordedConfState {
  return compact({ voters, learners })
}

function showEntry({ term, index, data, change }: Entry): RecordedEntry {
  const [operation] = change?.operations ?? []
  if (operation !== undefined) return [term, index, [operation.kind, operation.node]]
  return data === '' ? [term, index] : [term, index, data]
}

function showSnapshot(snapshot: Ready['snapshot']): RecordedSnapshot | undefined {
  if (snapshot === undefined) return undefined
  const { index, term, confState } = snapshot
  return { index, term, ...showConfState(confState) }
}

function showMessage({ kind, to, from, ...rest }: Message, node: number): RecordedMessage {
  const { term, logTerm, index, commit, context } = rest
  return {
    kind,
    to,
    ...(from !== node && { from }),
    ...compact({ term, logTerm, index, commit, context, rejected: rest.isRejected }),
    ...compact({ hint: rest.rejectHint, entries: rest.entries.map(showEntry) }),
    ...compact({ snapshot: showSnapshot(rest.snapshot) }),
  }
}

/** A hand-out of a node as it is recorded, but for the numbers of its messages and what becomes of it. */
export function showReady(given: Ready, node: number): HandOut {
  const { softState: soft, hardState: hard, committedEntries, readStates, entries } = given
  const [first, last] = [committedEntries[0], committedEntries.at(-1)]
  const showSoft = ({ leader, role }: SoftState) => [leader, role] as const
  const showRead = ({ index, token }: ReadState) => [index, token] as const
  return compact({
    soft: soft && showSoft(soft),
    hard: hard && ([hard.term, hard.vote, hard.commit] as const),
    entries: entries.map(showEntry),
    snapshot: showSnapshot(given.snapshot),
    apply: first && last && ([first.index, last.index] as const),
    reads: readStates.map(showRead),
    messages: given.messages.map((sent) => showMessage(sent, node)),
    sync: given.mustSync,
  })
}

/** What of a recorded hand-out `showReady` shows. */
export function comparable({ conf, open, messages, ...rest }: HandOut): HandOut {
  if (messages === undefined) return rest
  return { ...rest, messages: messages.map(({ id, ...sent }) => sent) }
}
