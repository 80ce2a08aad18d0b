import type { Int64Text, KeyValue } from './event.ts'
import { NONE } from './event.ts'
import type { Mvcc } from './mvcc.ts'
import { compareInt64, compareTexts, keyAt, keysAt, readRange } from './range.ts'
import {
  COMPARE_RESULT,
  COMPARE_TARGET,
  type Compare,
  type DeleteRangeRequest,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
} from './request.ts'
import {
  type DeleteRangeResponse,
  isRefused,
  type PutResponse,
  type Refused,
  type ResponseOp,
  type TxnResponse,
} from './response.ts'
import { deleteKeys, presentOf, putKey, type Writing } from './write.ts'

/** Whether a lease exists. */
export type LeaseCheck = (lease: Int64Text) => boolean

/**
 * Carries out a put, the lease checked before the key.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Put.
 */
export function applyPut(
  writing: Writing,
  request: PutRequest,
  hasLease: LeaseCheck,
): PutResponse | Refused {
  if (request.lease !== NONE && !hasLease(request.lease)) return { refused: 'lease-not-found' }
  return putWithin(writing, request)
}

function putWithin(writing: Writing, request: PutRequest): PutResponse | Refused {
  const { key, ignoreValue, ignoreLease, prevKv } = request
  const { store, base } = writing
  const isBeforeAsked = ignoreValue || ignoreLease || prevKv
  const before = isBeforeAsked ? keyAt(store, key, presentOf(writing)) : undefined
  if ((ignoreValue || ignoreLease) && before === undefined) return { refused: 'key-not-found' }
  putKey(writing, {
    key,
    value: ignoreValue && before !== undefined ? before.value : request.value,
    lease: ignoreLease && before !== undefined ? before.lease : request.lease,
  })
  return { header: { revision: base + 1 }, prevKv: prevKv ? before : undefined }
}

/** Carries out a deletion. Source: etcd v3.4.23, etcdserver/apply.go, DeleteRange. */
export function applyDeleteRange(
  writing: Writing,
  request: DeleteRangeRequest,
): DeleteRangeResponse {
  const deleted = deleteKeys(writing, request)
  const header = { revision: presentOf(writing) }
  return { header, deleted: deleted.length, prevKvs: request.prevKv ? deleted : [] }
}

/** A transaction whose checks have missed something: real members end there, each time they apply it. */
export interface Broken {
  readonly kind: 'broken'
  readonly why: 'key-not-found'
}

/**
 * Carries out a transaction. The way through all its branches is fixed first, then checked, then gone.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Txn.
 */
export function applyTransaction(
  writing: Writing,
  request: TxnRequest,
  hasLease: LeaseCheck,
): TxnResponse | Refused | Broken {
  const way = choose(writing.store, request)
  const refusal =
    findPutRefusal(writing.store, way, hasLease) ?? findRangeRefusal(writing.store, way)
  if (refusal !== undefined) return refusal
  const responses = follow(writing, way)
  if ('kind' in responses) return responses
  return { header: { revision: presentOf(writing) }, succeeded: way.succeeded, responses }
}

/** The operations that are carried out; of nested transactions their own way. */
interface Way {
  readonly succeeded: boolean
  readonly steps: readonly { readonly does: RequestOp; readonly nested: Way | undefined }[]
}

/** Whether all comparisons of a transaction hold now. */
export const comparesWell = (store: Mvcc, { compare }: TxnRequest): boolean =>
  compare.every((wanted) => holds(store, wanted))

/** All comparisons see the state before the transaction. Source: compareToPath. */
function choose(store: Mvcc, request: TxnRequest): Way {
  const { success, failure } = request
  const succeeded = comparesWell(store, request)
  const steps = (succeeded ? success : failure).map((does) => ({
    does,
    nested: does.requestTxn === undefined ? undefined : choose(store, does.requestTxn),
  }))
  return { succeeded, steps }
}

