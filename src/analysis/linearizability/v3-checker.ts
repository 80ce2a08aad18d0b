import { parseJsonMessage } from '../../etcd/api/read-json.ts'
import type { Message } from '../../etcd/api/schema.ts'
import { encodeTypedMessage, typedMessage } from '../../etcd/api/typed-message.ts'
import type { Change } from '../../etcd/mvcc/event.ts'
import { cloneMvcc, createMvcc, type Mvcc } from '../../etcd/mvcc/mvcc.ts'
import { readRange } from '../../etcd/mvcc/range.ts'
import { isRejected } from '../../etcd/mvcc/response.ts'
import { applyDeleteRange, applyPut, applyTransaction } from '../../etcd/mvcc/transaction.ts'
import { beginWriteTxn, deleteKeys, endWriteTxn } from '../../etcd/mvcc/write.ts'
import type { KeyRevision, MemberView } from '../../sim/host/member-view.ts'
import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import { type Observation, ObservedValues } from './observed-values.ts'
import type { LinearizabilityLimits, LinearizabilityResult } from './v2-checker.ts'
import { extractV3History, type V3History, type V3Operation, type V3Request } from './v3-history.ts'

const MAX_STEPS = 100_000

/** A request whose response gives its revision. */
interface CompletedRequest {
  readonly operation: V3Operation
  readonly revision: number
  /** True if this request produced `revision`. */
  readonly isChange: boolean
  readonly response: string
  readonly shown: readonly Observation[]
}

/** One candidate linearization of a prefix of the history. */
interface Branch {
  readonly store: Mvcc
  readonly next: number
  /** The writes with an unknown outcome that took effect. */
  readonly used: readonly V3Operation[]
}

/** Options for `checkV3Linearizability`. */
export interface V3LinearizabilityOptions extends LinearizabilityLimits {
  /**
   * The cluster's members, such as `simulation.members()`. Their stores reveal the outcome of
   * writes that got no response. Default: none.
   */
  readonly members?: readonly { readonly view: MemberView }[]
}

/**
 * Checks that the v3 KV requests of a run, including transactions, are linearizable: a single store
 * could have returned every response, with each request taking effect between its call and its
 * response. Serializable reads may be stale, so they only have to match some past state.
 *
 * Responses carry the store revision, which fixes their order. The search decides which writes with
 * an unknown outcome, and which lease revocations, took effect in between.
 *
 * Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects".
 * @param trace The events of a run in order, such as `run.trace`.
 */
export function checkV3Linearizability(
  trace: Iterable<TraceRecord>,
  { maxSteps = MAX_STEPS, members = [] }: V3LinearizabilityOptions = {},
): LinearizabilityResult {
  const history = extractV3History(trace)
  const completed = history.operations.flatMap(toCompleted).sort(byEffect)
  return (
    findRealTimeViolation(completed) ??
    new Search(history, completed, findLongestHistory(members)).run(maxSteps)
  )
}

/** Returns the change history of the member with the highest revision. */
function findLongestHistory(
  members: readonly { readonly view: MemberView }[],
): readonly KeyRevision[] {
  const stored = members.map(({ view }) => view.changes?.() ?? [])
  const lastOf = (changes: readonly KeyRevision[]): number => changes.at(-1)?.revision ?? 0
  return stored.reduce((longest, item) => (lastOf(item) > lastOf(longest) ? item : longest), [])
}

const RESPONSES = {
  range: 'RangeResponse',
  put: 'PutResponse',
  delete: 'DeleteRangeResponse',
  txn: 'TxnResponse',
} as const

function toCompleted(operation: V3Operation): readonly CompletedRequest[] {
  const { call, response: body } = operation
  if (body === null) return []
  const parsed = parseJsonMessage(RESPONSES[call.kind], body)
  if (parsed.kind === 'invalid') return []
  const { message } = parsed
  const revision = message.header?.revision ?? 0
  const [isChange, response, shown] = [
    hasChanged(message),
    stripHeader(body),
    extractObservations(message),
  ]
  return [{ operation, revision, isChange, response, shown }]
}

/** Returns every key-value pair in a message, at any depth. */
function extractObservations(message: object): readonly Observation[] {
  if ('modRevision' in message) {
    const { key, value, modRevision, createRevision } = message as Message<'KeyValue'>
    return [
      { at: createRevision, key, value: null },
      { at: modRevision, key, value },
    ]
  }
  return Object.values(message).flatMap((part: unknown) =>
    typeof part === 'object' && part !== null ? extractObservations(part) : [],
  )
}

