// The apply loop, which runs beside the Raft loop (raft-node.ts). The Raft loop adds the snapshot and
// the committed entries of each `Ready` to an unbounded queue, and this loop works through it in order.
//
// Applying takes no time, so on a healthy disk the queue is empty between two inputs. The loop blocks
// when it needs the database during a commit or a defragmentation, and from 3.6 on, while the
// member writes its own snapshot.
// Each task is then run again from its start, and skips the work that it has already done.
//
// Upstream: etcd v3.4.23 and v3.7.1, etcdserver/server.go, run and applyAll.

import type { System } from '../../../sim/host/system.ts'
import type { Entry } from '../../raft/log/entry.ts'
import type { Message, Snapshot } from '../../raft/message.ts'
import { emitEvent, emitTransientEvent } from '../../shared/emit.ts'
import { emitApiEvent } from '../api-event.ts'
import { applySnapshot } from '../apply/apply.ts'
import { decodeEntry, type EntryCommand } from '../apply/entry.ts'
import { crashDuringApply } from '../apply/fatal.ts'
import { describePeer } from '../apply/membership.ts'
import { installReceivedDatabase, NO_RECEIVED_DATABASE } from '../files/snapshots.ts'
import { profileOf } from '../profile.ts'
import { applyEntry, emitStateLoaded, emitStateSaved } from './apply-entry.ts'
import { commitBatch, commitForSnapshot, usesDatabase } from './database.ts'
import { awaitsOwnSnapshot, isLocked } from './locks.ts'
import { completeRequest } from './pending-requests.ts'
import { completeAppliedReads } from './read-index.ts'
import { deliverToTransport } from './send.ts'
import { warnIfSlowApply } from './slow-disk.ts'
import type { ApplyBatch, ApplyLoop, RaftMember } from './state.ts'
import {
  captureSnapshot,
  compactLogIfDue,
  isSnapshotDue,
  purgeFiles,
  takeSnapshot,
} from './storage.ts'

/** @param index - The applied index with which the member starts. */
export const createApplyLoop = (index: number): ApplyLoop => ({
  queue: [],
  queuedIndex: 0,
  appliedEntryIndex: 0,
  finishedIndex: index,
  blockedSinceUs: null,
  heldLock: null,
  uncommitted: null,
  saving: null,
})

export function enqueueBatch({ applyLoop }: RaftMember, batch: ApplyBatch): void {
  applyLoop.queue.push(batch)
  applyLoop.queuedIndex = batch.lastIndex
}

/**
 * Works through the queue until it is empty or the loop blocks.
 *
 * @throws {RaftPanic} if Raft cannot apply a membership change.
 */
export function runApplyLoop(server: RaftMember, system: System): void {
  const { queue } = server.applyLoop
  for (let task = queue[0]; task !== undefined; task = queue[0]) {
    const isDone =
      task.kind === 'batch'
        ? applyBatch(server, task, system)
        : sendSnapshot(server, task.message, system)
    if (server.leaving?.kind === 'broken') {
      server.driver.isStopped = true
      server.driver.raftContext.events = []
    }
    if (server.driver.isStopped) return
    if (!isDone) break
    queue.shift()
  }
  completeAppliedReads(server, system)
}

/** Like the other steps below, returns false if the loop has to wait. */
function applyBatch(server: RaftMember, batch: ApplyBatch, system: System): boolean {
  const { snapshot, entries } = batch
  return (
    (snapshot === undefined ||
      (isSynced(server, batch) && installSnapshot(server, snapshot, system))) &&
    entries.every((entry) => runEntry(server, entry, system)) &&
    // The member's own snapshot must not be ahead of what the Raft loop has saved.
    server.driver.stall?.ready?.batch !== batch &&
    snapshotIfDue(server, system)
  )
}

const isSynced = ({ driver: { stall } }: RaftMember, batch: ApplyBatch): boolean =>
  stall?.ready?.batch !== batch || stall.ready.upTo === null

/**
 * Replaces the state with a snapshot from the leader. Raft adopted the snapshot's voters when it
 * received the message, and so before the entries that were ahead of the snapshot in the queue.
 */
function installSnapshot(server: RaftMember, snapshot: Snapshot, system: System): boolean {
  const { index } = snapshot
  if (index <= server.applied.index) return true
  commitBatch(server, system)
  if (isLocked(server, 'database')) return false
  const database = installReceivedDatabase(server.config.dataDir, index, system.disk)
  if (database === undefined) {
    const text = `failed to open snapshot backend: ${NO_RECEIVED_DATABASE}`
    crashDuringApply(server, { kind: 'panic', source: 'etcdserver', text }, system)
    return false
  }
  system.disk.reach('receive-install')
  purgeFiles(server, index, system)
  server.database.consistentIndex = database.consistentIndex
  server.database.digest = database.v3.digest
  applySnapshot(server, snapshot, database, system)
  if (server.leaving?.kind === 'broken') return false
  server.applyLoop.finishedIndex = index
  server.driver.snapshotIndex = index
  emitTransientEvent(system, { kind: 'raft.restored', name: server.config.name, index })
  emitStateLoaded(server, 'snapshot', system)
  return true
}

