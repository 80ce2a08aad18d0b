// The open write transaction of the backend database. etcd acknowledges a write once it is in the
// WAL, and commits the database later, so the database of a killed member lacks the last batch.
// `commitDatabase` and `closeDatabase` in storage.ts write the file.
//
// Upstream: etcd v3.5.30, mvcc/backend/backend.go, run; batch_tx.go, Unlock.

import { ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { saveAuthStore } from '../../auth/store.ts'
import { saveLeases } from '../../lease/lessor.ts'
import type { ApplyResult } from '../apply/state-machine.ts'
import type { V3Operation } from '../apply/v3/internal-raft-request.ts'
import { profileOf } from '../profile.ts'
import type { RaftMember } from './state.ts'
import { commitDatabase, DATABASE_COMMIT_TIMER, readConsistentIndex } from './storage.ts'

/** Adds the request that is about to be applied to the batch, unless the database already has it. */
export function addToBatch(server: RaftMember, operation: V3Operation, system: System): void {
  const { driver, backend, applied, config } = server
  if (driver.batch === null) {
    if (applied.index <= readConsistentIndex(config, system)) return
    const { keys, users, alarms, size } = backend
    const { revision, digest } = keys
    const before = {
      revision,
      digest,
      changeCount: keys.changes.length,
      users: saveAuthStore(users),
      alarms,
      size,
      leases: null,
    }
    driver.batch = { before, lastIndex: 0, requests: 0 }
    scheduleCommit(server, system)
  }
  const { batch } = driver
  batch.lastIndex = applied.index
  batch.requests += 1
  if (
    batch.before.leases === null &&
    operation.kind.startsWith('lease-') &&
    !forcesCommit(operation, system)
  )
    batch.before = { ...batch.before, leases: saveLeases(backend.leases) }
}

const MAX_DRIFT_US = ms(100)

/**
 * Sets the timer for the end of the current interval. etcd starts each interval when it has handled
 * the previous one, so the intervals drift. After an idle interval, the seed decides how far.
 */
function scheduleCommit({ driver, config }: RaftMember, system: System): void {
  const { batchIntervalUs } = config.v3
  const now = system.monotonic()
  const idleUs = now - driver.batchDueUs
  if (idleUs >= 0) {
    const driftUs = idleUs < batchIntervalUs ? 0 : system.randomInt('batch-drift', 0, MAX_DRIFT_US)
    driver.batchDueUs = now + batchIntervalUs - ((idleUs + driftUs) % batchIntervalUs)
  }
  system.setTimer(DATABASE_COMMIT_TIMER, 0, driver.batchDueUs - now)
}

/** Commits the batch if it is full, or if the request that was just applied forces a commit. */
export function commitBatchIfDue(
  server: RaftMember,
  operation: V3Operation,
  applied: ApplyResult,
  system: System,
): void {
  const { batch } = server.driver
  if (batch === null) return
  const changes = server.backend.keys.changes.length - batch.before.changeCount
  const isFull = Math.max(changes, batch.requests) >= server.config.v3.batchLimit
  const isForced =
    forcesCommit(operation, system) && applied.kind === 'v3' && !('error' in applied.result)
  if (isFull || isForced) commitDatabase(server, system)
}

const DEACTIVATE_ALARM = 2

function forcesCommit(operation: V3Operation, system: System): boolean {
  switch (operation.kind) {
    case 'compaction':
    case 'auth-enable':
    case 'auth-disable':
      return true
    case 'lease-revoke':
    case 'user-delete':
    case 'role-delete':
      return profileOf(system).commitsDeletionsAtOnce
    case 'alarm':
      return (
        operation.request.action === DEACTIVATE_ALARM && profileOf(system).commitsDeletionsAtOnce
      )
    default:
      return false
  }
}
