import { partitionPoint } from '../../base/sorted.ts'
import { NO_ID } from './event.ts'
import type {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from './request.ts'
import type { KvError } from './response.ts'

// Request validation that does not depend on the stored keys.

/** Source: etcd v3.4.23, v3rpc/key.go, checkPutRequest. */
export function validatePutRequest(request: PutRequest): KvError | undefined {
  const { key, value, lease, ignoreValue, ignoreLease } = request
  if (key === '') return 'key-not-provided'
  if (ignoreValue && value !== '') return 'value-provided'
  return ignoreLease && lease !== NO_ID ? 'lease-provided' : undefined
}

/** Validates a Range or DeleteRange request. */
export function validateRangeRequest({
  key,
}: Pick<DeleteRangeRequest, 'key'>): KvError | undefined {
  return key === '' ? 'key-not-provided' : undefined
}

type RangeValidator = (request: RangeRequest) => KvError | undefined

/**
 * Returns the first error of a transaction in request order. Duplicate keys are reported only if
 * there is no other error.
 *
 * @param validateRange Replaces the validation of ranges, which depends on the release.
 *
 * Source: etcd v3.4.23, v3rpc/key.go.
 */
export function validateTxnRequest(
  request: TxnRequest,
  maxOps: number,
  validateRange: RangeValidator = validateRangeRequest,
): KvError | undefined {
  const error = findError({ requestTxn: request }, maxOps, validateRange)
  if (error !== undefined) return error
  const isUnique = [request.success, request.failure].every(
    (ops) => collectWrites(ops) !== undefined,
  )
  return isUnique ? undefined : 'duplicate-key'
}

const sizeOf = ({ compare, success, failure }: TxnRequest): number =>
  Math.max(compare.length, success.length, failure.length)

/**
 * Returns the first error in an operation, including its nested transactions.
 *
 * @param maxOps `--max-txn-ops` minus the sizes of the enclosing transactions, which also limits
 *   the nesting depth.
 */
function findError(
  op: RequestOp,
  maxOps: number,
  validateRange: RangeValidator,
): KvError | undefined {
  if (op.requestPut !== undefined) return validatePutRequest(op.requestPut)
  if (op.requestRange !== undefined) return validateRange(op.requestRange)
  if (op.requestDeleteRange !== undefined) return validateRangeRequest(op.requestDeleteRange)
  const txn = op.requestTxn
  if (txn === undefined) return 'key-not-found'
  if (sizeOf(txn) > maxOps) return 'too-many-operations'
  if (txn.compare.some(({ key }) => key === '')) return 'key-not-provided'
  for (const inner of [...txn.success, ...txn.failure]) {
    const error = findError(inner, maxOps - sizeOf(txn), validateRange)
    if (error !== undefined) return error
  }
  return undefined
}

/** The keys from `from` up to, but excluding, `to`. */
interface Interval {
  readonly from: string
  readonly to: string
}

/** The keys that a list of txn operations may put or delete, in either branch and at any depth. */
interface Writes {
  readonly puts: ReadonlySet<string>
  /** The deleted ranges, sorted and disjoint. */
  readonly deletes: readonly Interval[]
}

/**
 * Collects the puts and deletes of a list of operations. Returns undefined if one execution could
 * put a key twice, or both put and delete it. Like etcd, this check misses the conflict between a
 * put in one nested transaction and a delete in a later one.
 *
 * Source: etcd v3.4.23, v3rpc/key.go, checkIntervals.
 */
function collectWrites(ops: readonly RequestOp[]): Writes | undefined {
  const puts = new Set<string>()
  let deletes = mergeIntervals(
    ops.flatMap(({ requestDeleteRange: del }) => (del ? [toInterval(del)] : [])),
  )
  const addPuts = (keys: readonly string[]): boolean =>
    keys.every((key) => !puts.has(key) && !contains(deletes, key) && puts.add(key))
  for (const { requestTxn } of ops) {
    if (requestTxn === undefined) continue
    const success = collectWrites(requestTxn.success)
    const failure = collectWrites(requestTxn.failure)
    if (success === undefined || failure === undefined) return undefined
    // Only one branch executes, so both may put the same key.
    if (!addPuts([...new Set([...success.puts, ...failure.puts])])) return undefined
    if (success.deletes.length + failure.deletes.length > 0)
      deletes = mergeIntervals(deletes.concat(success.deletes, failure.deletes))
  }
  return addPuts(ops.flatMap(({ requestPut }) => requestPut?.key ?? []))
    ? { puts, deletes }
    : undefined
}

/** As in etcd, the range end `\0` is compared literally here, so an open range contains no key. */
const toInterval = ({ key, rangeEnd }: DeleteRangeRequest): Interval => ({
  from: key,
  to: rangeEnd === '' ? `${key}\0` : rangeEnd,
})

function mergeIntervals(intervals: Interval[]): readonly Interval[] {
  const merged: Interval[] = []
  for (const next of intervals.sort((a, b) => (a.from < b.from ? -1 : 1))) {
    const last = merged.at(-1)
    if (last === undefined || next.from > last.to) {
      if (next.from < next.to) merged.push(next)
    } else if (next.to > last.to) merged[merged.length - 1] = { from: last.from, to: next.to }
  }
  return merged
}

function contains(intervals: readonly Interval[], key: string): boolean {
  const next = intervals[partitionPoint(intervals, ({ to }) => to <= key)]
  return next !== undefined && next.from <= key
}
