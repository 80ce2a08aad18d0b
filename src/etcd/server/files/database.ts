// The files of a member's data directory, and how each is read and written:
//
//   member/snap/db               the backend database (this file)
//   member/snap/TERM-INDEX.snap  a snapshot of the v2 store and of Raft's voters (snapshots.ts)
//   member/snap/INDEX.snap.db    a database from the leader that is not installed yet (snapshots.ts)
//   member/wal/SEQ-INDEX.wal     a segment of the write-ahead log (wal.ts)
//
// Nothing keeps these files consistent with each other. A procedure writes them in a fixed order, and
// calls `Disk.reach` after each step. ../boot/recover.ts pieces the state together at the next start.

import { memoize } from '../../../base/memoize.ts'
import type { Disk, ReadonlyDisk } from '../../../sim/host/disk.ts'
import { NO_STORED_MEMBERS, type StoredMembers } from '../apply/membership.ts'
import type { VersionRecord } from '../apply/state-machine.ts'
import { createBackend, type SavedBackend, saveBackend } from '../apply/v3/backend.ts'

/** The content of a database file. A backup from `snapshot save` has the same. Plain JSON data. */
export interface DatabaseFile {
  /** Entries up to this index do not change the database again. */
  readonly consistentIndex: number
  readonly v3: SavedBackend
  readonly members: StoredMembers
  readonly versions: VersionRecord
  /** True from `snapshot restore` until the first start. etcd has no such mark; it only causes events. */
  readonly isRestored: boolean
}

export const EMPTY_DATABASE: DatabaseFile = {
  consistentIndex: 0,
  v3: saveBackend(createBackend()),
  members: NO_STORED_MEMBERS,
  versions: { cluster: null, index: 0, downgradeTarget: null, storage: null },
  isRestored: false,
}

/** Returns the path of the database. Memoized because every commit needs it. */
export const databaseFile = memoize((dataDir: string) => `${dataDir}/member/snap/db`)

/** Returns the database at any path, or undefined if there is none. */
export function readDatabaseAt(path: string, disk: ReadonlyDisk): DatabaseFile | undefined {
  const stored = disk.value(path)
  return stored !== undefined && 'consistentIndex' in stored ? (stored as DatabaseFile) : undefined
}

export const readDatabase = (dataDir: string, disk: Disk): DatabaseFile =>
  readDatabaseAt(databaseFile(dataDir), disk) ?? EMPTY_DATABASE

/** Commits a change of the database, and creates the file if it is missing. */
export function updateDatabase(dataDir: string, change: Partial<DatabaseFile>, disk: Disk): void {
  disk.commit(databaseFile(dataDir), { ...readDatabase(dataDir, disk), ...change })
}

/** Renames a new file over the database, which also brings back one that was deleted while it was open. */
export function replaceDatabase(dataDir: string, database: DatabaseFile, disk: Disk): void {
  disk.commit(databaseFile(dataDir), undefined)
  disk.commit(databaseFile(dataDir), database)
}

export const NO_SPACE = 'no space left on device'
