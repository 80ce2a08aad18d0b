import { assert } from '../../../base/assert.ts'
import type { ConfState } from '../conf-change.ts'
import type { Snapshot } from '../message.ts'
import type { HardState } from '../ready.ts'
import { NO_MEMBERS } from '../tracker.ts'
import type { Entry } from './entry.ts'
import { EntryList } from './entry-list.ts'
import { limitSize } from './entry-size.ts'
import { COMPACTED, type Storage, UNAVAILABLE } from './storage.ts'

/** The reason why an operation was rejected. The storage is unchanged. */
export type StorageError = 'compacted' | 'snapshot-out-of-date'

const EMPTY_SNAPSHOT: Snapshot = {
  index: 0,
  term: 0,
  confState: NO_MEMBERS.configuration,
  data: '',
}

/** An in-memory `Storage`, with the operations that etcd uses on the MemoryStorage of etcd-io/raft. */
export class MemoryStorage implements Storage {
  hardState: HardState = { term: 0, vote: 0, commit: 0 }
  private latest: Snapshot = EMPTY_SNAPSHOT
  private list = new EntryList(1)
  /** The term at `firstIndex - 1`. */
  private compactedTerm = 0

  get confState(): ConfState {
    return this.latest.confState
  }

  get firstIndex(): number {
    return this.list.first
  }

  get lastIndex(): number {
    return this.list.next - 1
  }

  term(index: number): number {
    const compacted = this.firstIndex - 1
    if (index === compacted) return this.compactedTerm
    return this.list.at(index)?.term ?? (index < compacted ? COMPACTED : UNAVAILABLE)
  }

  entries(low: number, high: number, maxSize: number): readonly Entry[] {
    return limitSize(this.list.slice(low, high), maxSize)
  }

  snapshot(): Snapshot | undefined {
    return this.latest
  }

  setHardState(state: HardState): void {
    this.hardState = state
  }

  /** Adds entries, replacing any at or after the first one. Skips compacted indexes. */
  append(entries: readonly Entry[]): void {
    if (entries.length === 0) return
    const { firstIndex } = this
    const isRetained = ({ index }: Entry): boolean => index >= firstIndex
    const retained = entries.every(isRetained) ? entries : entries.filter(isRetained)
    const first = retained[0]?.index ?? 0
    assert(first <= this.lastIndex + 1, 'appended entries leave no gap in storage')
    this.list.put(retained)
  }

  /** Replaces the whole log with a snapshot, which must be newer than the current one. */
  applySnapshot(snapshot: Snapshot): StorageError | undefined {
    if (this.latest.index > 0 && this.latest.index >= snapshot.index) return 'snapshot-out-of-date'
    this.latest = snapshot
    this.list = new EntryList(snapshot.index + 1)
    this.compactedTerm = snapshot.term
    return undefined
  }

  /** Records a snapshot of the application's state at `index`. Does not compact the log. */
  createSnapshot(
    index: number,
    confState: ConfState | undefined,
    data: string,
  ): Snapshot | StorageError {
    if (index <= this.latest.index) return 'snapshot-out-of-date'
    assert(index <= this.lastIndex, 'the snapshot index is in the log')
    const term = this.term(index)
    this.latest = { index, term, confState: confState ?? this.latest.confState, data }
    return this.latest
  }

  /** Discards the entries up to and including `index`. */
  compact(index: number): StorageError | undefined {
    if (index < this.firstIndex) return 'compacted'
    assert(index <= this.lastIndex, 'the compaction index is in the log')
    this.compactedTerm = this.term(index)
    this.list.dropBefore(index + 1)
    return undefined
  }

  /** Returns an independent copy. Entries are shared. */
  clone(): MemoryStorage {
    const copy = Object.assign(new MemoryStorage(), this)
    copy.list = this.list.clone()
    return copy
  }
}
