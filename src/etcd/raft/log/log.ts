import { assert } from '../../../base/assert.ts'
import type { RaftConfig } from '../config.ts'
import type { Snapshot } from '../message.ts'
import { RaftPanic } from '../panic.ts'
import type { RaftEventData } from '../trace-events.ts'
import { type Entry, type EntryId, NO_ENTRIES } from './entry.ts'
import { limitSize } from './entry-size.ts'
import { COMPACTED, type Storage, UNAVAILABLE } from './storage.ts'
import { cloneUnstable, createUnstable, truncateAndAppend, type Unstable } from './unstable.ts'

/**
 * The log of a node: what is in storage, then what is not yet.
 *
 * `applied <= applying <= committed <= lastIndex` always.
 *
 * Source: etcd-io/raft, log.go, raftLog.
 */
export interface RaftLog {
  readonly config: RaftConfig
  readonly storage: Storage
  unstable: Unstable
  committed: number
  /** Highest index handed out to be applied. */
  applying: number
  /** Highest index that was applied. */
  applied: number
  /** Encoded bytes handed out and not applied yet. */
  applyingSize: number
  readonly maxApplyingSize: number
  /** No more is handed out until enough of it is applied. */
  isApplyingPaused: boolean
  /** Entries sent last, for the next follower that wants the same. */
  sent: { readonly low: number; readonly high: number; readonly entries: readonly Entry[] }
}

const NOTHING_SENT = { low: 0, high: 0, entries: NO_ENTRIES }

/** A log that holds what storage holds; nothing of it counts as applied but what is compacted. */
export function createLog(storage: Storage, config: RaftConfig): RaftLog {
  const { firstIndex, lastIndex } = storage
  return {
    config,
    storage,
    unstable: createUnstable(lastIndex + 1),
    committed: firstIndex - 1,
    applying: firstIndex - 1,
    applied: firstIndex - 1,
    applyingSize: 0,
    // At least one entry at a time, however small the limit.
    maxApplyingSize: Math.max(1, config.maxCommittedSizePerReady || config.maxSizePerMessage),
    isApplyingPaused: false,
    sent: NOTHING_SENT,
  }
}

/** A copy over another storage that holds the same. */
export function cloneLog(log: RaftLog, storage: Storage): RaftLog {
  const unstable = cloneUnstable(log.unstable)
  return Object.assign(createLog(storage, log.config), log, { storage, unstable })
}

/** First index whose entry is still held, or would be. */
export function firstIndex({ unstable, storage }: RaftLog): number {
  return unstable.snapshot === undefined ? storage.firstIndex : unstable.snapshot.index + 1
}

/** Index of the last entry; of the snapshot or what is compacted where there is none. */
export function lastIndex({ unstable }: RaftLog): number {
  return unstable.entries.next - 1
}

/** Term at an index: COMPACTED before the log, UNAVAILABLE behind it. */
export function termAt({ unstable, storage }: RaftLog, index: number): number {
  const { entries, snapshot } = unstable
  if (index >= entries.first) return entries.at(index)?.term ?? UNAVAILABLE
  if (snapshot === undefined || index > snapshot.index) return storage.term(index)
  return index === snapshot.index ? snapshot.term : COMPACTED
}

/** The same as an append claims it: outside the log it may be 0 by the rules. */
export function claimedTermAt(log: RaftLog, index: number): number {
  const term = termAt(log, index)
  return term < 0 && log.config.rules.isTermKnownEverywhere ? 0 : term
}

/** Term of the last entry, or of what stands in its place. */
function lastTerm(log: RaftLog): number {
  const term = termAt(log, lastIndex(log))
  assert(term >= 0, 'the term of the last entry is known')
  return term
}

/** Term and index of the last entry. */
export function endOf(log: RaftLog): EntryId {
  return { term: lastTerm(log), index: lastIndex(log) }
}

/** How far a log is, to be told. */
export function reachOf(log: RaftLog) {
  return { commit: log.committed, lastIndex: lastIndex(log), lastTerm: lastTerm(log) }
}

/**
 * Entries from an index on, as many as a message may carry, but at least one of those there are;
 * undefined when they are compacted.
 */
export function entriesFrom(log: RaftLog, low: number): readonly Entry[] | undefined {
  const high = lastIndex(log) + 1
  if (low >= high) return NO_ENTRIES
  if (low < firstIndex(log)) return undefined
  // Followers that keep up want the same: they share one array.
  if (log.sent.low === low && log.sent.high === high) return log.sent.entries
  const entries = slice(log, low, high, log.config.maxSizePerMessage)
  log.sent = { low, high, entries }
  return entries
}

