// The `.snap` and `.snap.db` files. A file is absent until it is complete and synced. Its numbers are
// decimal, unlike etcd's, so that a fast-forward can extrapolate its name.
//
// Upstream: etcd v3.4.23, etcdserver/api/snap.

import type { Disk, ReadonlyDisk } from '../../../sim/host/disk.ts'
import type { Snapshot } from '../../raft/message.ts'
import { type DatabaseFile, readDatabaseAt, replaceDatabase } from './database.ts'

/** The default of `--max-snapshots`. */
const MAX_SNAPSHOTS = 5

const snapshotDir = (dataDir: string): string => `${dataDir}/member/snap/`
const snapshotFile = (dataDir: string, { term, index }: Snapshot): string =>
  `${snapshotDir(dataDir)}${term}-${index}.snap`
const receivedFile = (dataDir: string, index: number): string =>
  `${snapshotDir(dataDir)}${index}.snap.db`

const listFiles = (dataDir: string, suffix: string, disk: ReadonlyDisk): readonly string[] =>
  disk.files().filter((path) => path.startsWith(snapshotDir(dataDir)) && path.endsWith(suffix))

/** Returns the content of the `.snap` files, ordered by term and then by index. */
export const listSnapshots = (dataDir: string, disk: ReadonlyDisk): readonly Snapshot[] =>
  listFiles(dataDir, '.snap', disk)
    .map((path) => disk.value(path) as Snapshot)
    .sort((a, b) => a.term - b.term || a.index - b.index)

/** Returns the indexes of the `.snap.db` files. */
export const listReceivedIndexes = (dataDir: string, disk: ReadonlyDisk): readonly number[] =>
  listFiles(dataDir, '.snap.db', disk).map((path) =>
    Number.parseInt(path.slice(snapshotDir(dataDir).length), 10),
  )

export function writeSnapshot(dataDir: string, snapshot: Snapshot, disk: Disk): void {
  disk.commit(snapshotFile(dataDir, snapshot), snapshot)
}

export function writeReceivedDatabase(
  dataDir: string,
  index: number,
  database: DatabaseFile,
  disk: Disk,
): void {
  disk.commit(receivedFile(dataDir, index), database)
}

/** The error of `installReceivedDatabase`. */
export const NO_RECEIVED_DATABASE =
  "failed to find database snapshot file (snap: snapshot file doesn't exist)"

/** Renames a received database over the member's own. Returns undefined if there is no such file. */
export function installReceivedDatabase(
  dataDir: string,
  index: number,
  disk: Disk,
): DatabaseFile | undefined {
  const received = readDatabaseAt(receivedFile(dataDir, index), disk)
  if (received === undefined) return undefined
  replaceDatabase(dataDir, received, disk)
  disk.commit(receivedFile(dataDir, index), undefined)
  return received
}

/** Deletes the oldest `.snap` files, and the received databases below the snapshot at `index`. */
export function purgeSnapshots(dataDir: string, index: number, disk: Disk): void {
  for (const snapshot of listSnapshots(dataDir, disk).slice(0, -MAX_SNAPSHOTS))
    disk.commit(snapshotFile(dataDir, snapshot), undefined)
  for (const received of listReceivedIndexes(dataDir, disk))
    if (received < index) disk.commit(receivedFile(dataDir, received), undefined)
}
