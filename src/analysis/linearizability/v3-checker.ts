import { readMessage } from '../../etcd/api/read-json.ts'
import type { Message } from '../../etcd/api/schema.ts'
import { textOf, written } from '../../etcd/api/typed-message.ts'
import type { Change } from '../../etcd/mvcc/event.ts'
import { cloneMvcc, createMvcc, type Mvcc } from '../../etcd/mvcc/mvcc.ts'
import { readRange } from '../../etcd/mvcc/range.ts'
import { isRefused } from '../../etcd/mvcc/response.ts'
import { applyDeleteRange, applyPut, applyTransaction } from '../../etcd/mvcc/transaction.ts'
import { beginWriting, deleteKeys, endWriting } from '../../etcd/mvcc/write.ts'
import type { HeldChange, MemberView } from '../../sim/host/member-view.ts'
import type { Recorded } from '../../world/trace/event.ts'
import { type Sighting, Sightings } from './observed-values.ts'
import type { LinearizabilityResult, LinearizabilityLimits } from './v2-checker.ts'
import {
  type KeysHistory,
  type KeysOperation,
  type KeysRequest,
  keysHistory,
} from './v3-history.ts'

const MAX_STEPS = 100_000

/** An answered request: its revision says where it stands. */
interface Known {
  readonly operation: KeysOperation
  readonly revision: number
  /** It made the revision. */
  readonly isChange: boolean
  readonly meaning: string
  readonly shown: readonly Sighting[]
}

/** One way in which it may have been so far. */
interface Branch {
  readonly store: Mvcc
  readonly next: number
  /** Writes of unknown outcome that took effect. */
  readonly used: readonly KeysOperation[]
}

/** Bounds of one check, and what is known besides what clients have heard. */
export interface KeysLimits extends LinearizabilityLimits {
  /** The cluster's members, such as `run.members()`: what they hold tells what became of writes without an answer. */
  readonly members?: readonly { readonly view: MemberView }[]
}

/**
 * Looks for an order in which one store would have answered all requests for keys of version 3 as they were answered,
 * transactions included, each taking effect between its beginning and its end. Serializable reads may be behind: they
 * must show a state that was.
 *
 * Answers carry the store's revision, so their order is known; what is searched for is which writes of unknown outcome,
 * and which ends of leases, came in between.
 *
 * @param chronicle Events of a run in their order, such as `run.chronicle`.
 *
 * Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects".
 */
export function checkV3Linearizability(
  trace: Iterable<Recorded>,
  { maxSteps = MAX_STEPS, members = [] }: KeysLimits = {},
): LinearizabilityResult {
  const history = keysHistory(trace)
  const known = history.operations.flatMap(placeOf).sort(byEffect)
  return findTooEarly(known) ?? new Search(history, known, changesHeld(members)).decide(maxSteps)
}

/** What the member that is furthest ahead holds of the history. */
function changesHeld(members: readonly { readonly view: MemberView }[]): readonly HeldChange[] {
  const held = members.map(({ view }) => view.changes?.() ?? [])
  const lastOf = (changes: readonly HeldChange[]): number => changes.at(-1)?.revision ?? 0
  return held.reduce((most, one) => (lastOf(one) > lastOf(most) ? one : most), [])
}

const RESPONSES = {
  range: 'RangeResponse',
  put: 'PutResponse',
  delete: 'DeleteRangeResponse',
  txn: 'TxnResponse',
} as const

function placeOf(operation: KeysOperation): readonly Known[] {
  const { asked, answer } = operation
  if (answer === null) return []
  const reading = readMessage(RESPONSES[asked.kind], answer)
  if (reading.kind === 'refused') return []
  const { message } = reading
  const revision = message.header?.revision ?? 0
  const [isChange, meaning, shown] = [hasChanged(message), meaningOf(answer), valuesIn(message)]
  return [{ operation, revision, isChange, meaning, shown }]
}

/** All values that a message shows, however deep they stand in it. */
function valuesIn(message: object): readonly Sighting[] {
  if ('modRevision' in message) {
    const { key, value, modRevision, createRevision } = message as Message<'KeyValue'>
    return [
      { at: createRevision, key, value: null },
      { at: modRevision, key, value },
    ]
  }
  return Object.values(message).flatMap((part: unknown) =>
    typeof part === 'object' && part !== null ? valuesIn(part) : [],
  )
}

