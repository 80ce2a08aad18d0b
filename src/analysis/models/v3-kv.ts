import { partitionPoint } from '../../base/sorted.ts'
import type { RpcErrorName } from '../../etcd/api/errors.ts'
import type { Message, MessageInit } from '../../etcd/api/schema.ts'

export type KeyValue = Message<'KeyValue'>

/**
 * A single key if `rangeEnd` is empty, and otherwise the range [key, rangeEnd). A `rangeEnd` of
 * `\0` means that the range has no upper bound.
 */
export interface KeyRange {
  readonly key: string
  readonly rangeEnd: string
}

/** A put or, if `kv` is undefined, a deletion. */
export interface KeyEvent {
  readonly revision: number
  readonly key: string
  readonly kv: KeyValue | undefined
  /** The preceding event of the same key. */
  readonly previous: KeyEvent | undefined
}

/** The v3 key space with its history. */
export interface KvModel {
  revision: number
  /** The revision of the last compaction, or -1 if the store has never been compacted. */
  compacted: number
  /** The last event of each key. */
  latest: Map<string, KeyEvent>
  /** The keys of `latest`, sorted. */
  keys: string[]
  /** All events that have not been discarded, in order. */
  events: KeyEvent[]
}

export interface Rejection {
  readonly error: RpcErrorName
}

/** The behaviours in which etcd versions differ (see `ServerProfile`). Default: as in 3.4. */
export interface KvModelRules {
  readonly checksTxnInOrder?: boolean
  readonly checksLeaseBeforeKey?: boolean
  readonly omitsLeaseFromKeysOnly?: boolean
}

export function createKvModel(): KvModel {
  return { revision: 1, compacted: -1, latest: new Map(), keys: [], events: [] }
}

export function cloneKvModel(kv: KvModel): KvModel {
  return { ...kv, latest: new Map(kv.latest), keys: [...kv.keys], events: [...kv.events] }
}

export function containsKey({ key: start, rangeEnd }: KeyRange, key: string): boolean {
  if (rangeEnd === '') return key === start
  return start <= key && (rangeEnd === '\0' || key < rangeEnd)
}

/**
 * Returns a key as of `revision` (default: the current revision), or undefined if it did not exist
 * then.
 */
export function getKey(kv: KvModel, key: string, revision = kv.revision): KeyValue | undefined {
  let event = kv.latest.get(key)
  while (event !== undefined && event.revision > revision) event = event.previous
  return event?.kv
}

/** Returns the keys of a range in byte order. */
export function getRange(kv: KvModel, range: KeyRange, revision = kv.revision): KeyValue[] {
  const found: KeyValue[] = []
  for (let at = partitionPoint(kv.keys, (key) => key < range.key); ; at += 1) {
    const key = kv.keys[at]
    if (key === undefined || !containsKey(range, key)) return found
    const value = getKey(kv, key, revision)
    if (value !== undefined) found.push(value)
  }
}

/** Returns the events of a range with a revision from `first` to `last`, in order. */
export function getEvents(kv: KvModel, range: KeyRange, first: number, last: number): KeyEvent[] {
  if (range.rangeEnd !== '') {
    const from = partitionPoint(kv.events, ({ revision }) => revision < first)
    const to = partitionPoint(kv.events, ({ revision }) => revision <= last)
    return kv.events.slice(from, to).filter(({ key }) => containsKey(range, key))
  }
  const found: KeyEvent[] = []
  let event = kv.latest.get(range.key)
  for (; event !== undefined && event.revision >= first; event = event.previous) {
    if (event.revision <= last) found.push(event)
  }
  return found.reverse()
}

function record(kv: KvModel, revision: number, key: string, value: KeyValue | undefined): void {
  const previous = kv.latest.get(key)
  if (previous === undefined) {
    const at = partitionPoint(kv.keys, (other) => other < key)
    kv.keys.splice(at, 0, key)
  }
  const event = { revision, key, kv: value, previous }
  kv.latest.set(key, event)
  kv.events.push(event)
  kv.revision = revision
}

/**
 * Frees the events before `revision`. This is separate from compaction because a checker may still
 * need events that clients can no longer request.
 */
export function discardHistory(kv: KvModel, revision: number): void {
  if ((kv.events[0]?.revision ?? revision) >= revision) return
  const live = getRange(kv, { key: '', rangeEnd: '\0' }, revision - 1)
  const { events, revision: current } = kv
  Object.assign(kv, { latest: new Map(), keys: [], events: [] })
  for (const value of live) record(kv, value.modRevision, value.key, value)
  kv.events = []
  for (const event of events) {
    if (event.revision >= revision) record(kv, event.revision, event.key, event.kv)
  }
  kv.revision = current
}

