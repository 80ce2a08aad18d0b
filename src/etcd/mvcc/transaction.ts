import { compareStrings } from '../../base/sorted.ts'
import type { Int64Text, KeyValue } from './event.ts'
import { NO_ID } from './event.ts'
import type { Mvcc } from './mvcc.ts'
import { compareInt64, keyAt, keysAt, readRange } from './range.ts'
import {
  COMPARE_RESULT,
  COMPARE_TARGET,
  type Compare,
  type DeleteRangeRequest,
  type KvRules,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
} from './request.ts'
import {
  type DeleteRangeResponse,
  isRejected,
  type PutResponse,
  type Rejected,
  type ResponseOp,
  type TxnResponse,
} from './response.ts'
import { deleteKeys, putKey, txnRevision, type WriteTxn } from './write.ts'

/** Returns true if the lease exists. */
export type LeaseCheck = (lease: Int64Text) => boolean

/**
 * Applies a Put. The lease is validated before the key.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Put.
 */
export function applyPut(
  txn: WriteTxn,
  request: PutRequest,
  hasLease: LeaseCheck,
): PutResponse | Rejected {
  if (request.lease !== NO_ID && !hasLease(request.lease)) return { error: 'lease-not-found' }
  return executePut(txn, request)
}

function executePut(txn: WriteTxn, request: PutRequest): PutResponse | Rejected {
  const { key, ignoreValue, ignoreLease, prevKv } = request
  const { store, base } = txn
  const needsPrevious = ignoreValue || ignoreLease || prevKv
  const previous = needsPrevious ? keyAt(store, key, txnRevision(txn)) : undefined
  if ((ignoreValue || ignoreLease) && previous === undefined) return { error: 'key-not-found' }
  putKey(txn, {
    key,
    value: ignoreValue && previous !== undefined ? previous.value : request.value,
    lease: ignoreLease && previous !== undefined ? previous.lease : request.lease,
  })
  return { header: { revision: base + 1 }, prevKv: prevKv ? previous : undefined }
}

/** Applies a DeleteRange. Source: etcd v3.4.23, etcdserver/apply.go, DeleteRange. */
export function applyDeleteRange(txn: WriteTxn, request: DeleteRangeRequest): DeleteRangeResponse {
  const deleted = deleteKeys(txn, request)
  const header = { revision: txnRevision(txn) }
  return { header, deleted: deleted.length, prevKvs: request.prevKv ? deleted : [] }
}

/**
 * A transaction that passed validation but failed during execution. Real etcd panics every time it
 * applies such an entry.
 */
export interface TxnPanic {
  readonly kind: 'panic'
  readonly reason: 'key-not-found'
}

/**
 * Applies a transaction: flattens the chosen branches into a list of steps, validates all steps, then
 * executes them.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Txn.
 */
export function applyTransaction(
  txn: WriteTxn,
  request: TxnRequest,
  hasLease: LeaseCheck,
  rules: KvRules,
): TxnResponse | Rejected | TxnPanic {
  const { store } = txn
  const steps: Step[] = []
  const { succeeded, responses } = plan(store, request, steps)
  const error = checkSteps(store, steps, hasLease, rules)
  if (error !== undefined) return error
  for (const step of steps) {
    const response = execute(txn, step, rules)
    if (response === 'key-not-found') return { kind: 'panic', reason: response }
    if (response !== undefined) step.into.push(response)
  }
  return { header: { revision: txnRevision(txn) }, succeeded, responses }
}

/** Returns the error with which `applyTransaction` would reject a transaction now, if any. */
export function checkTransaction(
  store: Mvcc,
  request: TxnRequest,
  hasLease: LeaseCheck,
  rules: KvRules,
): Rejected | undefined {
  const steps: Step[] = []
  plan(store, request, steps)
  return checkSteps(store, steps, hasLease, rules)
}

