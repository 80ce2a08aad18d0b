// Before etcd 3.7, only the member that answers a transaction executes its top-level reads. If such
// a read is invalid or forbidden, that member rejects the transaction while all others apply its
// writes, and the members differ from then on (etcd issue 18667).
//
// Source: etcd v3.6.14, etcdserver/server.go, applyEntryNormal and removeNeedlessRangeReqs.

import type { System } from '../../../../sim/host/system.ts'
import type { Message } from '../../../api/schema.ts'
import { checkTransaction } from '../../../mvcc/transaction.ts'
import { emitEvent } from '../../../shared/emit.ts'
import { profileOf } from '../../profile.ts'
import type { Replica } from '../state-machine.ts'
import type { InternalRaftRequest } from './internal-raft-request.ts'
import { leaseCheck } from './kv.ts'
import { checkTxnPermission } from './permission.ts'

const withoutReads = (operations: readonly Message<'RequestOp'>[]) =>
  operations.filter(({ requestRange }) => requestRange === undefined)

/**
 * Returns the request as this member applies it. The reads of a transaction are removed only if it
 * fails with them and succeeds without them, and this member does not respond to it.
 * @param isAwaited Whether a call on this member waits for the result.
 */
export function skipNeedlessReads(
  replica: Replica,
  logged: InternalRaftRequest,
  isAwaited: boolean,
  system: System,
): InternalRaftRequest {
  const { operation, authInfo } = logged
  if (operation.kind !== 'txn' || isAwaited) return logged
  const { backend, applied, config, id } = replica
  const profile = profileOf(replica.config)
  if (profile.appliesTxnReadsEverywhere) return logged
  const isRejected = (txn: Message<'TxnRequest'>): boolean =>
    (backend.checks.isChecked &&
      checkTxnPermission(backend, authInfo, txn, profile) !== undefined) ||
    checkTransaction(backend.keys, txn, leaseCheck(backend), profile) !== undefined
  const { compare, success, failure } = operation.request
  const request = { compare, success: withoutReads(success), failure: withoutReads(failure) }
  if (!isRejected(operation.request) || isRejected(request)) return logged
  const { index } = applied
  emitEvent(system, { kind: 'kv.reads-skipped', name: config.name, memberId: id, index })
  return { ...logged, operation: { kind: 'txn', request } }
}