const checkRevision = (kv: KvModel, revision: number): Rejection | undefined => {
  if (revision > kv.revision) return { error: 'future-revision' }
  return revision !== 0 && revision < kv.compacted ? { error: 'compacted' } : undefined
}

/** Indexed by `SortTarget`. */
const SORT_FIELDS = ['key', 'version', 'createRevision', 'modRevision', 'value'] as const
/** Indexed by `SortOrder`. The order NONE is ascending. */
const SORT_SIGNS = [1, 1, -1] as const

const compareValues = <T>(a: T, b: T): number => Number(a > b) - Number(a < b)

const isWithin = (value: number, min: number, max: number): boolean =>
  value >= min && (max === 0 || value <= max)

export function range(
  kv: KvModel,
  request: Message<'RangeRequest'>,
  rules: KvModelRules,
): MessageInit<'RangeResponse'> | Rejection {
  return checkRevision(kv, Math.max(request.revision, 0)) ?? readRange(kv, request, rules)
}

function readRange(
  kv: KvModel,
  request: Message<'RangeRequest'>,
  rules: KvModelRules,
): MessageInit<'RangeResponse'> {
  const { limit, minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request
  const header = { revision: kv.revision }
  const all = getRange(kv, request, request.revision > 0 ? request.revision : kv.revision)
  // `count` ignores the limit and the filters.
  const count = all.length
  if (request.countOnly) return { header, count }
  let found = all.filter(
    ({ modRevision, createRevision }) =>
      isWithin(modRevision, minModRevision, maxModRevision) &&
      isWithin(createRevision, minCreateRevision, maxCreateRevision),
  )
  // Undocumented: with a sort target but no order or filter, etcd sorts only the first `limit + 1`
  // keys.
  const isFiltered = minModRevision || maxModRevision || minCreateRevision || maxCreateRevision
  if (limit > 0 && request.sortOrder === 0 && !isFiltered) found = found.slice(0, limit + 1)
  const field = SORT_FIELDS[request.sortTarget]
  const sign = SORT_SIGNS[request.sortOrder] ?? 0
  if (field !== undefined) found.sort((a, b) => sign * compareValues(a[field], b[field]))
  const more = limit > 0 && found.length > limit
  const kvs = more ? found.slice(0, limit) : found
  if (!request.keysOnly) return { header, count, more, kvs }
  const omitted = rules.omitsLeaseFromKeysOnly && field !== 'value' ? { lease: '0' } : {}
  return { header, count, more, kvs: kvs.map((each) => ({ ...each, ...omitted, value: '' })) }
}

/** The IDs of the leases that exist. */
type Leases = Pick<ReadonlySet<string>, 'has'>

const lacksLease = ({ lease }: Message<'PutRequest'>, leases: Leases): boolean =>
  lease !== '0' && !leases.has(lease)

const lacksKey = (kv: KvModel, { key, ignoreValue, ignoreLease }: Message<'PutRequest'>): boolean =>
  (ignoreValue || ignoreLease) && getKey(kv, key) === undefined

export function put(
  kv: KvModel,
  request: Message<'PutRequest'>,
  leases: Leases,
): MessageInit<'PutResponse'> | Rejection {
  if (lacksLease(request, leases)) return { error: 'lease-not-found' }
  return lacksKey(kv, request) ? { error: 'key-not-found' } : putAt(kv, request, kv.revision + 1)
}

function putAt(
  kv: KvModel,
  request: Message<'PutRequest'>,
  revision: number,
): MessageInit<'PutResponse'> {
  const { key } = request
  const before = getKey(kv, key)
  record(kv, revision, key, {
    key,
    createRevision: before?.createRevision ?? revision,
    modRevision: revision,
    version: (before?.version ?? 0) + 1,
    value: request.ignoreValue ? (before?.value ?? '') : request.value,
    lease: request.ignoreLease ? (before?.lease ?? '0') : request.lease,
  })
  return { header: { revision }, prevKv: request.prevKv ? before : undefined }
}

/** Deletes keys in one revision. Deleting nothing does not create a revision. */
export function deleteKeys(
  kv: KvModel,
  targets: readonly KeyValue[],
  revision = kv.revision + 1,
): void {
  for (const { key } of targets) record(kv, revision, key, undefined)
}

export function deleteRange(
  kv: KvModel,
  request: Message<'DeleteRangeRequest'>,
  revision = kv.revision + 1,
): MessageInit<'DeleteRangeResponse'> {
  const targets = getRange(kv, request)
  deleteKeys(kv, targets, revision)
  const prevKvs = request.prevKv ? targets : []
  return { header: { revision: kv.revision }, deleted: targets.length, prevKvs }
}

export function compact(kv: KvModel, revision: number): MessageInit<'HeaderResponse'> | Rejection {
  if (revision <= kv.compacted) return { error: 'compacted' }
  if (revision > kv.revision) return { error: 'future-revision' }
  kv.compacted = revision
  return { header: { revision: kv.revision } }
}

/** Indexed by `CompareTarget`. */
const COMPARE_FIELDS = ['version', 'createRevision', 'modRevision', 'value', 'lease'] as const
/** The orderings that satisfy each `CompareResult`: EQUAL, GREATER, LESS, NOT_EQUAL. */
const ORDERINGS: readonly (readonly number[])[] = [[0], [1], [-1], [-1, 1]]
const MISSING_KEY = { version: 0, createRevision: 0, modRevision: 0, value: '', lease: '0' }

/**
 * Returns true if a txn comparison holds for every key in its range. A value comparison fails if no
 * key exists.
 */
function holds(kv: KvModel, comparison: Message<'Compare'>): boolean {
  const field = COMPARE_FIELDS[comparison.target]
  const found = getRange(kv, comparison)
  if (found.length === 0 && field === 'value') return false
  return (found.length === 0 ? [MISSING_KEY] : found).every((value) => {
    let ordering = 0
    if (field === 'lease') ordering = compareValues(BigInt(value.lease), BigInt(comparison.lease))
    else if (field !== undefined) ordering = compareValues(value[field], comparison[field])
    return ORDERINGS[comparison.result]?.includes(ordering) ?? true
  })
}

/** The chosen branch of a transaction. */
interface Branch {
  readonly succeeded: boolean
  readonly steps: readonly (Message<'RequestOp'> | Branch)[]
}

/**
 * Evaluates the comparisons of a transaction and its nested transactions. All of them see the state
 * before the transaction.
 */
function chooseBranch(kv: KvModel, request: Message<'TxnRequest'>): Branch {
  const succeeded = request.compare.every((comparison) => holds(kv, comparison))
  const steps = (succeeded ? request.success : request.failure).map((op) =>
    op.requestTxn === undefined ? op : chooseBranch(kv, op.requestTxn),
  )
  return { succeeded, steps }
}

const operationsOf = ({ steps }: Branch): readonly Message<'RequestOp'>[] =>
  steps.flatMap((step) => ('steps' in step ? operationsOf(step) : step))

/**
 * Executes a transaction atomically: it is rejected as a whole, or makes all its changes in one
 * revision.
 */
export function txn(
  kv: KvModel,
  request: Message<'TxnRequest'>,
  leases: Leases,
  rules: KvModelRules,
): MessageInit<'TxnResponse'> | Rejection {
  const branch = chooseBranch(kv, request)
  const operations = operationsOf(branch)
  const puts = operations.flatMap(({ requestPut }) => requestPut ?? [])
  if (new Set(puts.map(({ key }) => key)).size < puts.length) return { error: 'duplicate-key' }
  const checkedFirst = rules.checksTxnInOrder ? [] : operations.filter((op) => op.requestPut)
  for (const { requestPut, requestRange } of [...checkedFirst, ...operations]) {
    const isKeyMissing = requestPut !== undefined && lacksKey(kv, requestPut)
    if (isKeyMissing && !rules.checksLeaseBeforeKey) return { error: 'key-not-found' }
    if (requestPut && lacksLease(requestPut, leases)) return { error: 'lease-not-found' }
    if (isKeyMissing) return { error: 'key-not-found' }
    const rejection = checkRevision(kv, requestRange?.revision ?? 0)
    if (rejection !== undefined) return rejection
  }
  const response = runBranch(kv, branch, kv.revision + 1, rules)
  return { ...response, header: { revision: kv.revision } }
}

function runBranch(
  kv: KvModel,
  branch: Branch,
  revision: number,
  rules: KvModelRules,
): MessageInit<'TxnResponse'> {
  const responses = branch.steps.map((step): MessageInit<'ResponseOp'> => {
    if ('steps' in step) return { responseTxn: runBranch(kv, step, revision, rules) }
    const { requestPut, requestDeleteRange, requestRange } = step
    if (requestPut !== undefined) return { responsePut: putAt(kv, requestPut, revision) }
    if (requestDeleteRange !== undefined) {
      return { responseDeleteRange: deleteRange(kv, requestDeleteRange, revision) }
    }
    return { responseRange: requestRange && readRange(kv, requestRange, rules) }
  })
  return { header: {}, succeeded: branch.succeeded, responses }
}
