import type { System } from '../../sim/host/system.ts'
import type { DiscoveryRules } from './bug-hooks.ts'

/** How discovery ends. */
export type SizedOutcome =
  /** `text`: `name=url` pairs of exactly as many registrations as the size says. */
  | { readonly kind: 'cluster'; readonly text: string }
  /** Others have all places. A proxy hears this only after a wait: before, a full cluster is one. */
  | { readonly kind: 'full' }
  /** `reason` as etcd prints it; it can hold a line break. */
  | { readonly kind: 'failed'; readonly error: SizedFailure; readonly reason: string }
  /** The process panics; the line is the first of what Go prints. */
  | { readonly kind: 'panic'; readonly line: string }

/** Kinds of failures; only of the first two etcd says more than the reason. */
export type SizedFailure = 'duplicate-id' | 'duplicate-name' | 'bad-size' | 'unanswered' | 'other'

/** Prints a line: level, package, text. */
export type SizedSay = (level: 'I' | 'N' | 'E', source: string, text: string) => void

/** Counts the names in a list of `name=url` pairs; undefined when it cannot be read. */
export type CountNames = (text: string) => number | undefined

/** What the client needs besides its state. */
export interface SizedTools {
  readonly system: System
  readonly say: SizedSay
  readonly countNames: CountNames
  /** Those of the real software when left out. */
  readonly rules?: DiscoveryRules
}

/** The outcome of a client that gives up. */
export function failed(reason: string, error: SizedFailure = 'other'): SizedOutcome {
  return { kind: 'failed', error, reason }
}
