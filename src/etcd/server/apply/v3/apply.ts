// Applies v3 requests from the Raft log to a member's `Backend` (backend.ts).
//
// internal-raft-request.ts defines the operations and their encoding. `applyOperation` checks
// alarms, permissions (permission.ts) and the quota (quota.ts), then calls the operation's
// `Applier` in kv.ts, leases.ts, auth.ts or alarms.ts. request-stringer.ts formats requests for the
// log. snapshot-db.ts and bolt-file.ts export the backend as a bbolt file that real etcd can
// restore.
//
// Upstream: etcd v3.4.23, etcdserver/apply.go and apply_auth.go.

import type { System } from '../../../../sim/host/system.ts'
import type { RpcErrorName } from '../../../api/errors.ts'
import type { RpcResult } from '../../../api/typed-message.ts'
import type { AuthInfo } from '../../../auth/permission.ts'
import { profileOf } from '../../profile.ts'
import type { ApplyResult, Replica } from '../state-machine.ts'
import { applyAlarm } from './alarms.ts'
import type { Applier } from './applier.ts'
import { AUTH_APPLIERS } from './auth.ts'
import type { AlarmGuard } from './backend.ts'
import type { InternalRaftRequest, V3Operation, V3OperationKind } from './internal-raft-request.ts'
import { compactionApplier, deleteRangeApplier, putApplier, txnApplier } from './kv.ts'
import { leaseCheckpointApplier, leaseGrantApplier, leaseRevokeApplier } from './leases.ts'
import { checkOperationPermission } from './permission.ts'
import { isWithinQuota, quotaCost } from './quota.ts'
import { logFailedApply } from './request-stringer.ts'

const APPLIERS: { readonly [K in V3OperationKind]: Applier<K> } = {
  put: putApplier,
  'delete-range': deleteRangeApplier,
  txn: txnApplier,
  compaction: compactionApplier,
  'lease-grant': leaseGrantApplier,
  'lease-revoke': leaseRevokeApplier,
  'lease-checkpoint': leaseCheckpointApplier,
  alarm: applyAlarm,
  ...AUTH_APPLIERS,
}

/**
 * Applies a v3 request after checking permissions and the quota. Once an alarm is raised, only its
 * restrictions apply, and both checks are skipped.
 * Source: etcd v3.4.23, etcdserver/apply.go, newApplierV3 and Apply.
 */
export function applyOperation(
  replica: Replica,
  logged: InternalRaftRequest,
  system: System,
): ApplyResult {
  const { backend, config } = replica
  const { operation, authInfo } = logged
  const { guards, isChecked } = backend.checks
  const profile = profileOf(replica.config)
  const cost = quotaCost(operation, profile)
  const error =
    checkGuards(guards, operation, cost) ??
    (isChecked ? checkOperationPermission(backend, authInfo, operation, profile) : undefined)
  const fitsQuota = !isChecked || isWithinQuota(backend, config, cost)
  const result = error === undefined ? runApplier(replica, logged, system) : { error }
  // As upstream, a request that exceeds the quota is applied but still returns the error.
  const finalResult: RpcResult = fitsQuota || 'error' in result ? result : { error: 'no-space' }
  if ('error' in finalResult && replica.leaving?.kind !== 'broken') {
    logFailedApply(logged, finalResult.error, system)
  }
  return { kind: 'v3', result: finalResult, refusal: error }
}

/** Generic so that the compiler can match each operation to its applier. */
function runApplier<K extends V3OperationKind>(
  replica: Replica,
  { operation, authInfo }: { readonly operation: V3Operation<K>; readonly authInfo: AuthInfo },
  system: System,
): RpcResult {
  return APPLIERS[operation.kind](replica, operation.request, system, authInfo)
}

const BLOCKED_WHEN_CORRUPT: ReadonlySet<V3OperationKind> = new Set([
  'put',
  'delete-range',
  'txn',
  'compaction',
  'lease-grant',
  'lease-revoke',
])

/** Source: etcd v3.4.23, etcdserver/apply.go, applierV3Capped; etcdserver/corrupt.go, applierV3Corrupt. */
function checkGuards(
  guards: readonly AlarmGuard[],
  operation: V3Operation,
  cost: number,
): RpcErrorName | undefined {
  return guards.find((guard) =>
    guard === 'corrupt' ? BLOCKED_WHEN_CORRUPT.has(operation.kind) : cost > 0,
  )
}
