// The transactions of the backend database. etcd acknowledges a write once it is in the WAL, and
// commits the database later, so the database of a killed member lacks the last batch.
//
// A commit and a defragmentation lock out all reads and writes (locks.ts). On a healthy disk a commit
// takes no time, and on a slow one it lasts for its two fsyncs: one of the data, one of the meta page.
//
// Upstream: etcd v3.5.30, mvcc/backend/backend.go, run and defrag; batch_tx.go; bbolt, Tx.Commit.

import { type Micros, ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { emitApiEvent, identifyDatabase } from '../api-event.ts'
import type { EntryCommand } from '../apply/entry.ts'
import type { ApplyResult } from '../apply/state-machine.ts'
import { digestBackend, saveBackend } from '../apply/v3/backend.ts'
import type { V3Operation } from '../apply/v3/internal-raft-request.ts'
import {
  type DatabaseFile,
  databaseFile,
  readDatabase,
  replaceDatabase,
} from '../files/database.ts'
import { appendAndSync } from '../files/wal.ts'
import { profileOf } from '../profile.ts'
import type { PendingRequest } from './pending-requests.ts'
import type { Database, DatabaseOperation, RaftMember } from './state.ts'

/** Timer for the next periodic commit. It is set only while there are uncommitted writes. */
export const DATABASE_COMMIT_TIMER = 'database-commit'
/** Timer for the end of the current step of a commit or defragmentation. */
export const DATABASE_STEP_TIMER = 'database-step'

export const createDatabaseState = (file: DatabaseFile, nowUs: Micros): Database => ({
  batch: null,
  digest: file.v3.digest,
  consistentIndex: file.consistentIndex,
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

/** Opens a batch for the entry that is about to be applied to the database, unless one is open. */
export function openBatch(server: RaftMember, system: System): void {
  const { database, backend } = server
  if (database.batch !== null) return
  scheduleCommit(server, system)
  database.batch = { changeCount: backend.keys.changes.length, requests: 0, hasWrites: false }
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

/** Adds the entry that was just applied to the batch. Commits that if it is full, or if the entry forces it. */
export function addToBatch(
  server: RaftMember,
  command: EntryCommand,
  applied: ApplyResult,
  system: System,
): void {
  const { database, backend } = server
  const { batch } = database
  if (batch === null) return
  if (command.api !== 'v3') {
    batch.hasWrites = true
    const isRemoval = command.api === 'members' && command.memberChange.kind === 'remove'
    if (isRemoval && applied.kind !== 'rejected' && profileOf(system).commitsDeletionsAtOnce)
      commitBatch(server, system)
    return
  }
  batch.requests += 1
  const digest = digestBackend(backend)
  if (digest !== database.digest || command.logged.operation.kind === 'lease-checkpoint') {
    batch.hasWrites = true
    database.digest = digest
    database.consistentIndex = server.applied.index
  }
  const changes = backend.keys.changes.length - batch.changeCount
  const isFull = Math.max(changes, batch.requests) >= server.config.v3.batchLimit
  const isForced =
    forcesCommit(command.logged.operation, system) &&
    applied.kind === 'v3' &&
    !('error' in applied.result)
  if (isFull || isForced) commitBatch(server, system)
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

/** The commit takes effect when the meta page is written, which is after the first fsync. */
const COMMIT_STEPS = ['fsync', 'store', 'fsync'] as const

/**
 * Starts a commit of the open batch, if there is one. The caller must check whether the database is
 * locked afterwards. No batch is open while it is locked, because nothing can write.
 */
export function commitBatch(server: RaftMember, system: System): void {
  if (closeBatch(server, system)) runSteps(server, { kind: 'commit', steps: COMMIT_STEPS }, system)
}

/** Like `commitBatch`, but also stores a consistent index that has advanced without any write. */
export function commitDatabase(server: RaftMember, system: System): void {
  commitBatch(server, system)
  if (server.database.operation !== null) return
  const { consistentIndex } = readDatabase(server.config.dataDir, system.disk)
  if (findConsistentIndex(server) > consistentIndex) storeDatabase(server, system)
}

/** Commits the database with the applied index. Returns false while a commit is in progress. */
export function commitForSnapshot(server: RaftMember, system: System): boolean {
  const { database, applied } = server
  database.consistentIndex = Math.max(database.consistentIndex, applied.index)
  commitDatabase(server, system)
  return database.operation === null
}

/** Starts the last commit of a shutdown, which syncs the file even if nothing was written. */
export function commitAndStop(server: RaftMember, system: System): void {
  server.database.isClosed = true
  appendAndSync(server.driver.wal, [], system.disk)
  closeBatch(server, system)
  runSteps(server, { kind: 'commit', steps: COMMIT_STEPS }, system)
}

/** Starts a defragmentation, which begins with a commit. The database must not be locked. */
export function defragment(server: RaftMember, request: PendingRequest, system: System): void {
  closeBatch(server, system)
  runSteps(server, { kind: 'defrag', steps: [...COMMIT_STEPS, 'copy', 'replace'], request }, system)
}

/** Closes the open batch, and returns true if it has changed the database. */
function closeBatch({ database }: RaftMember, system: System): boolean {
  const { batch } = database
  if (batch === null) return false
  system.clearTimer(DATABASE_COMMIT_TIMER, 0)
  database.batch = null
  return batch.hasWrites
}

const findConsistentIndex = ({ database, applied, config }: RaftMember): number =>
  Math.max(database.consistentIndex, profileOf(config).commitsAppliedIndex ? applied.index : 0)

function storeDatabase(server: RaftMember, system: System): void {
  const { config, backend, membership, versions } = server
  const file: DatabaseFile = {
    consistentIndex: findConsistentIndex(server),
    v3: saveBackend(backend),
    members: membership.stored,
    versions,
    isRestored: false,
  }
  system.disk.commit(databaseFile(config.dataDir), file)
  const database = identifyDatabase(file)
  emitApiEvent(server, { kind: 'api.database-saved', reason: 'commit', database }, system)
  system.disk.reach('database-commit')
}

/** Returns the committed database as a backup, and reports that to the invariant checkers. */
export function exportDatabase(server: RaftMember, system: System): DatabaseFile {
  const file = readDatabase(server.config.dataDir, system.disk)
  const database = identifyDatabase(file)
  emitApiEvent(server, { kind: 'api.database-saved', reason: 'backup', database }, system)
  return file
}

/** Measured: a defragmentation of 203 MB took 1.1 to 1.4 s. */
const DEFRAG_BYTES_PER_MS = 160_000

/** Starts a step of an operation, and returns how long it takes. */
function runStep(
  server: RaftMember,
  step: DatabaseOperation['steps'][number],
  system: System,
): Micros {
  const { backend, config } = server
  const { disk } = system
  switch (step) {
    case 'fsync':
      return disk.beginFsync('database')
    case 'store':
      storeDatabase(server, system)
      return 0
    case 'copy':
      disk.reach('defrag-commit')
      return disk.beginFsync('defrag') + ms(Math.floor(backend.size.used / DEFRAG_BYTES_PER_MS))
    case 'replace':
      disk.reach('defrag-copy')
      backend.size = { used: backend.size.used, file: backend.size.used }
      replaceDatabase(
        config.dataDir,
        { ...readDatabase(config.dataDir, disk), v3: saveBackend(backend) },
        disk,
      )
      disk.reach('defrag-rename')
      return 0
  }
}

/** Runs the steps of an operation up to the first that takes time, which then holds the locks. */
function runSteps(server: RaftMember, operation: DatabaseOperation, system: System): void {
  const { database, requests } = server
  for (const [position, step] of operation.steps.entries()) {
    const delayUs = runStep(server, step, system)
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