/** The values that a request can write; null for the one that is there. */
function valuesOf(asked: KeysRequest): readonly Omit<Sighting, 'at'>[] {
  const puts =
    asked.kind === 'put' ? [asked.request] : asked.kind === 'txn' ? putsIn(asked.request) : []
  return puts.map(({ key, value, ignoreValue }) => ({ key, value: ignoreValue ? null : value }))
}

const putsIn = ({ success, failure }: Message<'TxnRequest'>): readonly Message<'PutRequest'>[] =>
  [...success, ...failure].flatMap(({ requestPut, requestTxn }) => [
    ...(requestPut === undefined ? [] : [requestPut]),
    ...(requestTxn === undefined ? [] : putsIn(requestTxn)),
  ])

/** Whether an answer tells of a change. */
function hasChanged(message: object): boolean {
  if ('deleted' in message) return Number(message.deleted) > 0
  if ('responses' in message) {
    return (message as Message<'TxnResponse'>).responses.some((one) => {
      const inner = one.responsePut ?? one.responseDeleteRange ?? one.responseTxn
      return inner !== undefined && hasChanged(inner)
    })
  }
  return !('kvs' in message)
}

/** What an answer says, without who gave it. */
const meaningOf = (answer: string): string => answer.replace(/^\{"header":\{[^}]*\},?/, '{')

function byEffect(a: Known, b: Known): number {
  const kind = Number(b.isChange) - Number(a.isChange)
  return a.revision - b.revision || kind || a.operation.calledAt - b.operation.calledAt
}

const isOldAllowed = ({ asked }: KeysOperation): boolean =>
  asked.kind === 'range' && asked.request.serializable

/** A request that took effect before one that had been answered when it was made. */
function findTooEarly(known: readonly Known[]): LinearizabilityResult | undefined {
  let first: KeysOperation | undefined
  for (const { operation, revision } of [...known].reverse()) {
    const { label, calledAt } = operation
    if (first !== undefined && first.endedAt < calledAt && !isOldAllowed(operation)) {
      const claim = `${label} took effect at revision ${revision}, before ${first.label}, which had been answered when it was made.`
      return { kind: 'violated', claim, operation: label }
    }
    if (first === undefined || operation.endedAt < first.endedAt) first = operation
  }
  return undefined
}

class Search {
  private readonly history: KeysHistory
  private readonly known: readonly Known[]
  private readonly sightings: Sightings
  /** What has changed, by revision, as far as it is known. */
  private readonly held = new Map<number, string>()
  private readonly branches: Branch[] = [{ store: createMvcc(), next: 0, used: [] }]
  /** States that a way has led to: it does not matter by which. */
  private readonly seen = new Set<string>()

  constructor(history: KeysHistory, known: readonly Known[], changes: readonly HeldChange[]) {
    this.history = history
    this.known = known
    const written = history.operations.flatMap(({ asked }) => valuesOf(asked))
    const held = changes.flatMap(({ revision: at, key, value }) =>
      value === null ? [] : [{ at, key, value }],
    )
    this.sightings = new Sightings([...known.flatMap(({ shown }) => shown), ...held], written)
    for (const change of changes) {
      const { revision } = change
      this.held.set(revision, (this.held.get(revision) ?? '') + sayChange(change))
    }
  }

