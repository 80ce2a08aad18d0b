import type { ConfChange } from '../conf-change.ts'

export type EntryKind = 'normal' | 'conf-change' | 'conf-change-v2'

/**
 * An immutable log entry, shared between logs, messages and storage.
 *
 * Every new leader appends an empty normal entry, which applications skip.
 */
export interface Entry {
  readonly kind: EntryKind
  /** 0 in a proposal; the leader assigns it. */
  readonly term: number
  /** Starts at 1. 0 in a proposal. */
  readonly index: number
  /** The payload of a normal entry, one character per byte. Empty in a configuration change. */
  readonly data: string
  /** Undefined in a normal entry. */
  readonly change: ConfChange | undefined
}

/** Identifies an entry: two entries with the same term and index are the same entry. */
export interface EntryId {
  readonly term: number
  readonly index: number
}

/** An empty proposal, with no term or index yet. */
export const EMPTY_ENTRY: Entry = {
  kind: 'normal',
  term: 0,
  index: 0,
  data: '',
  change: undefined,
}

export const NO_ENTRIES: readonly Entry[] = []
