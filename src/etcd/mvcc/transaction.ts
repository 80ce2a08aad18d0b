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
 * Applies a transaction: flattens the chosen branches into a list of steps, validates all steps, then
 * executes them.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Txn.
 */
export function applyTransaction(
  writing: Writing,
  request: TxnRequest,
  hasLease: LeaseCheck,
): TxnResponse | Refused | Broken {
  const { store } = writing
  const steps: Step[] = []
  const { succeeded, responses } = plan(store, request, steps)
  // Any error of a put takes precedence over any error of a range, wherever they are.
  const errors = [
    ...steps.map(({ op }) => op.requestPut && putError(store, op.requestPut, hasLease)),
    ...steps.map(({ op }) => revisionError(store, op.requestRange?.revision ?? 0)),
  ]
  const error = errors.find((found) => found !== undefined)
  if (error !== undefined) return error
  for (const step of steps) {
    const response = execute(writing, step)
    if (response === 'key-not-found') return { kind: 'broken', why: response }
    if (response !== undefined) step.into.push(response)
  }
  return { header: { revision: presentOf(writing) }, succeeded, responses }
}

/** The response of a transaction. Its `responses` fill up as its steps execute. */
interface PendingResponse {
  readonly succeeded: boolean
  readonly responses: ResponseOp[]
}

/** One operation of the chosen branches, at any depth. */
interface Step {
  readonly op: RequestOp
  /** The responses of the transaction that contains the operation. */
  readonly into: ResponseOp[]
  /** Set if the operation is a transaction; the steps that follow fill it. */
  nested?: PendingResponse
}

/** Whether all comparisons of a transaction hold now. */
export const comparesWell = (store: Mvcc, { compare }: TxnRequest): boolean =>
  compare.every((wanted) => holds(store, wanted))

/**
 * Appends the operations of the chosen branches to `steps`, in execution order. Nothing is written
 * yet, so nested comparisons also see the state before the outermost transaction.
 */
function plan(store: Mvcc, request: TxnRequest, steps: Step[]): PendingResponse {
  const succeeded = comparesWell(store, request)
  const responses: ResponseOp[] = []
  for (const op of succeeded ? request.success : request.failure) {
    const step: Step = { op, into: responses }
    steps.push(step)
    if (op.requestTxn !== undefined) step.nested = plan(store, op.requestTxn, steps)
  }
  return { succeeded, responses }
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

function putError(store: Mvcc, put: PutRequest, hasLease: LeaseCheck): Refused | undefined {
  const needsKey = put.ignoreValue || put.ignoreLease
  if (needsKey && keyAt(store, put.key, store.revision) === undefined) {
    return { refused: 'key-not-found' }
  }
  return put.lease === NONE || hasLease(put.lease) ? undefined : { refused: 'lease-not-found' }
}

function revisionError(store: Mvcc, revision: number): Refused | undefined {
  if (revision > store.revision) return { refused: 'future-revision' }
  return revision !== 0 && revision < store.compacted ? { refused: 'compacted' } : undefined
}

/** Returns undefined for an operation that has no response. */
function execute(writing: Writing, { op, nested }: Step): ResponseOp | Broken['why'] | undefined {
  if (nested !== undefined) return { responseTxn: { header: {}, ...nested } }
  if (op.requestPut !== undefined) {
    const responsePut = putWithin(writing, op.requestPut)
    return isRefused(responsePut) ? 'key-not-found' : { responsePut }
  }
  if (op.requestDeleteRange !== undefined) {
    return { responseDeleteRange: applyDeleteRange(writing, op.requestDeleteRange) }
  }
  if (op.requestRange === undefined) return undefined
  const responseRange = readRange(writing.store, op.requestRange, presentOf(writing))
  return isRefused(responseRange) ? undefined : { responseRange }
}
