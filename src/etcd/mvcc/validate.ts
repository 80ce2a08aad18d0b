import { NONE } from './event.ts'
import type { DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from './request.ts'
import type { KeyRefusal } from './response.ts'

// Request validation that does not depend on the stored keys.

/** Why a put is malformed; undefined when it is not. Source: etcd v3.4.23, v3rpc/key.go, checkPutRequest. */
export function malformedPut(request: PutRequest): KeyRefusal | undefined {
  const { key, value, lease, ignoreValue, ignoreLease } = request
  if (key === '') return 'key-not-provided'
  if (ignoreValue && value !== '') return 'value-provided'
  return ignoreLease && lease !== NONE ? 'lease-provided' : undefined
}

/** The same of a read or a deletion. */
export function malformedRange({ key }: Pick<DeleteRangeRequest, 'key'>): KeyRefusal | undefined {
  return key === '' ? 'key-not-provided' : undefined
}

/**
 * The same of a transaction: numbers of operations and keys first, then keys that it would change twice.
 *
 * Source: etcd v3.4.23, v3rpc/key.go, checkTxnRequest and checkIntervals.
 */
export function malformedTransaction(
  request: TxnRequest,
  mostOperations: number,
): KeyRefusal | undefined {
  const refusal = malformedOperations(request, mostOperations)
  if (refusal !== undefined) return refusal
  const isDoubled = touchedBy(request.success) === null || touchedBy(request.failure) === null
  return isDoubled ? 'duplicate-key' : undefined
}

/** Nested transactions have what the longest list of their parent leaves. */
function malformedOperations(request: TxnRequest, most: number): KeyRefusal | undefined {
  const { compare, success, failure } = request
  const count = Math.max(compare.length, success.length, failure.length)
  if (count > most) return 'too-many-operations'
  if (compare.some(({ key }) => key === '')) return 'key-not-provided'
  for (const does of [...success, ...failure]) {
    const refusal = malformedOperation(does, most - count)
    if (refusal !== undefined) return refusal
  }
  return undefined
}

function malformedOperation(does: RequestOp, most: number): KeyRefusal | undefined {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = does
  if (requestRange !== undefined) return malformedRange(requestRange)
  if (requestPut !== undefined) return malformedPut(requestPut)
  if (requestDeleteRange !== undefined) return malformedRange(requestDeleteRange)
  return requestTxn === undefined ? 'key-not-found' : malformedOperations(requestTxn, most)
}

/** What a list of operations puts and deletes. */
interface Touched {
  readonly puts: Set<string>
  readonly deletes: DeleteRangeRequest[]
}

/**
 * What operations touch, nested ones included; null when a key would be put twice, or put and deleted.
 *
 * Departure from what one would expect, as upstream has it: an end of one zero byte is compared as it is, so that
 * an open range meets nothing; and of two nested transactions only the later one is held against the earlier.
 */
function touchedBy(operations: readonly RequestOp[]): Touched | null {
  const puts = new Set<string>()
  const deletes: DeleteRangeRequest[] = []
  for (const { requestDeleteRange } of operations) {
    if (requestDeleteRange !== undefined) deletes.push(requestDeleteRange)
  }
  for (const { requestTxn } of operations) {
    if (requestTxn === undefined) continue
    const then = touchedBy(requestTxn.success)
    const otherwise = touchedBy(requestTxn.failure)
    if (then === null || otherwise === null) return null
    // Only one of the two branches is carried out: they may put the same key.
    const both = new Set([...then.puts, ...otherwise.puts])
    for (const key of both) if (puts.has(key) || isDeleted(deletes, key)) return null
    for (const key of both) puts.add(key)
    deletes.push(...then.deletes, ...otherwise.deletes)
  }
  for (const { requestPut } of operations) {
    if (requestPut === undefined) continue
    const { key } = requestPut
    if (puts.has(key) || isDeleted(deletes, key)) return null
    puts.add(key)
  }
  return { puts, deletes }
}

function isDeleted(deletes: readonly DeleteRangeRequest[], put: string): boolean {
  return deletes.some(({ key, rangeEnd }) =>
    rangeEnd === '' ? key === put : key <= put && put < rangeEnd,
  )
}