/** Applies an entry, waits for the commit that it forces, and completes its local request. */
function runEntry(server: RaftMember, entry: Entry, system: System): boolean {
  const { applyLoop } = server
  // After a restart, the log may still hold entries that the snapshot already covers.
  if (entry.index <= applyLoop.finishedIndex) return true
  const { command, id } = decodeEntry(entry)
  let result = applyLoop.uncommitted
  if (result === null) {
    if (mustBlock(server, command, false, system)) return false
    result = applyEntry(server, entry, system) ?? null
    if (server.leaving?.kind === 'broken') return false
    if (mustBlock(server, command, true, system)) {
      applyLoop.uncommitted = result
      return false
    }
  } else if (isLocked(server, 'database')) return false
  if (result !== null) completeRequest(server.requests, id, result, system)
  applyLoop.finishedIndex = entry.index
  applyLoop.appliedEntryIndex = entry.index
  if (applyLoop.blockedSinceUs === null) return true
  if (result !== null)
    warnIfSlowApply(command, result, system.monotonic() - applyLoop.blockedSinceUs, system)
  applyLoop.blockedSinceUs = null
  applyLoop.uncommitted = null
  holdLock(server, null, system)
  return true
}

/**
 * Returns true if an entry has to wait for the database, and records what it holds meanwhile.
 *
 * @param isWritten - True if the entry has been applied, so that any commit is one that it has forced.
 */
function mustBlock(
  server: RaftMember,
  command: EntryCommand,
  isWritten: boolean,
  system: System,
): boolean {
  if (!isLocked(server, 'database') || !usesDatabase(command)) return false
  server.applyLoop.blockedSinceUs ??= system.monotonic()
  holdLock(server, findHeldLock(server, command, isWritten), system)
  return true
}

function holdLock(server: RaftMember, lock: ApplyLoop['heldLock'], system: System): void {
  const { applyLoop } = server
  if ((lock === 'lessor') !== (applyLoop.heldLock === 'lessor'))
    emitApiEvent(server, { kind: 'lease.locked', isLocked: lock === 'lessor' }, system)
  applyLoop.heldLock = lock
}

/**
 * Returns the lock that etcd takes for an entry before it needs the database.
 *
 * Source: etcd v3.4.23 to v3.7.1, lease/lessor.go, Grant and Revoke; api/membership/cluster.go;
 * auth/store.go, AuthEnable.
 */
function findHeldLock(
  server: RaftMember,
  command: EntryCommand,
  isWritten: boolean,
): ApplyLoop['heldLock'] {
  if (command.api === 'members')
    return isWritten || !profileOf(server.config).readsMembersFromDatabase ? 'member-list' : null
  if (command.api !== 'v3') return 'member-list'
  const { kind } = command.logged.operation
  if (kind === 'auth-enable') return 'auth'
  if (kind === 'lease-grant') return isLocked(server, 'quota') ? null : 'lessor'
  return kind === 'lease-revoke' && isWritten ? 'lessor' : null
}

/**
 * Takes the member's own snapshot if it is due: commits the database, and then syncs the snapshot
 * file and its record in the WAL. Reads wait only for the commit. A snapshot that is still written
 * in the background postpones the next one.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, triggerSnapshot and snapshot.
 */
function snapshotIfDue(server: RaftMember, system: System): boolean {
  if (server.applyLoop.saving === null) {
    if (!isSnapshotDue(server)) compactLogIfDue(server, system)
    else if (commitForSnapshot(server, system)) takeSnapshot(server, system)
    else return false
  }
  return !awaitsOwnSnapshot(server)
}

/**
 * Sends a MsgSnap with a snapshot of the current state in place of the stored one. A member that was
 * added after the stored snapshot was taken would reject that snapshot, whose configuration does not
 * include the member.
 *
 * Source: etcd v3.4.23, etcdserver/snapshot_merge.go, createMergedSnapshotMessage.
 */
function sendSnapshot(server: RaftMember, message: Message, system: System): boolean {
  if (server.raft.role !== 'leader') return true
  if (!commitForSnapshot(server, system)) return false
  const snapshot = captureSnapshot(server, system)
  emitStateSaved(server, true, system)
  emitEvent(system, {
    kind: 'raft.snapshot-sent',
    name: server.config.name,
    memberId: server.id,
    ...describePeer(server.membership, message.to, system),
    index: snapshot.index,
  })
  deliverToTransport(server, [{ ...message, snapshot }], system)
  return true
}
