import type { System } from '../../../../sim/host/system.ts'
import type { FailureName } from '../../../api/errors.ts'
import type { Result } from '../../../api/typed-message.ts'
import type { Asker } from '../../../auth/permission.ts'
import { tellRoutine } from '../../../shared/emit.ts'
import type { Applied, Replica } from '../state-machine.ts'
import { changeAlarms } from './alarms.ts'
import type { Carrier } from './applier.ts'
import { USER_OPERATIONS } from './auth.ts'
import { type Guard, gateAfterStart } from './backend.ts'
import type { LoggedOperation, Operation, OperationKind } from './internal-raft-request.ts'
import { compact, deleteRange, put, transact } from './kv.ts'
import { grant, noteLeft, revoke } from './leases.ts'
import { refuseOperation } from './permission.ts'
import { costOf, hasRoom } from './quota.ts'
import { sayFailed } from './request-stringer.ts'

const CARRIERS: { readonly [K in OperationKind]: Carrier<K> } = {
  put,
  'delete-range': deleteRange,
  txn: transact,
  compaction: compact,
  'lease-grant': grant,
  'lease-revoke': revoke,
  'lease-checkpoint': noteLeft,
  alarm: changeAlarms,
  ...USER_OPERATIONS,
}

/**
 * Applies a request of version 3: permission, quota, then the state itself. An alarm puts a guard in the place of
 * the first two.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, newApplierV3 and Apply.
 */
export function applyOperation(replica: Replica, logged: LoggedOperation, system: System): Applied {
  const { backend, config } = replica
  const { operation, asker } = logged
  const isReplay = replica.applied.index <= backend.replaysTo
  if (backend.isReplaying && !isReplay) {
    backend.isReplaying = false
    backend.gate = gateAfterStart(backend.alarms)
  }
  const { guards, isChecked } = backend.gate
  const refused =
    refuseByGuards(guards, operation) ??
    (isChecked ? refuseOperation(backend, asker, operation) : undefined)
  const isRoomy = !isChecked || hasRoom(backend, config, operation)
  const before = backend.keys.revision
  const changesBefore = backend.keys.revision + backend.users.revision
  const result = refused === undefined ? carry(replica, logged, system) : { refused }
  if (!('refused' in result)) tellChanged(replica, operation, before, system)
  // What exceeds the quota is done, and answered with the error all the same.
  const told: Result = isRoomy || 'refused' in result ? result : { refused: 'no-space' }
  // A start keeps no token that is older than the last change of keys or users: those entries are not applied again.
  const isChanged = changesBefore !== backend.keys.revision + backend.users.revision
  if (isReplay && isChanged) backend.tokens.clear()
  if ('refused' in told && !isReplay && replica.leaving?.kind !== 'broken') {
    sayFailed(logged, told.refused, system)
  }
  return { kind: 'v3', result: told }
}

/** Tells the checks what became of the keys. */
function tellChanged(
  { backend, config }: Replica,
  operation: Operation,
  before: number,
  system: System,
): void {
  const { revision, changes } = backend.keys
  const ends = operation.kind === 'lease-revoke' ? operation.request.id : null
  if (revision === before && ends === null) return
  let from = changes.length
  while (revision > before && changes[from - 1]?.modRevision === revision) from -= 1
  const { name } = config
  tellRoutine(system, { kind: 'kv.changed', name, revision, changes: changes.slice(from), ends })
}

/** Generic, so that the compiler sees that operation and carrier belong together. */
function carry<K extends OperationKind>(
  replica: Replica,
  { operation, asker }: { readonly operation: Operation<K>; readonly asker: Asker },
  system: System,
): Result {
  return CARRIERS[operation.kind](replica, operation.request, system, asker)
}

const CORRUPTIBLE: ReadonlySet<OperationKind> = new Set([
  ...(['put', 'delete-range', 'txn', 'compaction', 'lease-grant', 'lease-revoke'] as const),
])

/** Source: etcd v3.4.23, etcdserver/apply.go, applierV3Capped; etcdserver/corrupt.go, applierV3Corrupt. */
function refuseByGuards(guards: readonly Guard[], operation: Operation): FailureName | undefined {
  return guards.find((guard) =>
    guard === 'corrupt' ? CORRUPTIBLE.has(operation.kind) : costOf(operation) > 0,
  )
}
