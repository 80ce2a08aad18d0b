import type { ConfState } from '../../../../src/etcd/raft/conf-change.ts'
import type { Entry } from '../../../../src/etcd/raft/log/entry.ts'
import type { MemoryStorage } from '../../../../src/etcd/raft/log/memory-storage.ts'
import type { Storage } from '../../../../src/etcd/raft/log/storage.ts'
import type { Snapshot } from '../../../../src/etcd/raft/message.ts'
import type { HardState } from '../../../../src/etcd/raft/ready.ts'

/**
 * A storage wrapper whose `snapshot` returns the application's latest snapshot, regardless of
 * compaction.
 */
export class HistoryStorage implements Storage {
  readonly #storage: MemoryStorage
  readonly #history: readonly Snapshot[]

  constructor(storage: MemoryStorage, history: readonly Snapshot[]) {
    this.#storage = storage
    this.#history = history
  }

  get hardState(): HardState {
    return this.#storage.hardState
  }

  get confState(): ConfState {
    return this.#storage.confState
  }

  get firstIndex(): number {
    return this.#storage.firstIndex
  }

  get lastIndex(): number {
    return this.#storage.lastIndex
  }

  term(index: number): number {
    return this.#storage.term(index)
  }

  entries(low: number, high: number, maxSize: number): readonly Entry[] {
    return this.#storage.entries(low, high, maxSize)
  }

  snapshot(): Snapshot | undefined {
    return this.#history.at(-1)
  }
}
