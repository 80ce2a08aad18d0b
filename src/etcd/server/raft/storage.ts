// The procedures with which a running member writes its WAL and its snapshots, step by step.
// ../files/ describes the files, and database.ts commits the database.

import type { System } from '../../../sim/host/system.ts'
import type { Snapshot } from '../../raft/message.ts'
import type { Ready } from '../../raft/ready.ts'
import { emitEvent } from '../../shared/emit.ts'
import { decodeSnapshotState, encodeSnapshotState } from '../apply/apply.ts'
import { recordMemberIds } from '../apply/membership.ts'
import { NO_SPACE, readDatabase } from '../files/database.ts'
import { purgeSnapshots, writeReceivedDatabase, writeSnapshot } from '../files/snapshots.ts'
import { appendAndSync, flushWal, purgeWal } from '../files/wal.ts'
import { logEvent, logLine } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { defaultSnapshotCount } from '../options/config-check.ts'
import { profileOf } from '../profile.ts'
import { emitStateSaved } from './apply-entry.ts'
import type { RaftMember, SavingSnapshot } from './state.ts'

/**
 * Persists the snapshot, entries and HardState of a `Ready`. Returns the ID of the write that must
 * be durable before the next `Ready`, or null if no fsync is needed.
 *
 * @param savesLogFirst - True if the entries and the HardState precede the snapshot.
 */
export function persistReady(
  server: RaftMember,
  rd: Ready,
  savesLogFirst: boolean,
  system: System,
): number | null {
  const { entries, hardState, snapshot, mustSync: needsSync } = rd
  if (entries.length === 0 && hardState === undefined && snapshot === undefined) return null
  const { storage, wal } = server.driver
  const { disk } = system
  if (snapshot !== undefined) {
    if (savesLogFirst) appendAndSync(wal, hardState ? [...entries, hardState] : entries, disk)
    writeSnapshot(wal.dataDir, snapshot, disk)
    disk.reach('receive-file')
    recordSnapshot(server, snapshot, system)
    disk.reach('receive-record')
    storage.applySnapshot(snapshot)
  }
  for (const entry of entries) wal.buffer.push(entry)
  storage.append(entries)
  if (hardState !== undefined) {
    wal.buffer.push(hardState)
    storage.setHardState(hardState)
  }
  const mustSync = server.rules.member.mustSync({ hasEntries: entries.length > 0, needsSync })
  if (!mustSync && snapshot === undefined) return null
  flushWal(wal, disk)
  disk.reach('wal-append')
  return disk.sync()
}

/** The record keeps a v2 store that has only members, for a release that reads no `.snap` file. */
function recordSnapshot({ driver }: RaftMember, snapshot: Snapshot, system: System): void {
  const data = profileOf(system).hasV2Api ? '' : snapshot.data
  appendAndSync(driver.wal, [{ snapshot: { ...snapshot, data } }], system.disk)
}

/** Deletes the files that a completed snapshot has made unnecessary. */
export function purgeFiles({ driver: { wal } }: RaftMember, index: number, system: System): void {
  purgeSnapshots(wal.dataDir, index, system.disk)
  purgeWal(wal, index, system.disk)
}

/** Returns a snapshot of the applied state for a peer. The committed database follows the v2 store. */
export function captureSnapshot(server: RaftMember, system: System): Snapshot {
  const database = JSON.stringify(readDatabase(server.config.dataDir, system.disk))
  const data = `${encodeSnapshotState(server.store)}\n${database}`
  return { ...server.applied, confState: server.confState, data }
}

/** Saves the database of a snapshot from `captureSnapshot`, and returns the rest of it for Raft. */
export function receiveSnapshot(server: RaftMember, snapshot: Snapshot, system: System): Snapshot {
  const [data = '', database = ''] = snapshot.data.split('\n')
  writeReceivedDatabase(server.config.dataDir, snapshot.index, JSON.parse(database), system.disk)
  system.disk.reach('receive-database')
  // Raft reports these members by Raft ID before the snapshot is applied.
  recordMemberIds(server.membership, decodeSnapshotState(data).nodes)
  return { ...snapshot, data }
}

/** Returns the number of applied entries that triggers a snapshot. */
export function snapshotCountOf(config: Config): number {
  return config.snapshotCount || defaultSnapshotCount(config.etcdVersion)
}

/** Returns true if more than `--snapshot-count` entries were applied since the last snapshot. */
export const isSnapshotDue = ({ applied, driver, config, needsSnapshot }: RaftMember): boolean =>
  needsSnapshot || applied.index - driver.snapshotIndex > snapshotCountOf(config)

