import type { Config } from '../../options/config.ts'
import type { Backend } from './backend.ts'
import type { Operation } from './internal-raft-request.ts'

/** Source: etcd v3.4.23, etcdserver/quota.go, kvOverhead and leaseOverhead. */
const KEY_OVERHEAD = 256
const LEASE_COST = 64

type Txn = Extract<Operation, { kind: 'txn' }>['request']

/**
 * Bytes that an operation is reckoned to need; of a transaction the dearer branch, nested ones not counted.
 *
 * Source: etcd v3.4.23, etcdserver/quota.go, Cost.
 */
export function costOf(operation: Operation): number {
  switch (operation.kind) {
    case 'put': {
      const { key, value } = operation.request
      return KEY_OVERHEAD + key.length + value.length
    }
    case 'txn': {
      const { success, failure } = operation.request
      return Math.max(costOfPuts(success), costOfPuts(failure))
    }
    case 'lease-grant':
      return LEASE_COST
    default:
      return 0
  }
}

function costOfPuts(operations: Txn['success']): number {
  let cost = 0
  for (const { requestPut } of operations) {
    if (requestPut !== undefined) {
      cost += KEY_OVERHEAD + requestPut.key.length + requestPut.value.length
    }
  }
  return cost
}

/** Whether the database has room for an operation. Only what adds something is asked. */
export function hasRoom({ size }: Backend, { v3 }: Config, operation: Operation): boolean {
  const cost = costOf(operation)
  return cost === 0 || size.file + cost < v3.quotaBytes
}
