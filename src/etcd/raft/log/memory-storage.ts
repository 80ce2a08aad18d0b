import { assert } from '../../../base/assert.ts'
import type { ConfState } from '../conf-change.ts'
import type { Snapshot } from '../message.ts'
import type { HardState } from '../ready.ts'
import { NO_MEMBERS } from '../tracker.ts'
import type { Entry } from './entry.ts'
import { EntryList } from './entry-list.ts'
import { limitSize } from './entry-size.ts'
import { COMPACTED, type Storage, UNAVAILABLE } from './storage.ts'

/** Why a storage refused; nothing changed then. */
export type StorageError = 'compacted' | 'snapshot-out-of-date'

const EMPTY_SNAPSHOT: Snapshot = {
  index: 0,
  term: 0,
  confState: NO_MEMBERS.configuration,
  data: '',
}

/**
 * A storage in memory: what a node would find after a crash.
 *
 * Source: etcd-io/raft, storage.go, MemoryStorage.
 */
export class MemoryStorage implements Storage {
  hardState: HardState = { term: 0, vote: 0, commit: 0 }
  private latest: Snapshot = EMPTY_SNAPSHOT
  private list = new EntryList(1)
  /** Term of the last entry that is not held any more. */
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

  /** Adds entries; those from the first index on are replaced, what is compacted already is left out. */
  append(entries: readonly Entry[]): void {
    if (entries.length === 0) return
    const { firstIndex } = this
    const isMissing = ({ index }: Entry): boolean => index >= firstIndex
    const missing = entries.every(isMissing) ? entries : entries.filter(isMissing)
    const first = missing[0]?.index ?? 0
    assert(first <= this.lastIndex + 1, 'a storage is appended to without a gap')
    this.list.put(missing)
  }

  /** Takes a snapshot's place for everything before; refused when a newer one is here. */
  applySnapshot(snapshot: Snapshot): StorageError | undefined {
    if (this.latest.index > 0 && this.latest.index >= snapshot.index) return 'snapshot-out-of-date'
    this.latest = snapshot
    this.list = new EntryList(snapshot.index + 1)
    this.compactedTerm = snapshot.term
    return undefined
  }

  /** Makes a snapshot of the application at an index; refused when it is not newer. */
  createSnapshot(
    index: number,
    confState: ConfState | undefined,
    data: string,
  ): Snapshot | StorageError {
    if (index <= this.latest.index) return 'snapshot-out-of-date'
    assert(index <= this.lastIndex, 'a snapshot is of an index that is held')
    const term = this.term(index)
    this.latest = { index, term, confState: confState ?? this.latest.confState, data }
    return this.latest
  }

  /** Drops everything up to an index, which is at most the last one. */
  compact(index: number): StorageError | undefined {
    if (index < this.firstIndex) return 'compacted'
    assert(index <= this.lastIndex, 'no more is compacted than is held')
    this.compactedTerm = this.term(index)
    this.list.dropBefore(index + 1)
    return undefined
  }

  /** A copy that goes on by itself; entries are shared. */
  clone(): MemoryStorage {
    const copy = Object.assign(new MemoryStorage(), this)
    copy.list = this.list.clone()
    return copy
  }
}
