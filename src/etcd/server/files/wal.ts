// The write-ahead log. Records are only ever appended, so an entry that Raft has overwritten stays in
// the file, and so does the record of a snapshot that was never completed. Only whole segments are
// deleted.
//
// Upstream: etcd v3.4.23, wal/wal.go.

import { assert } from '../../../base/assert.ts'
import { DAMAGED_RECORD, type Disk, type ReadonlyDisk } from '../../../sim/host/disk.ts'
import type { Entry } from '../../raft/log/entry.ts'
import type { Snapshot } from '../../raft/message.ts'
import type { HardState } from '../../raft/ready.ts'
import type { HexId } from '../ids.ts'

/** The first record of each segment, which identifies the member and its cluster. */
export interface WalMetadata {
  readonly id: HexId
  readonly clusterId: HexId
}

export type WalRecord = Entry | HardState | { readonly snapshot: Snapshot }

interface Segment {
  readonly path: string
  readonly sequence: number
  /** No earlier segment has an entry or a snapshot above this index. */
  readonly startIndex: number
}

/** A WAL that is open for appending. */
export interface Wal {
  readonly dataDir: string
  readonly metadata: WalMetadata
  segment: Segment
  /** The highest index of any entry or snapshot that was written. */
  highestIndex: number
  /** The last HardState that was written. */
  hardState: HardState
  /** The records that are still in the memory of the process, and that a kill loses. */
  buffer: WalRecord[]
}

/**
 * A segment ends at the first snapshot after this many entries. Departure: in etcd, it ends at 64 MB.
 * See `wal-segments` in docs/fidelity.md.
 */
export const SEGMENT_ENTRIES = 10_000
/** The number of segments that are kept even if a snapshot covers them. */
const MIN_SEGMENTS = 2

const NO_HARD_STATE: HardState = { term: 0, vote: 0, commit: 0 }

const walDir = (dataDir: string): string => `${dataDir}/member/wal/`

function nameSegment(dataDir: string, sequence: number, startIndex: number): Segment {
  return { path: `${walDir(dataDir)}${sequence}-${startIndex}.wal`, sequence, startIndex }
}

/** Returns the segments, oldest first. */
function listSegments(dataDir: string, disk: ReadonlyDisk): readonly Segment[] {
  return disk
    .files()
    .filter((path) => path.startsWith(walDir(dataDir)))
    .map((path) => {
      const [, sequence, startIndex] = /(\d+)-(\d+)\.wal$/.exec(path) ?? []
      return { path, sequence: Number(sequence), startIndex: Number(startIndex) }
    })
    .sort((a, b) => a.sequence - b.sequence)
}

/** Returns whose WAL a directory has, and whether nothing was ever appended. Undefined without a WAL. */
export function inspectWal(
  dataDir: string,
  disk: Disk,
): { readonly id: HexId; readonly isEmpty: boolean } | undefined {
  const segment = listSegments(dataDir, disk).at(-1)
  if (segment === undefined) return undefined
  const records = disk.records(segment.path) as readonly Partial<WalMetadata>[]
  return { id: records[0]?.id ?? '', isEmpty: records.length === 1 }
}

/** Returns the records of all segments, including torn and damaged ones. Undefined without a WAL. */
export function listWalRecords(
  dataDir: string,
  disk: ReadonlyDisk,
): readonly WalRecord[] | undefined {
  const segments = listSegments(dataDir, disk)
  if (segments.length === 0) return undefined
  return segments
    .flatMap(({ path }) => disk.records(path))
    .filter((record) => !('clusterId' in record)) as WalRecord[]
}

/** Creates a WAL atomically and durably. */
export function createWal(dataDir: string, metadata: WalMetadata, disk: Disk): Wal {
  const segment = nameSegment(dataDir, 0, 0)
  disk.rewrite(segment.path, [metadata])
  disk.flush()
  return { dataDir, metadata, segment, highestIndex: 0, hardState: NO_HARD_STATE, buffer: [] }
}

export const cloneWal = (wal: Wal): Wal => ({ ...wal, buffer: [...wal.buffer] })

function trackRecord(wal: Pick<Wal, 'hardState' | 'highestIndex'>, record: WalRecord): void {
  if ('commit' in record) wal.hardState = record
  else {
    const { index } = 'data' in record ? record : record.snapshot
    wal.highestIndex = Math.max(wal.highestIndex, index)
  }
}