/** Returns the key-value pairs that a request can write. `value` is null with `ignoreValue`. */
function findWrittenValues(call: V3Request): readonly Omit<Observation, 'at'>[] {
  const puts =
    call.kind === 'put' ? [call.request] : call.kind === 'txn' ? putsIn(call.request) : []
  return puts.map(({ key, value, ignoreValue }) => ({ key, value: ignoreValue ? null : value }))
}

const putsIn = ({ success, failure }: Message<'TxnRequest'>): readonly Message<'PutRequest'>[] =>
  [...success, ...failure].flatMap(({ requestPut, requestTxn }) => [
    ...(requestPut === undefined ? [] : [requestPut]),
    ...(requestTxn === undefined ? [] : putsIn(requestTxn)),
  ])

/** Returns true if a response reports a write. */
function hasChanged(message: object): boolean {
  if ('deleted' in message) return Number(message.deleted) > 0
  if ('responses' in message) {
    return (message as Message<'TxnResponse'>).responses.some((item) => {
      const inner = item.responsePut ?? item.responseDeleteRange ?? item.responseTxn
      return inner !== undefined && hasChanged(inner)
    })
  }
  return !('kvs' in message)
}

/** Removes the header, which identifies the responding member. */
const stripHeader = (body: string): string => body.replace(/^\{"header":\{[^}]*\},?/, '{')

function byEffect(a: CompletedRequest, b: CompletedRequest): number {
  const kind = Number(b.isChange) - Number(a.isChange)
  return a.revision - b.revision || kind || a.operation.calledAt - b.operation.calledAt
}

const isSerializableRead = ({ call }: V3Operation): boolean =>
  call.kind === 'range' && call.request.serializable

/** Finds a request that took effect before another one that had completed before it was sent. */
function findRealTimeViolation(
  completed: readonly CompletedRequest[],
): LinearizabilityResult | undefined {
  let first: V3Operation | undefined
  for (const { operation, revision } of [...completed].reverse()) {
    const { label, calledAt } = operation
    if (first !== undefined && first.endedAt < calledAt && !isSerializableRead(operation)) {
      const message = `${label} took effect at revision ${revision}, before ${first.label}, which had completed before it was sent.`
      return { kind: 'violated', message, operation: label }
    }
    if (first === undefined || operation.endedAt < first.endedAt) first = operation
  }
  return undefined
}

class Search {
  private readonly history: V3History
  private readonly completed: readonly CompletedRequest[]
  private readonly observed: ObservedValues
  /** The serialized changes of each revision, where known from a member's store. */
  private readonly stored = new Map<number, string>()
  private readonly branches: Branch[] = [{ store: createMvcc(), next: 0, used: [] }]
  /** States already reached by some branch. */
  private readonly seen = new Set<string>()

  constructor(
    history: V3History,
    completed: readonly CompletedRequest[],
    changes: readonly KeyRevision[],
  ) {
    this.history = history
    this.completed = completed
    const written = history.operations.flatMap(({ call }) => findWrittenValues(call))
    const stored = changes.flatMap(({ revision: at, key, value }) =>
      value === null ? [] : [{ at, key, value }],
    )
    this.observed = new ObservedValues(
      [...completed.flatMap(({ shown }) => shown), ...stored],
      written,
    )
    for (const change of changes) {
      const { revision } = change
      this.stored.set(revision, (this.stored.get(revision) ?? '') + serializeChange(change))
    }
  }

  run(maxSteps: number): LinearizabilityResult {
    const { branches, completed } = this
    let furthest = { position: -1, message: '', operation: '' }
    for (let steps = 0; branches.length > 0; steps += 1) {
      if (steps > maxSteps) return { kind: 'unknown', steps }
      const branch = branches.pop()
      const due = completed[branch?.next ?? 0]
      if (branch === undefined || due === undefined) {
        return { kind: 'linearizable', operations: completed.length }
      }
      const { store, next } = branch
      if (due.revision > store.revision + Number(due.isChange)) {
        if (!this.checkVisited(branch)) branches.push(...this.fillGap(branch, due))
        continue
      }
      const expected = applyToModel(store, due.operation.call)
      if (expected === due.response && store.revision === due.revision) {
        branches.push({ ...branch, next: next + 1 })
      } else if (next > furthest.position) {
        const { label } = due.operation
        const message = `${label} returned ${due.response} at revision ${due.revision}, but the model returns ${expected} at revision ${store.revision}.`
        furthest = { position: next, message, operation: label }
      }
    }
    const { message, operation } = furthest
    return message === ''
      ? { kind: 'violated', message: 'No request accounts for an observed change.', operation }
      : { kind: 'violated', message, operation }
  }

