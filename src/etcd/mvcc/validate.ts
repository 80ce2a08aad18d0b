import { NO_ID } from './event.ts'
import type { DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from './request.ts'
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

/**
 * Returns the first error of a transaction in request order. Duplicate keys are reported only if
 * there is no other error.
 *
 * Source: etcd v3.4.23, v3rpc/key.go.
 */
export function validateTxnRequest(request: TxnRequest, maxOps: number): KvError | undefined {
  const operations: Operation[] = []
  for (const operation of flatten({ op: { requestTxn: request }, route: [], maxOps })) {
    const error = operationError(operation)
    if (error !== undefined) return error
    operations.push(operation)
  }
  return hasDuplicateKey(operations) ? 'duplicate-key' : undefined
}

/** An operation at any depth, in either branch. */
interface Operation {
  readonly op: RequestOp
  /** Two numbers per enclosing transaction: the branch (0 success, 1 failure), and the index in it. */
  readonly route: readonly number[]
  /** `--max-txn-ops`, less the sizes of the enclosing transactions. */
  readonly maxOps: number
}

const sizeOf = ({ compare, success, failure }: TxnRequest): number =>
  Math.max(compare.length, success.length, failure.length)

/** Yields an operation and all that it contains. Lazy, so that `maxOps` also bounds the depth. */
function* flatten(operation: Operation): Generator<Operation> {
  yield operation
  const txn = operation.op.requestTxn
  if (txn === undefined) return
  const maxOps = operation.maxOps - sizeOf(txn)
  for (const [branch, ops] of [txn.success, txn.failure].entries()) {
    for (const [index, op] of ops.entries()) {
      yield* flatten({ op, route: [...operation.route, branch, index], maxOps })
    }
  }
}

function operationError({ op, maxOps }: Operation): KvError | undefined {
  if (op.requestPut !== undefined) return validatePutRequest(op.requestPut)
  const keyed = op.requestRange ?? op.requestDeleteRange
  if (keyed !== undefined) return validateRangeRequest(keyed)
  if (op.requestTxn === undefined) return 'key-not-found'
  if (sizeOf(op.requestTxn) > maxOps) return 'too-many-operations'
  return op.requestTxn.compare.some(({ key }) => key === '') ? 'key-not-provided' : undefined
}

/** Returns true if one execution could put a key twice, or both put and delete it. */
function hasDuplicateKey(operations: readonly Operation[]): boolean {
  const deletes = operations.filter(({ op }) => op.requestDeleteRange !== undefined)
  // If any two puts of a key can both execute, so can two consecutive ones.
  const previousPuts = new Map<string, Operation>()
  for (const put of operations) {
    const key = put.op.requestPut?.key
    if (key === undefined) continue
    const previous = previousPuts.get(key)
    if (previous !== undefined && canBothExecute(previous, put)) return true
    previousPuts.set(key, put)
    const conflicts = (del: Operation): boolean =>
      deletesKey(del, key) && canBothExecute(put, del) && !isMissedByEtcd(put, del)
    if (deletes.some(conflicts)) return true
  }
  return false
}

const findFork = (a: Operation, b: Operation): number =>
  a.route.findIndex((choice, position) => choice !== b.route[position])

/** Routes that fork at an even position lie in opposite branches of one transaction. */
const canBothExecute = (a: Operation, b: Operation): boolean => findFork(a, b) % 2 === 1

/** etcd misses the conflict of a put in one nested transaction with a delete in a later one. */
function isMissedByEtcd(put: Operation, del: Operation): boolean {
  const fork = findFork(put, del)
  const areBothNested = Math.min(put.route.length, del.route.length) > fork + 1
  return areBothNested && (put.route[fork] ?? 0) < (del.route[fork] ?? 0)
}

/** As in etcd, the range end `\0` is compared literally here, so an open range matches no key. */
function deletesKey({ op: { requestDeleteRange: range } }: Operation, key: string): boolean {
  if (range === undefined) return false
  return range.rangeEnd === '' ? range.key === key : range.key <= key && key < range.rangeEnd
}
