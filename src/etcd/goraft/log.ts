import { GrowingList } from '../../base/append-only-list.ts'
import { assert } from '../../base/assert.ts'
import { type LogEntry, NO_ENTRIES } from './message.ts'

/** A member's log; its entries are numbered by their indexes. */
export interface RaftLog {
  /** Last index that was compacted away; 0 without compaction. */
  startIndex: number
  /** Term of that entry; 0 without compaction. */
  startTerm: number
  /** `startIndex` when the log holds no entry. */
  lastIndex: number
  /** `startTerm` when the log holds no entry. */
  lastTerm: number
  readonly entries: GrowingList<LogEntry>
}

/** A log without entries that begins behind `startIndex`. */
export function createLog(startIndex: number, startTerm: number): RaftLog {
  return {
    startIndex,
    startTerm,
    lastIndex: startIndex,
    lastTerm: startTerm,
    entries: new GrowingList(startIndex + 1),
  }
}

/** A copy that shares entries. */
export function cloneLog(log: RaftLog): RaftLog {
  return { ...log, entries: log.entries.clone() }
}

/** Adds the next entry; its index must be the one after the last. */
export function appendEntry(log: RaftLog, entry: LogEntry): void {
  assert(entry.index === log.lastIndex + 1, 'log entries follow each other without a gap')
  log.entries.push(entry)
  log.lastIndex = entry.index
  log.lastTerm = entry.term
}

/** The entry at `index`; undefined when it is compacted away or beyond the end. */
export function entryAt(log: RaftLog, index: number): LogEntry | undefined {
  return log.entries.at(index)
}

/** Term of the entry at `index`, also right at the compacted end; -1 outside the log. */
export function termAt(log: RaftLog, index: number): number {
  if (index === log.startIndex) return log.startTerm
  return entryAt(log, index)?.term ?? -1
}

/** Drops all entries behind `index`, which must lie in the log or right at its start. */
export function truncateAfter(log: RaftLog, index: number): void {
  assert(index >= log.startIndex && index <= log.lastIndex, 'a cut lies within the log')
  if (index === log.lastIndex) return
  log.entries.cutFrom(index + 1)
  log.lastTerm = termAt(log, index)
  log.lastIndex = index
}

/** Entries behind `index`, at most `limit`; the shared empty list when there are none. */
export function entriesAfter(log: RaftLog, index: number, limit: number): readonly LogEntry[] {
  assert(index >= log.startIndex, 'entries are asked for within the log')
  const end = Math.min(log.lastIndex, index + limit)
  return index >= end ? NO_ENTRIES : log.entries.slice(index + 1, end + 1)
}

/** Forgets all entries up to and including `index`, which must lie in the log. */
export function compactLog(log: RaftLog, index: number): void {
  assert(index >= log.startIndex && index <= log.lastIndex, 'compaction stays within the log')
  log.startTerm = termAt(log, index)
  log.startIndex = index
  log.entries.dropBefore(index + 1)
}