/** Writes the buffered records to the file. They are durable only after an fsync. */
export function flushWal(wal: Wal, disk: Disk): void {
  for (const record of wal.buffer) {
    disk.append(wal.segment.path, record)
    trackRecord(wal, record)
  }
  wal.buffer = []
}

/** Appends records after the buffered ones, and syncs the file. */
export function appendAndSync(wal: Wal, records: readonly WalRecord[], disk: Disk): void {
  wal.buffer.push(...records)
  flushWal(wal, disk)
  disk.flush()
}

/** Begins a new segment if the current one is full, and deletes old ones that the snapshot at `index` covers. */
export function purgeWal(wal: Wal, index: number, disk: Disk): void {
  const { dataDir, metadata, segment, highestIndex, hardState } = wal
  if (highestIndex - segment.startIndex < SEGMENT_ENTRIES) return
  wal.segment = nameSegment(dataDir, segment.sequence + 1, highestIndex)
  disk.rewrite(wal.segment.path, [metadata, hardState])
  const segments = listSegments(dataDir, disk)
  const needed = segments.findLastIndex(({ startIndex }) => startIndex < index)
  for (const [position, { path }] of segments.slice(0, -MIN_SEGMENTS).entries())
    if (position < needed) disk.remove(path)
}

/** What a restart reads from a WAL. */
export interface WalContent {
  readonly wal: Wal
  /** The snapshot from which the log was read, or undefined for index 0. */
  readonly snapshot: Snapshot | undefined
  /** The log after that snapshot, up to any gap. */
  readonly entries: readonly Entry[]
  /** The first entry that leaves a gap after `entries`. */
  readonly afterGap: Entry | undefined
}

/**
 * Opens an existing WAL, and cuts off a torn last record. Returns `damaged` for any other damage.
 *
 * @param choose - Picks the snapshot to start from, given the valid snapshot records in the order of
 *   writing. A record is valid if the last HardState commits its index.
 *
 * Source: etcd v3.7.1, storage/wal/wal.go, ValidSnapshotEntries and ReadAll; measured on 3.4 to 3.7.
 */
export function openWal(
  dataDir: string,
  choose: (valid: readonly Snapshot[]) => Snapshot | undefined,
  disk: Disk,
): WalContent | 'damaged' {
  let wal: Wal | undefined
  let records: readonly WalRecord[] = []
  let snapshot: Snapshot | undefined
  // Older segments are read only as far as they can matter.
  for (const segment of listSegments(dataDir, disk).toReversed()) {
    const stored = readSegment(segment, disk)
    if (stored.includes(DAMAGED_RECORD)) return 'damaged'
    records = (stored.slice(1) as WalRecord[]).concat(records)
    wal ??= resumeSegment({ dataDir, metadata: stored[0] as WalMetadata, segment }, records)
    const { commit } = wal.hardState
    const recorded = records.filter((record) => 'snapshot' in record).map((one) => one.snapshot)
    snapshot = choose(recorded.filter(({ index }) => index <= commit))
    if (snapshot !== undefined && snapshot.index >= segment.startIndex) break
  }
  assert(wal !== undefined, 'a member that restarts has a WAL')
  return { wal, snapshot, ...readLog(records, snapshot?.index ?? 0) }
}

function readSegment({ path }: Segment, disk: Disk): readonly object[] {
  const records = disk.records(path)
  const torn = records.findIndex((record) => 'torn' in record)
  if (torn < 0) return records
  disk.truncate(path, torn)
  return records.slice(0, torn)
}

function resumeSegment(
  file: Pick<Wal, 'dataDir' | 'metadata' | 'segment'>,
  records: readonly WalRecord[],
): Wal {
  const highestIndex = file.segment.startIndex
  const wal = { ...file, highestIndex, hardState: NO_HARD_STATE, buffer: [] }
  for (const record of records) trackRecord(wal, record)
  return wal
}

/** An entry at or below the snapshot is ignored, and so does not truncate the entries that it has overwritten. */
function readLog(records: readonly WalRecord[], snapshotIndex: number) {
  const entries: Entry[] = []
  for (const record of records) {
    if (!('data' in record) || record.index <= snapshotIndex) continue
    const position = record.index - snapshotIndex - 1
    if (position > entries.length) return { entries, afterGap: record }
    entries.length = position
    entries.push(record)
  }
  return { entries, afterGap: undefined }
}
