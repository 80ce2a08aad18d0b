// The transactions of the backend database. etcd acknowledges a write once it is in the WAL, and
// commits the database later, so the database of a killed member lacks the last batch. storage.ts
// writes the file.
//
// A commit and a defragmentation lock out all reads and writes (locks.ts). On a healthy disk a commit
// takes no time, and on a slow one it lasts for its two fsyncs: one of the data, one of the meta page.
//
// Upstream: etcd v3.5.30, mvcc/backend/backend.go, run and defrag; batch_tx.go; bbolt, Tx.Commit.

import { type Micros, ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { saveAuthStore } from '../../auth/store.ts'
import { saveLeases } from '../../lease/lessor.ts'
import type { EntryCommand } from '../apply/entry.ts'
import type { ApplyResult } from '../apply/state-machine.ts'
import { digestBackend } from '../apply/v3/backend.ts'
import type { V3Operation } from '../apply/v3/internal-raft-request.ts'
import { profileOf } from '../profile.ts'
import type { PendingRequest } from './pending-requests.ts'
import type { Database, DatabaseOperation, RaftMember } from './state.ts'
import { readConsistentIndex, storeBatch } from './storage.ts'

/** Timer for the next periodic commit. It is set only while there are uncommitted writes. */
export const DATABASE_COMMIT_TIMER = 'database-commit'
/** Timer for the end of the current step of a commit or defragmentation. */
export const DATABASE_STEP_TIMER = 'database-step'

export const createDatabaseState = (nowUs: Micros): Database => ({
  batch: null,
  hasNewMetadata: false,
  batchDueUs: nowUs,
  operation: null,
  isClosed: false,
  blockage: null,
})

/** Returns true if applying an entry needs the database. The v2 keys are only in memory. */
export function usesDatabase(command: EntryCommand): boolean {
  if (command.api !== 'v2') return command.api !== 'none'
  const { method, path } = command.request
  return method === 'PUT' && path.startsWith('/0/')
}

const isBatchOpen = ({ batch, hasNewMetadata }: Database): boolean =>
  batch !== null || hasNewMetadata

/** Adds the entry that is about to be applied to the batch, unless the database already has it. */
export function addToBatch(server: RaftMember, command: EntryCommand, system: System): void {
  const { database, backend, applied, config } = server
  if (!usesDatabase(command)) return
  if (database.batch === null && applied.index <= readConsistentIndex(config, system)) return
  if (command.api !== 'v3' && applied.index <= backend.replayEndIndex) return
  if (!isBatchOpen(database)) scheduleCommit(server, system)
  if (command.api === 'v3') addRequest(server, command.logged.operation, system)
  else database.hasNewMetadata = true
}

function addRequest(server: RaftMember, operation: V3Operation, system: System): void {
  const { database, backend, applied } = server
  if (database.batch === null) {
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
    database.batch = {
      before,
      digest: digestBackend(backend),
      firstIndex: applied.index,
      lastIndex: 0,
      requests: 0,
    }
  }
  const { batch } = database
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
function scheduleCommit({ database, config }: RaftMember, system: System): void {
  const { batchIntervalUs } = config.v3
  const now = system.monotonic()
  const idleUs = now - database.batchDueUs
  if (idleUs >= 0) {
    const driftUs = idleUs < batchIntervalUs ? 0 : system.randomInt('batch-drift', 0, MAX_DRIFT_US)
    database.batchDueUs = now + batchIntervalUs - ((idleUs + driftUs) % batchIntervalUs)
  }
  system.setTimer(DATABASE_COMMIT_TIMER, 0, database.batchDueUs - now)
}

/** Commits the batch if it is full, or if the entry that was just applied forces a commit. */
export function commitBatchIfDue(
  server: RaftMember,
  command: EntryCommand,
  applied: ApplyResult,
  system: System,
): void {
  const { batch } = server.database
  if (command.api === 'members') {
    const isRemoval = command.memberChange.kind === 'remove' && applied.kind !== 'rejected'
    if (isRemoval && profileOf(system).commitsDeletionsAtOnce) commitDatabase(server, system)
  }
  if (batch === null || command.api !== 'v3') return
  const changes = server.backend.keys.changes.length - batch.before.changeCount
  const isFull = Math.max(changes, batch.requests) >= server.config.v3.batchLimit
  const isForced =
    forcesCommit(command.logged.operation, system) &&
    applied.kind === 'v3' &&
    !('error' in applied.result)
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

const COMMIT_STEPS = ['fsync', 'fsync'] as const

/**
 * Starts a commit of the open batch, if there is one. The caller must check whether the database is
 * locked afterwards. No batch is open while it is locked, because nothing can write.
 */
export function commitDatabase(server: RaftMember, system: System): void {
  if (closeBatch(server, system)) runSteps(server, { kind: 'commit', steps: COMMIT_STEPS }, system)
}

/** Starts the last commit of a shutdown, which syncs the file even if nothing was written. */
export function commitAndStop(server: RaftMember, system: System): void {
  server.database.isClosed = true
  closeBatch(server, system)
  runSteps(server, { kind: 'commit', steps: COMMIT_STEPS }, system)
}

/** Starts a defragmentation, which begins with a commit. The database must not be locked. */
export function defragment(server: RaftMember, request: PendingRequest, system: System): void {
  closeBatch(server, system)
  runSteps(server, { kind: 'defrag', steps: [...COMMIT_STEPS, 'copy'], request }, system)
}

/**
 * Stores the open batch, and returns true if it has changed the database.
 *
 * Departure: a batch is in the file from the start of its commit. In etcd, a member that is killed
 * during the first fsync lacks it, and replays it from the WAL.
 */
function closeBatch(server: RaftMember, system: System): boolean {
  const { database, backend } = server
  if (!isBatchOpen(database)) return false
  const { batch, hasNewMetadata } = database
  system.clearTimer(DATABASE_COMMIT_TIMER, 0)
  if (batch !== null) storeBatch(server, batch.lastIndex, system)
  database.batch = null
  database.hasNewMetadata = false
  return hasNewMetadata || batch?.digest !== digestBackend(backend)
}

/** Measured: a defragmentation of 203 MB took 1.1 to 1.4 s. */
const DEFRAG_BYTES_PER_MS = 160_000

/** Runs the steps of an operation up to the first that takes time, which then holds the locks. */
function runSteps(server: RaftMember, operation: DatabaseOperation, system: System): void {
  const { database, backend, requests } = server
  const { disk } = system
  for (const [position, step] of operation.steps.entries()) {
    const delayUs =
      step === 'fsync'
        ? disk.beginFsync('database')
        : disk.beginFsync('defrag') + ms(Math.floor(backend.size.used / DEFRAG_BYTES_PER_MS))
    if (delayUs === 0) continue
    database.operation = { ...operation, steps: operation.steps.slice(position + 1) }
    system.setTimer(DATABASE_STEP_TIMER, 0, delayUs)
    return
  }
  // The interval until the next periodic commit starts when a slow one has ended.
  if (database.operation !== null) database.batchDueUs = system.monotonic()
  database.operation = null
  if (operation.request !== undefined)
    requests.completed.push({ waiting: operation.request, outcome: { kind: 'done' } })
}

export function onDatabaseStepTimer(server: RaftMember, system: System): void {
  const { operation } = server.database
  if (operation !== null) runSteps(server, operation, system)
}
