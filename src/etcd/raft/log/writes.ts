import type { Snapshot, WriteReceipt } from '../message.ts'
import type { RaftEventData } from '../trace-events.ts'
import type { RaftVersion } from '../version.ts'
import { type Entry, NO_ENTRIES } from './entry.ts'
import { lastEntryId, type RaftLog } from './log.ts'

/** The changes to the log that one `Ready` asks the application to write. */
interface Writes {
  readonly snapshot: Snapshot | undefined
  readonly entries: readonly Entry[]
}

/** Returns the index of the first entry that the next `Ready` will write. */
export function nextWriteIndex({ tail, dirtyFrom }: RaftLog, version: RaftVersion): number {
  return version.repeatsUnstableEntries ? tail.first : Math.max(tail.first, dirtyFrom)
}

function dirtySnapshot({ pendingSnapshot, dirtyFrom }: RaftLog): Snapshot | undefined {
  const isDirty = pendingSnapshot !== undefined && dirtyFrom <= pendingSnapshot.index
  return isDirty ? pendingSnapshot : undefined
}

export function hasWrites(log: RaftLog, version: RaftVersion): boolean {
  return nextWriteIndex(log, version) < log.tail.next || dirtySnapshot(log) !== undefined
}

/** Returns the changes to write and marks the log clean. They stay in memory until released. */
export function collectWrites(log: RaftLog, version: RaftVersion): Writes {
  const { tail } = log
  const low = nextWriteIndex(log, version)
  const snapshot = dirtySnapshot(log)
  log.dirtyFrom = tail.next
  return { snapshot, entries: low < tail.next ? tail.slice(low, tail.next) : NO_ENTRIES }
}

/**
 * Describes what will be durable once all collected writes have finished. Returns undefined if
 * there is nothing to wait for.
 */
export function createReceipt(
  log: RaftLog,
  term: number,
  snapshot: Snapshot | undefined,
): WriteReceipt | undefined {
  if (log.tail.length === 0) return snapshot && { term, index: 0, logTerm: 0, snapshot }
  const last = lastEntryId(log)
  return { term, index: last.index, logTerm: last.term, snapshot }
}

/**
 * Drops the entries that a receipt covers from the tail, so that they are read from storage. If the
 * receipt's last entry is no longer in the tail, drops nothing and returns the reason as an event.
 */
export function releaseEntries(
  { tail, pendingSnapshot }: RaftLog,
  { index, logTerm }: WriteReceipt,
): RaftEventData | undefined {
  const term = tail.at(index)?.term
  if (term === logTerm) {
    tail.dropBefore(index + 1)
    return undefined
  }
  if (term === undefined) {
    const isSnapshot = index === pendingSnapshot?.index
    return { kind: isSnapshot ? 'stable-matches-snapshot' : 'stable-missing', index }
  }
  const acknowledged = { term: logTerm, index }
  return { kind: 'stable-mismatch', acknowledged, unstable: { term, index } }
}

/** Drops a written snapshot from memory, unless a newer one has replaced it. */
export function releaseSnapshot(log: RaftLog, written: Snapshot): void {
  if (log.pendingSnapshot?.index === written.index) log.pendingSnapshot = undefined
}
