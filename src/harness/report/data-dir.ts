// What the data directory of etcd 3.x holds. It is read from the disk and not from the trace, because a
// start can fail before it reads the files, or after it has changed them.

import { databaseFile, readDatabaseAt } from '../../etcd/server/files/database.ts'
import { listReceivedIndexes, listSnapshots } from '../../etcd/server/files/snapshots.ts'
import { listWalRecords, type WalRecord } from '../../etcd/server/files/wal.ts'
import { DAMAGED_RECORD } from '../../sim/host/disk.ts'
import type { DataDirView } from '../../world/view.ts'

const MAX_INDEXES = 5

/** Returns undefined if the directory has no more than the empty database that any start creates. */
export function describeDataDir({ path, disk }: DataDirView): string | undefined {
  const snapshots = listSnapshots(path, disk).map(({ index }) => index)
  const received = listReceivedIndexes(path, disk)
  const records = listWalRecords(path, disk)
  const index = readDatabaseAt(databaseFile(path), disk)?.consistentIndex
  if (records === undefined && snapshots.length === 0 && !index) return undefined
  return [
    `${path} has ${snapshots.length > 0 ? formatIndexes('snapshot file', snapshots) : 'no snapshot file'}`,
    records === undefined ? 'no WAL' : describeWal(records),
    index === undefined ? 'no database' : `a database at index ${index}`,
    ...(received.length > 0 ? [formatIndexes('received database', received)] : []),
  ].join('; ')
}

function formatIndexes(noun: string, indexes: readonly number[]): string {
  if (indexes.length === 1) return `a ${noun} at ${indexes[0]}`
  const shown = indexes.length > MAX_INDEXES ? ['…', ...indexes.slice(-MAX_INDEXES)] : indexes
  return `${noun}s at ${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`
}

function describeWal(all: readonly WalRecord[]): string {
  const damaged = (all as readonly object[]).indexOf(DAMAGED_RECORD)
  const records = damaged < 0 ? all : all.slice(0, damaged)
  const ranges = listEntryRanges(records).map(({ from, to }) =>
    from === to ? from : `${from} to ${to}`,
  )
  const snapshots = records.flatMap((record) => ('snapshot' in record ? record.snapshot.index : []))
  return [
    `a WAL with ${ranges.length > 0 ? `entries ${ranges.join(' and ')}` : 'no entries'}`,
    ...(snapshots.length > 0 ? [formatIndexes('snapshot record', snapshots)] : []),
    `commit index ${records.findLast((record) => 'commit' in record)?.commit ?? 0}`,
    ...(damaged < 0 ? [] : ['and then a damaged record']),
  ].join(', ')
}

/** Returns the runs of consecutive indexes, without the entries that later ones have overwritten. */
function listEntryRanges(records: readonly WalRecord[]) {
  const ranges: { from: number; to: number }[] = []
  for (const { index } of records.filter((record) => 'data' in record)) {
    ranges.length = ranges.findLastIndex(({ from }) => from < index) + 1
    const last = ranges.at(-1)
    if (last !== undefined && index <= last.to + 1) last.to = index
    else ranges.push({ from: index, to: index })
  }
  return ranges
}