function checkSteps(
  store: Mvcc,
  steps: readonly Step[],
  hasLease: LeaseCheck,
  rules: KvRules,
): Rejected | undefined {
  const errors = steps.map(({ op }) =>
    op.requestPut === undefined
      ? revisionError(store, op.requestRange?.revision ?? 0)
      : putError(store, op.requestPut, hasLease, rules),
  )
  const earlyErrors = rules.checksTxnInOrder
    ? []
    : errors.filter((_, at) => steps[at]?.op.requestPut)
  return [...earlyErrors, ...errors].find((found) => found !== undefined)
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

/** Returns true if all comparisons of a transaction hold at the current revision. */
export const evaluateCompares = (store: Mvcc, { compare }: TxnRequest): boolean =>
  compare.every((condition) => evaluateCompare(store, condition))

/**
 * Appends the operations of the chosen branches to `steps`, in execution order. Nothing is written
 * yet, so nested comparisons also see the state before the outermost transaction.
 */
function plan(store: Mvcc, request: TxnRequest, steps: Step[]): PendingResponse {
  const succeeded = evaluateCompares(store, request)
  const responses: ResponseOp[] = []
  for (const op of succeeded ? request.success : request.failure) {
    const step: Step = { op, into: responses }
    steps.push(step)
    if (op.requestTxn !== undefined) step.nested = plan(store, op.requestTxn, steps)
  }
  return { succeeded, responses }
}

/**
 * Returns true if a comparison holds for every key in its range. A missing key has zero for all
 * numeric targets and fails any value comparison.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applyCompare and compareKV.
 */
function evaluateCompare(store: Mvcc, condition: Compare): boolean {
  const found = keysAt(store, condition, store.revision)
  if (found.length > 0) return found.every((kv) => compareKv(condition, kv))
  return condition.target !== COMPARE_TARGET.VALUE && compareKv(condition, undefined)
}

function compareKv(condition: Compare, found: KeyValue | undefined): boolean {
  const order = compareTarget(condition, found)
  switch (condition.result) {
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

function compareTarget(condition: Compare, found: KeyValue | undefined): number {
  switch (condition.target) {
    case COMPARE_TARGET.VERSION:
      return (found?.version ?? 0) - condition.version
    case COMPARE_TARGET.CREATE:
      return (found?.createRevision ?? 0) - condition.createRevision
    case COMPARE_TARGET.MOD:
      return (found?.modRevision ?? 0) - condition.modRevision
    case COMPARE_TARGET.VALUE:
      return compareStrings(found?.value ?? '', condition.value)
    case COMPARE_TARGET.LEASE:
      return compareInt64(found?.lease ?? NO_ID, condition.lease)
    default:
      return 0
  }
}

function putError(
  store: Mvcc,
  put: PutRequest,
  hasLease: LeaseCheck,
  rules: KvRules,
): Rejected | undefined {
  const lacksLease = put.lease !== NO_ID && !hasLease(put.lease)
  if (lacksLease && rules.checksLeaseBeforeKey) return { error: 'lease-not-found' }
  const needsKey = put.ignoreValue || put.ignoreLease
  if (needsKey && keyAt(store, put.key, store.revision) === undefined) {
    return { error: 'key-not-found' }
  }
  return lacksLease ? { error: 'lease-not-found' } : undefined
}

function revisionError(store: Mvcc, revision: number): Rejected | undefined {
  if (revision > store.revision) return { error: 'future-revision' }
  return revision !== 0 && revision < store.compacted ? { error: 'compacted' } : undefined
}

/** Returns undefined for an operation that has no response. */
function execute(
  txn: WriteTxn,
  { op, nested }: Step,
  rules: KvRules,
): ResponseOp | TxnPanic['reason'] | undefined {
  if (nested !== undefined) return { responseTxn: { header: {}, ...nested } }
  if (op.requestPut !== undefined) {
    const responsePut = executePut(txn, op.requestPut)
    return isRejected(responsePut) ? 'key-not-found' : { responsePut }
  }
  if (op.requestDeleteRange !== undefined) {
    return { responseDeleteRange: applyDeleteRange(txn, op.requestDeleteRange) }
  }
  if (op.requestRange === undefined) return undefined
  const responseRange = readRange(txn.store, op.requestRange, rules, txnRevision(txn))
  return isRejected(responseRange) ? undefined : { responseRange }
}
