import { AppendOnlyList } from '../../base/append-only-list.ts'
import { assert } from '../../base/assert.ts'
import { type LogEntry, NO_ENTRIES } from './message.ts'

/** The in-memory log: the entries from `startIndex + 1` to `lastIndex`. */
export interface RaftLog {
  /** Last compacted index; 0 if the log was never compacted. */
  startIndex: number
  /** Term of the entry at `startIndex`. */
  startTerm: number
  /** Equals `startIndex` if the log is empty. */
  lastIndex: number
  /** Equals `startTerm` if the log is empty. */
  lastTerm: number
  readonly entries: AppendOnlyList<LogEntry>
}

export function createLog(startIndex: number, startTerm: number): RaftLog {
  return {
    startIndex,
    startTerm,
    lastIndex: startIndex,
    lastTerm: startTerm,
    entries: new AppendOnlyList(startIndex + 1),
  }
}

export function cloneLog(log: RaftLog): RaftLog {
  return { ...log, entries: log.entries.clone() }
}

export function appendEntry(log: RaftLog, entry: LogEntry): void {
  assert(entry.index === log.lastIndex + 1, 'log indexes must be consecutive')
  log.entries.push(entry)
  log.lastIndex = entry.index
  log.lastTerm = entry.term
}

/** Returns undefined if the index is compacted or beyond the end. */
export function entryAt(log: RaftLog, index: number): LogEntry | undefined {
  return log.entries.at(index)
}

/** Also defined at `startIndex`. Returns -1 outside the log. */
export function termAt(log: RaftLog, index: number): number {
  if (index === log.startIndex) return log.startTerm
  return entryAt(log, index)?.term ?? -1
}

export function truncateAfter(log: RaftLog, index: number): void {
  assert(
    index >= log.startIndex && index <= log.lastIndex,
    'the truncation index must be within the log',
  )
  if (index === log.lastIndex) return
  log.entries.truncate(index + 1)
  log.lastTerm = termAt(log, index)
  log.lastIndex = index
}

/** Returns at most `limit` entries, starting at `index + 1`. */
export function entriesAfter(log: RaftLog, index: number, limit: number): readonly LogEntry[] {
  assert(index >= log.startIndex, 'the requested entries must not be compacted')
  const end = Math.min(log.lastIndex, index + limit)
  return index >= end ? NO_ENTRIES : log.entries.slice(index + 1, end + 1)
}

/** Discards the entries up to and including `index`. */
export function compactLog(log: RaftLog, index: number): void {
  assert(
    index >= log.startIndex && index <= log.lastIndex,
    'the compaction index must be within the log',
  )
  log.startTerm = termAt(log, index)
  log.startIndex = index
  log.entries.dropBefore(index + 1)
}