  decide(maxSteps: number): LinearizabilityResult {
    const { branches, known } = this
    let furthest = { place: -1, claim: '', operation: '' }
    for (let steps = 0; branches.length > 0; steps += 1) {
      if (steps > maxSteps) return { kind: 'undecided', steps }
      const branch = branches.pop()
      const due = known[branch?.next ?? 0]
      if (branch === undefined || due === undefined) {
        return { kind: 'linearizable', operations: known.length }
      }
      const { store, next } = branch
      if (due.revision > store.revision + Number(due.isChange)) {
        if (!this.hasBeenAt(branch)) branches.push(...this.fill(branch, due))
        continue
      }
      const said = carryOut(store, due.operation.asked)
      if (said === due.meaning && store.revision === due.revision) {
        branches.push({ ...branch, next: next + 1 })
      } else if (next > furthest.place) {
        const { label } = due.operation
        const claim = `${label} was answered ${due.meaning} at revision ${due.revision}, where one store says ${said} at ${store.revision}.`
        furthest = { place: next, claim, operation: label }
      }
    }
    const { claim, operation } = furthest
    return claim === ''
      ? { kind: 'violated', claim: 'Nobody can have asked for a change that was seen.', operation }
      : { kind: 'violated', claim, operation }
  }

  private hasBeenAt({ store, next, used }: Branch): boolean {
    const taken = used.map(({ label }) => label).sort()
    const state = `${next} ${store.revision} ${store.digest} ${taken.join()}`
    if (this.seen.has(state)) return true
    this.seen.add(state)
    return false
  }

  /** All ways in which the next revision can have come about without an answer. */
  private fill({ store, next, used }: Branch, due: Known): readonly Branch[] {
    const { history, sightings } = this
    const at = store.revision + 1
    const held = this.held.get(at)
    const ways: Branch[] = []
    const add = (change: (copy: Mvcc) => void, more: readonly KeysOperation[] = []): void => {
      const copy = cloneMvcc(store)
      change(copy)
      const made = copy.changes.slice(store.changes.length)
      const left = new Map(made.flatMap((one) => (one.isDelete ? [] : [[one.key, one.value]])))
      if (copy.revision !== at || (made.length > 0 && !sightings.fits(at, left))) return
      if (held !== undefined && made.length > 0 && held !== made.map(sayMade).join('')) return
      ways.push({ store: copy, next, used: [...used, ...more] })
    }
    if (history.hasUnseen) add((copy) => Object.assign(copy, { revision: at }))
    const leases = new Set([...store.latest.values()].map(({ change }) => change.lease))
    leases.delete('0')
    for (const lease of leases) add((copy) => endLease(copy, lease))
    for (const operation of history.operations) {
      const { asked, answer, calledAt } = operation
      const isOpen = answer === null && !used.includes(operation)
      if (!isOpen || calledAt > due.operation.endedAt) continue
      const isElsewhere = valuesOf(asked).some((value) => sightings.isElsewhere({ ...value, at }))
      if (!isElsewhere) add((copy) => carryOut(copy, asked), [operation])
    }
    return ways
  }
}

const sayChange = ({ key, value }: Omit<HeldChange, 'revision'>): string =>
  JSON.stringify([key, value])

const sayMade = ({ key, value, isDelete }: Change): string =>
  sayChange({ key, value: isDelete ? null : value })

function endLease(store: Mvcc, lease: string): void {
  const writing = beginWriting(store)
  const keys = [...store.latest.values()].flatMap(({ change }) =>
    change.lease === lease && !change.isDelete ? [change.key] : [],
  )
  for (const key of keys.sort()) deleteKeys(writing, { key, rangeEnd: '' })
  endWriting(writing)
}

const anyLease = (): boolean => true

/** Carries out a request; gives what one store answers. */
function carryOut(store: Mvcc, asked: KeysRequest): string {
  if (asked.kind === 'range') {
    const response = readRange(store, asked.request)
    return isRefused(response)
      ? response.refused
      : meaningOf(textOf(written('RangeResponse', response)))
  }
  const writing = beginWriting(store)
  if (asked.kind === 'delete') {
    const response = applyDeleteRange(writing, asked.request)
    endWriting(writing)
    return meaningOf(textOf(written('DeleteRangeResponse', response)))
  }
  if (asked.kind === 'put') {
    const response = applyPut(writing, asked.request, anyLease)
    endWriting(writing)
    return isRefused(response)
      ? response.refused
      : meaningOf(textOf(written('PutResponse', response)))
  }
  const response = applyTransaction(writing, asked.request, anyLease)
  endWriting(writing)
  if ('kind' in response) return response.why
  return isRefused(response)
    ? response.refused
    : meaningOf(textOf(written('TxnResponse', response)))
}
