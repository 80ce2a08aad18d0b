import type { Config } from '../../options/config.ts'
import type { ServerProfile } from '../../profile.ts'
import type { Backend } from './backend.ts'
import type { V3Operation } from './internal-raft-request.ts'

/** Source: etcd v3.4.23, etcdserver/quota.go, kvOverhead and leaseOverhead. */
const KEY_OVERHEAD = 256
const LEASE_COST = 64

type Txn = Extract<V3Operation, { kind: 'txn' }>['request']

/**
 * Estimates the bytes that an operation adds. A txn costs as much as its more expensive branch.
 * Source: etcd v3.4.23, etcdserver/quota.go, Cost.
 */
export function quotaCost(operation: V3Operation, profile: ServerProfile): number {
  switch (operation.kind) {
    case 'put': {
      const { key, value } = operation.request
      return KEY_OVERHEAD + key.length + value.length
    }
    case 'txn':
      return costOfTxn(operation.request, profile)
    case 'lease-grant':
      return LEASE_COST
    default:
      return 0
  }
}

const costOfTxn = ({ success, failure }: Txn, profile: ServerProfile): number =>
  Math.max(costOfPuts(success, profile), costOfPuts(failure, profile))

function costOfPuts(operations: Txn['success'], profile: ServerProfile): number {
  let cost = 0
  for (const { requestPut, requestTxn } of operations) {
    if (requestPut !== undefined) {
      cost += KEY_OVERHEAD + requestPut.key.length + requestPut.value.length
    } else if (requestTxn !== undefined && profile.countsNestedPuts)
      cost += costOfTxn(requestTxn, profile)
  }
  return cost
}

/** Whether an operation fits in the backend quota. Operations with zero cost always do. */
export function isWithinQuota({ size }: Backend, { v3 }: Config, cost: number): boolean {
  return cost === 0 || size.file + cost < v3.quotaBytes
}