/** Timer for the end of an fsync with which a member saves its own snapshot. */
export const SNAPSHOT_FILE_TIMER = 'snapshot-file'

/**
 * Starts to save a snapshot of the applied state, which the database must have committed. Does
 * nothing if the Raft loop has saved a later snapshot from the leader.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, triggerSnapshot and snapshot.
 */
export function takeSnapshot(server: RaftMember, system: System): void {
  const { applied, config, driver, confState, store } = server
  const { snapshotIndex, storage } = driver
  server.needsSnapshot = false
  const text = `start to snapshot (applied: ${applied.index}, lastsnap: ${snapshotIndex})`
  logLine(system, 'I', 'etcdserver', text)
  system.disk.reach('snapshot-commit')
  if (system.disk.isFull) {
    const [term, index] = [applied.term, applied.index].map((n) => n.toString(16).padStart(16, '0'))
    const file = `${config.dataDir}/member/snap/${term}-${index}.snap`
    logLine(system, 'C', 'etcdserver', `save snapshot error: write ${file}: ${NO_SPACE}`)
    driver.isStopped = true
    system.exit(1)
    return
  }
  const snapshot = storage.createSnapshot(applied.index, confState, encodeSnapshotState(store))
  if (typeof snapshot === 'string') return
  driver.snapshotIndex = applied.index
  emitStateSaved(server, false, system)
  awaitFsync(server, { snapshot, syncing: 'snapshot' }, system)
}

function awaitFsync(server: RaftMember, saving: SavingSnapshot, system: System): void {
  server.applyLoop.saving = saving
  const delayUs = system.disk.beginFsync(saving.syncing)
  if (delayUs > 0) system.setTimer(SNAPSHOT_FILE_TIMER, 0, delayUs)
  else onSnapshotFileTimer(server, system)
}

/** Completes the next step of the member's own snapshot, even if a newer one has arrived meanwhile. */
export function onSnapshotFileTimer(server: RaftMember, system: System): void {
  const { applyLoop, config, driver } = server
  if (applyLoop.saving === null || driver.isStopped) return
  const { snapshot, syncing } = applyLoop.saving
  if (syncing === 'snapshot') {
    writeSnapshot(config.dataDir, snapshot, system.disk)
    system.disk.reach('snapshot-file')
    awaitFsync(server, { snapshot, syncing: 'wal' }, system)
    return
  }
  recordSnapshot(server, snapshot, system)
  system.disk.reach('snapshot-record')
  applyLoop.saving = null
  finishSnapshot(server, snapshot.index, system)
}

function finishSnapshot(server: RaftMember, index: number, system: System): void {
  const { config, driver, id: memberId } = server
  purgeFiles(server, index, system)
  logEvent(system, {
    level: 'info',
    msg: profileOf(system).hasBootstrapPhase ? 'saved snapshot to disk' : 'saved snapshot',
    fields: { 'snapshot-index': index },
    capnslog: [['I', 'etcdserver', `saved snapshot at index ${index}`]],
  })
  const compactTo = findCompactionIndex(server, index)
  if (compactTo >= driver.storage.firstIndex) {
    driver.storage.compact(compactTo)
    logLine(system, 'I', 'etcdserver', `compacted raft log at ${compactTo}`)
  }
  emitEvent(system, { kind: 'raft.snapshot-taken', name: config.name, memberId, index })
}

/**
 * Returns the last entry that a compaction of the log discards. The first always goes, so every
 * member that joins afterwards needs a snapshot.
 */
const findCompactionIndex = ({ rules, config }: RaftMember, index: number): number =>
  Math.max(1, index - (rules.limits.catchUpEntries ?? config.catchUpEntries))

/**
 * Compacts the in-memory log between snapshots. The Raft snapshot created for this purpose has no
 * data, because a lagging follower is always sent a snapshot of the current state instead.
 *
 * Source: etcd v3.6.14, etcdserver/server.go, snapshotIfNeededAndCompactRaftLog.
 */
export function compactLogIfDue(server: RaftMember, system: System): void {
  const { applied, driver, confState } = server
  const { storage } = driver
  const compactTo = findCompactionIndex(server, applied.index)
  const backlog = storage.firstIndex === 1 ? applied.index - 1 : compactTo - storage.firstIndex
  if (backlog < profileOf(system).logCompactionEntries) return
  const snapshot = storage.createSnapshot(applied.index, confState, '')
  if (typeof snapshot !== 'string') storage.compact(compactTo)
}
