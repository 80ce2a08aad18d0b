import type { Snapshot } from '../message.ts'
import type { RaftEventData } from '../trace-events.ts'
import { type Entry, type EntryId, NO_ENTRIES } from './entry.ts'
import { EntryList } from './entry-list.ts'

/**
 * The end of a log that is not known to be stored: a snapshot, and the entries behind all that is.
 *
 * Source: etcd-io/raft, log_unstable.go, unstable.
 */
export interface Unstable {
  /** Undefined once it is stored. */
  snapshot: Snapshot | undefined
  isSnapshotInProgress: boolean
  readonly entries: EntryList
  /** Before this index everything was handed to storage. */
  offsetInProgress: number
}

/** @param offset Index of the next entry. */
export function createUnstable(offset: number, snapshot?: Snapshot): Unstable {
  return {
    snapshot,
    isSnapshotInProgress: false,
    entries: new EntryList(offset),
    offsetInProgress: offset,
  }
}

/** A copy that goes on by itself; entries are shared. */
export function cloneUnstable(unstable: Unstable): Unstable {
  return Object.assign(createUnstable(0), unstable, { entries: unstable.entries.clone() })
}

/** Entries that storage was not handed yet. */
export function nextEntries(unstable: Unstable): readonly Entry[] {
  const { entries, offsetInProgress } = unstable
  return hasNextEntries(unstable) ? entries.slice(offsetInProgress, entries.next) : NO_ENTRIES
}

/** Whether there are any. */
export function hasNextEntries({ entries, offsetInProgress }: Unstable): boolean {
  return offsetInProgress < entries.next
}

/** The snapshot if storage was not handed it yet. */
export function nextSnapshot(unstable: Unstable): Snapshot | undefined {
  return unstable.isSnapshotInProgress ? undefined : unstable.snapshot
}

/**
 * Notes that everything here was handed to storage.
 *
 * @param handsOutAgain Whether entries are handed out anew until they are known to be stored.
 */
export function acceptUnstable(unstable: Unstable, handsOutAgain = false): void {
  if (!handsOutAgain) unstable.offsetInProgress = unstable.entries.next
  unstable.isSnapshotInProgress = unstable.snapshot !== undefined
}

/** Takes in entries, in the place of those from their first index on; tells what was replaced. */
export function truncateAndAppend(
  unstable: Unstable,
  added: readonly Entry[],
): RaftEventData | undefined {
  const { first, next } = unstable.entries
  const index = added[0]?.index ?? next
  unstable.entries.put(added)
  if (index >= next) return undefined
  unstable.offsetInProgress = Math.min(unstable.offsetInProgress, index)
  return { kind: index <= first ? 'unstable-replaced' : 'unstable-truncated', index }
}

/** Notes that the log is stored up to an entry: exactly that one must be here. Tells if it is not. */
export function stableTo(unstable: Unstable, acknowledged: EntryId): RaftEventData | undefined {
  const { entries, snapshot } = unstable
  const { term, index } = acknowledged
  const own = entries.at(index)?.term
  if (own === undefined) {
    const isSnapshot = index < entries.first && index === snapshot?.index
    return { kind: isSnapshot ? 'stable-matches-snapshot' : 'stable-missing', index }
  }
  if (own !== term) {
    return { kind: 'stable-mismatch', acknowledged, unstable: { term: own, index } }
  }
  entries.dropBefore(index + 1)
  unstable.offsetInProgress = Math.max(unstable.offsetInProgress, index + 1)
  return undefined
}

/** Notes that a snapshot is stored. */
export function stableSnapshotTo(unstable: Unstable, index: number): void {
  if (unstable.snapshot?.index !== index) return
  unstable.snapshot = undefined
  unstable.isSnapshotInProgress = false
}
