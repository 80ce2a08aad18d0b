import type { StoreError } from '../../v2store/error.ts'
import type { StoreEvent } from '../../v2store/event.ts'

/** The result of applying an entry. It is the same on every member. */
export type ApplyResult =
  | { readonly kind: 'event'; readonly event: StoreEvent }
  | { readonly kind: 'error'; readonly error: StoreError }
  /** A membership change took effect at this log index. */
  | { readonly kind: 'index'; readonly index: number }
  /** No data to return: a SYNC, a config change, or the removal of an unknown member. */
  | { readonly kind: 'done' }

export const APPLY_DONE: ApplyResult = { kind: 'done' }