/** Entries from `low` to `high`, the last excluded, of at most `maxSize` encoded bytes. */
export function slice(log: RaftLog, low: number, high: number, maxSize: number): readonly Entry[] {
  const { entries } = log.unstable
  if (low >= high) return NO_ENTRIES
  if (low >= entries.first) return limitSize(entries.slice(low, high), maxSize)
  const end = Math.min(high, entries.first)
  const stored = log.storage.entries(low, end, maxSize)
  if (end === high || stored.length < end - low) return stored
  return limitSize([...stored, ...entries.slice(end, high)], maxSize)
}

/** Adds entries behind the log or in the place of its uncommitted end. */
export function append(log: RaftLog, entries: readonly Entry[]): RaftEventData | undefined {
  const [first] = entries
  if (first === undefined) return undefined
  assert(first.index > log.committed, 'what is committed is never replaced')
  log.sent = NOTHING_SENT
  return truncateAndAppend(log.unstable, entries)
}

/** Position of the first entry that the log has not; -1 when all are there already. */
export function findConflict(log: RaftLog, entries: readonly Entry[]): number {
  return entries.findIndex(({ index, term }) => termAt(log, index) !== term)
}

/**
 * The largest index, at most `index`, whose term is at most `term`: where a log that ends in that term
 * may match. A term that is not known counts as a match of term 0.
 */
export function findConflictByTerm(log: RaftLog, index: number, term: number): EntryId {
  let at = index
  while (at > 0 && termAt(log, at) > term) at -= 1
  return { index: at, term: Math.max(0, termAt(log, at)) }
}

/**
 * Raises the commit index; never lowers it.
 *
 * @throws {RaftPanic} when the log does not reach so far.
 */
export function commitTo(log: RaftLog, index: number): void {
  if (log.committed >= index) return
  const last = lastIndex(log)
  if (index > last) {
    throw new RaftPanic({ kind: 'commit-beyond-log', commit: index, lastIndex: last })
  }
  log.committed = index
}

/** Takes a snapshot in the place of everything. */
export function restoreLog(log: RaftLog, snapshot: Snapshot): void {
  log.sent = NOTHING_SENT
  log.committed = snapshot.index
  log.unstable = createUnstable(snapshot.index + 1, snapshot)
}

function applicable({ config, committed, unstable }: RaftLog): number {
  const stored = unstable.entries.first - 1
  return config.rules.applicableUpTo(committed, stored, config.asyncStorageWrites)
}

/** Up to where everything is handed out to be applied, a snapshot included that is not stored yet. */
function handedOut({ applying, unstable }: RaftLog): number {
  return unstable.snapshot === undefined ? applying : Math.max(applying, unstable.snapshot.index)
}

/** Whether there is anything to hand out. */
export function hasNextCommitted(log: RaftLog): boolean {
  const isSnapshotPending = log.unstable.snapshot !== undefined
  if (log.isApplyingPaused) return false
  if (isSnapshotPending && !log.config.rules.handsOutAgain) return false
  return handedOut(log) < applicable(log)
}

/**
 * Entries to be applied next; empty when enough is handed out already, and by the rules while a snapshot
 * is pending.
 */
export function nextCommitted(log: RaftLog): readonly Entry[] {
  if (!hasNextCommitted(log)) return NO_ENTRIES
  const left = log.maxApplyingSize - log.applyingSize
  return slice(log, handedOut(log) + 1, applicable(log) + 1, left)
}

/** Notes that entries up to an index, of `size` encoded bytes, are handed out. */
export function acceptApplying(log: RaftLog, index: number, size: number): void {
  assert(index <= log.committed, 'only what is committed is applied')
  log.applying = index
  log.applyingSize += size
  log.isApplyingPaused = log.applyingSize >= log.maxApplyingSize || index < applicable(log)
}

/** Notes that entries up to an index, of `size` encoded bytes, were applied. */
export function appliedTo(log: RaftLog, index: number, size: number): void {
  const { applied, committed } = log
  assert(applied <= index && index <= committed, 'applied lies between itself and committed')
  log.applied = index
  log.applying = Math.max(log.applying, index)
  log.applyingSize = Math.max(0, log.applyingSize - size)
  log.isApplyingPaused = log.applyingSize >= log.maxApplyingSize
}