  private checkVisited({ store, next, used }: Branch): boolean {
    const taken = used.map(({ label }) => label).sort()
    const state = `${next} ${store.revision} ${store.digest} ${taken.join()}`
    if (this.seen.has(state)) return true
    this.seen.add(state)
    return false
  }

  /**
   * Returns a branch for each way in which the next revision could have been written without a
   * response.
   */
  private fillGap({ store, next, used }: Branch, due: CompletedRequest): readonly Branch[] {
    const { history, observed } = this
    const at = store.revision + 1
    const stored = this.stored.get(at)
    const branches: Branch[] = []
    const add = (change: (copy: Mvcc) => void, more: readonly V3Operation[] = []): void => {
      const copy = cloneMvcc(store)
      change(copy)
      const made = copy.changes.slice(store.changes.length)
      const left = new Map(made.flatMap((item) => (item.isDelete ? [] : [[item.key, item.value]])))
      if (copy.revision !== at || (made.length > 0 && !observed.isConsistent(at, left))) return
      if (
        stored !== undefined &&
        made.length > 0 &&
        stored !== made.map(serializeModelChange).join('')
      )
        return
      branches.push({ store: copy, next, used: [...used, ...more] })
    }
    if (history.hasUnmodelledWrites) add((copy) => Object.assign(copy, { revision: at }))
    const leases = new Set([...store.latest.values()].map(({ change }) => change.lease))
    leases.delete('0')
    for (const lease of leases) add((copy) => revokeLease(copy, lease))
    for (const operation of history.operations) {
      const { call, response: body, calledAt } = operation
      const isOpen = body === null && !used.includes(operation)
      if (!isOpen || calledAt > due.operation.endedAt) continue
      const isElsewhere = findWrittenValues(call).some((value) =>
        observed.isWrittenElsewhere({ ...value, at }),
      )
      if (!isElsewhere) add((copy) => applyToModel(copy, call), [operation])
    }
    return branches
  }
}

const serializeChange = ({ key, value }: Omit<KeyRevision, 'revision'>): string =>
  JSON.stringify([key, value])

const serializeModelChange = ({ key, value, isDelete }: Change): string =>
  serializeChange({ key, value: isDelete ? null : value })

function revokeLease(store: Mvcc, lease: string): void {
  const writing = beginWriteTxn(store)
  const keys = [...store.latest.values()].flatMap(({ change }) =>
    change.lease === lease && !change.isDelete ? [change.key] : [],
  )
  for (const key of keys.sort()) deleteKeys(writing, { key, rangeEnd: '' })
  endWriteTxn(writing)
}

const anyLease = (): boolean => true

/** Applies a request to the model store and returns the normalized response or the error. */
function applyToModel(store: Mvcc, call: V3Request): string {
  if (call.kind === 'range') {
    const response = readRange(store, call.request)
    return isRejected(response)
      ? response.error
      : stripHeader(encodeTypedMessage(typedMessage('RangeResponse', response)))
  }
  const writing = beginWriteTxn(store)
  if (call.kind === 'delete') {
    const response = applyDeleteRange(writing, call.request)
    endWriteTxn(writing)
    return stripHeader(encodeTypedMessage(typedMessage('DeleteRangeResponse', response)))
  }
  if (call.kind === 'put') {
    const response = applyPut(writing, call.request, anyLease)
    endWriteTxn(writing)
    return isRejected(response)
      ? response.error
      : stripHeader(encodeTypedMessage(typedMessage('PutResponse', response)))
  }
  const response = applyTransaction(writing, call.request, anyLease)
  endWriteTxn(writing)
  if ('kind' in response) return response.reason
  return isRejected(response)
    ? response.error
    : stripHeader(encodeTypedMessage(typedMessage('TxnResponse', response)))
}
