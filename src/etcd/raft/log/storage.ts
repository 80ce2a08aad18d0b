import type { ConfState } from '../conf-change.ts'
import type { Snapshot } from '../message.ts'
import type { HardState } from '../ready.ts'
import type { Entry } from './entry.ts'

/** Returned instead of a term for an index that has been compacted. */
export const COMPACTED = -1
/** Returned instead of a term for an index past the end of the log. */
export const UNAVAILABLE = -2

/** A node's read-only view of its durable state. The application does the writing. */
export interface Storage {
  readonly hardState: HardState
  readonly confState: ConfState
  /** The lowest index that has not been compacted. The term at `firstIndex - 1` is also known. */
  readonly firstIndex: number
  /** `firstIndex - 1` if there are no entries. */
  readonly lastIndex: number
  /** Returns the term at `index`, or `COMPACTED` or `UNAVAILABLE`. */
  term(index: number): number
  /**
   * Returns the entries in `[low, high)` that fit in `maxSize` encoded bytes, but at least one. The
   * range is not empty and lies within the log.
   */
  entries(low: number, high: number, maxSize: number): readonly Entry[]
  /** Returns the latest snapshot, or undefined if it is temporarily unavailable. */
  snapshot(): Snapshot | undefined
}
