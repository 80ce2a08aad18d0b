import type { Disk } from '../../../sim/host/disk.ts'
import type { System } from '../../../sim/host/system.ts'
import type { SnapshotMetadata } from '../../goraft/compaction.ts'
import type { LogEntry } from '../../goraft/message.ts'
import { type GoRaft, type RaftSettings, restoreRaft } from '../../goraft/raft.ts'
import { recoverStore, type SavedStore, saveStore } from '../../v2store/snapshot.ts'
import { createStore, type Store } from '../../v2store/store.ts'
import { NO_STANDBY_INFO, type StandbyInfo } from '../boot/standby-state.ts'
import type { Server } from '../state.ts'
import type { DataFiles } from './data-files.ts'

/** What `conf` holds. Neither term nor vote are written anywhere. */
interface Conf {
  readonly commitIndex: number
  readonly peers: readonly string[]
}

/** A saved state of the whole member. */
export interface Snapshot {
  readonly index: number
  readonly term: number
  /** All members at that index, the one that took it included. */
  readonly members: readonly string[]
  /** Where the log file begins that belongs to it: index right before its first record. */
  readonly startIndex: number
  readonly startTerm: number
  readonly clusterId: string
  readonly store: SavedStore
}

/** What the disk gave. */
export interface LoadedData {
  readonly raft: GoRaft
  readonly store: Store
  /** Empty: none yet. */
  readonly clusterId: string
  readonly logFileStart: number
  /** The log was not empty: this member has been one before. */
  readonly isRestart: boolean
}

/** Throws everything away, as `-force` asks. Source: etcd v0.4.9, config/config.go, Reset. */
export function forgetData(files: DataFiles, disk: Disk): void {
  const { log, conf, snapshot, standbyInfo } = files
  for (const file of [log, conf, snapshot, standbyInfo]) disk.remove(file)
}

/**
 * Reads the data directory. A record that was cut off by a power loss ends the log.
 *
 * Source: etcd v0.4.9, goraft, server.go, Init, and log.go, open.
 */
export function load(settings: RaftSettings, files: DataFiles, disk: Disk): LoadedData {
  const snapshot = loadSnapshot(files, disk)
  const records = disk.records(files.log)
  const startIndex = snapshot?.startIndex ?? 0
  const entries: LogEntry[] = []
  for (const record of records) {
    if (!isLogEntry(record) || record.index !== startIndex + entries.length + 1) break
    entries.push(record)
  }
  if (entries.length < records.length) disk.truncate(files.log, entries.length)
  const raft = restoreRaft(settings, {
    entries,
    startIndex,
    startTerm: snapshot?.startTerm ?? 0,
    snapshotIndex: snapshot?.index ?? 0,
    commitIndex: confOf(files, disk)?.commitIndex ?? 0,
  })
  return {
    raft,
    store: snapshot === undefined ? createStore('0.4') : recoverStore(snapshot.store),
    clusterId: snapshot?.clusterId ?? '',
    logFileStart: startIndex,
    isRestart: entries.length > 0 || snapshot !== undefined,
  }
}

/** Writes entries behind the log, durable before anything is answered. */
export function persistEntries(server: Server, system: System, entries: readonly LogEntry[]): void {
  for (const entry of entries) system.disk.append(server.files.log, entry)
  system.disk.flush()
}

/** Drops all records from an index on. */
export function persistCut(server: Server, system: System, fromIndex: number): void {
  system.disk.truncate(server.files.log, Math.max(0, fromIndex - 1 - server.logFileStart))
  system.disk.flush()
}

/**
 * Writes the commit index. It happens at membership changes only: keys written later are unknown
 * to a restarted member until a leader commits again.
 *
 * Source: etcd v0.4.9, goraft, server.go, writeConf; server/join_command.go, Apply.
 */
export function persistConf(server: Server, system: System): void {
  const conf: Conf = { commitIndex: server.raft.commitIndex, peers: [...server.raft.peers.keys()] }
  system.disk.replace(server.files.conf, conf)
  system.disk.flush()
}

/**
 * Writes a snapshot and a log file without what it made superfluous.
 *
 * @param mark Where goraft put the snapshot and the new start of the log.
 */
export function persistSnapshot(server: Server, system: System, mark: SnapshotMetadata): void {
  const { index, term, startIndex, startTerm } = mark
  const { clusterId, raft, config } = server
  const members = [config.name, ...raft.peers.keys()]
  const store = saveStore(server.store)
  writeSnapshot(server, system, { index, term, members, startIndex, startTerm, clusterId, store })
}

/** Writes a snapshot that the leader sent; the log begins behind it. */
export function persistRecovery(server: Server, system: System, snapshot: Snapshot): void {
  const { startIndex, startTerm } = server.raft.log
  writeSnapshot(server, system, { ...snapshot, startIndex, startTerm })
}

function writeSnapshot(server: Server, system: System, snapshot: Snapshot): void {
  system.disk.replace(server.files.snapshot, snapshot)
  system.disk.rewrite(server.files.log, server.raft.log.entries)
  server.logFileStart = snapshot.startIndex
  persistConf(server, system)
}

/** The last snapshot; undefined when none was taken. */
export function loadSnapshot(files: DataFiles, disk: Disk): Snapshot | undefined {
  const value = disk.value(files.snapshot)
  return value !== undefined && isSnapshot(value) ? value : undefined
}

/** Writes what a restart must know of standing by. Source: server/standby_server.go, saveInfo. */
export function persistStandby({ standby, files }: Server, system: System): void {
  system.disk.replace(files.standbyInfo, standby.info)
  system.disk.flush()
}

/** Reads it; a machine that never stood by has none. */
export function loadStandby(files: DataFiles, disk: Disk): StandbyInfo {
  const value = disk.value(files.standbyInfo)
  return value !== undefined && isStandbyInfo(value) ? value : NO_STANDBY_INFO
}

function isStandbyInfo(value: object): value is StandbyInfo {
  return 'isRunning' in value && 'cluster' in value
}

function confOf(files: DataFiles, disk: Disk): Conf | undefined {
  const value = disk.value(files.conf)
  return value !== undefined && isConf(value) ? value : undefined
}

function isLogEntry(record: object): record is LogEntry {
  return 'index' in record && 'term' in record && 'command' in record
}

/** Whether an opaque value is a snapshot. */
export function isSnapshot(value: object): value is Snapshot {
  return 'startIndex' in value && 'store' in value
}

function isConf(value: object): value is Conf {
  return 'commitIndex' in value
}