/**
 * Whether a comparison holds for all keys of its range; a missing key counts as zeros, and has no value
 * that could be compared.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applyCompare and compareKV.
 */
function holds(store: Mvcc, wanted: Compare): boolean {
  const found = keysAt(store, wanted, store.revision)
  if (found.length > 0) return found.every((one) => fits(wanted, one))
  return wanted.target !== COMPARE_TARGET.VALUE && fits(wanted, undefined)
}

function fits(wanted: Compare, found: KeyValue | undefined): boolean {
  const order = orderOf(wanted, found)
  switch (wanted.result) {
    case COMPARE_RESULT.EQUAL:
      return order === 0
    case COMPARE_RESULT.NOT_EQUAL:
      return order !== 0
    case COMPARE_RESULT.GREATER:
      return order > 0
    case COMPARE_RESULT.LESS:
      return order < 0
    default:
      return true
  }
}

function orderOf(wanted: Compare, found: KeyValue | undefined): number {
  switch (wanted.target) {
    case COMPARE_TARGET.VERSION:
      return (found?.version ?? 0) - wanted.version
    case COMPARE_TARGET.CREATE:
      return (found?.createRevision ?? 0) - wanted.createRevision
    case COMPARE_TARGET.MOD:
      return (found?.modRevision ?? 0) - wanted.modRevision
    case COMPARE_TARGET.VALUE:
      return compareTexts(found?.value ?? '', wanted.value)
    case COMPARE_TARGET.LEASE:
      return compareInt64(found?.lease ?? NONE, wanted.lease)
    default:
      return 0
  }
}

/** Source: etcd v3.4.23, etcdserver/apply.go, checkRequestPut. */
function findPutRefusal(store: Mvcc, way: Way, hasLease: LeaseCheck): Refused | undefined {
  for (const { does, nested } of way.steps) {
    const within = nested === undefined ? undefined : findPutRefusal(store, nested, hasLease)
    if (within !== undefined) return within
    const put = does.requestPut
    if (put === undefined) continue
    const isKept = put.ignoreValue || put.ignoreLease
    if (isKept && keyAt(store, put.key, store.revision) === undefined) {
      return { refused: 'key-not-found' }
    }
    if (put.lease !== NONE && !hasLease(put.lease)) return { refused: 'lease-not-found' }
  }
  return undefined
}

/** Source: etcd v3.4.23, etcdserver/apply.go, checkRequestRange. */
function findRangeRefusal(store: Mvcc, way: Way): Refused | undefined {
  for (const { does, nested } of way.steps) {
    const within = nested === undefined ? undefined : findRangeRefusal(store, nested)
    if (within !== undefined) return within
    const revision = does.requestRange?.revision ?? 0
    if (revision === 0) continue
    if (revision > store.revision) return { refused: 'future-revision' }
    if (revision < store.compacted) return { refused: 'compacted' }
  }
  return undefined
}

/** Source: etcd v3.4.23, etcdserver/apply.go, applyTxn. */
function follow(writing: Writing, way: Way): readonly ResponseOp[] | Broken {
  const responses: ResponseOp[] = []
  for (const { does, nested } of way.steps) {
    if (nested !== undefined) {
      const within = follow(writing, nested)
      if ('kind' in within) return within
      const { succeeded } = nested
      responses.push({ responseTxn: { header: {}, succeeded, responses: within } })
    } else if (does.requestPut !== undefined) {
      const responsePut = putWithin(writing, does.requestPut)
      if (isRefused(responsePut)) return { kind: 'broken', why: 'key-not-found' }
      responses.push({ responsePut })
    } else if (does.requestDeleteRange !== undefined) {
      responses.push({ responseDeleteRange: applyDeleteRange(writing, does.requestDeleteRange) })
    } else if (does.requestRange !== undefined) {
      const { store } = writing
      const responseRange = readRange(store, does.requestRange, presentOf(writing))
      if (!isRefused(responseRange)) responses.push({ responseRange })
    }
  }
  return responses
}
