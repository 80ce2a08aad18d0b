import type { System } from '../../../sim/host/system.ts'
import type { LogEvent } from '../../shared/log-event.ts'
import type { DiscoveryRules } from '../bug-hooks.ts'

export type V2DiscoveryOutcome =
  /** `text` is the initial cluster string: the `name=url` pairs of exactly `size` registrations. */
  | { readonly kind: 'cluster'; readonly text: string }
  /**
   * Other machines hold the first `size` registrations. A proxy gets this outcome only on a
   * recheck; on its first listing it gets `cluster`.
   */
  | { readonly kind: 'full' }
  /** `reason` is the text that etcd logs. It may contain a newline. */
  | { readonly kind: 'failed'; readonly error: V2DiscoveryFailure; readonly reason: string }
  /** The process panics. `line` is the first line of Go's panic output. */
  | { readonly kind: 'panic'; readonly line: string }

/** etcd logs additional advice only for `duplicate-id` and `duplicate-name`. */
export type V2DiscoveryFailure =
  | 'duplicate-id'
  | 'duplicate-name'
  | 'bad-size'
  | 'timeout'
  | 'other'

/**
 * Counts the distinct names in a list of `name=url` pairs. Returns undefined if the list is
 * invalid.
 */
export type CountNames = (text: string) => number | undefined

/** Dependencies of the v2 discovery client. */
export interface V2DiscoveryContext {
  readonly system: System
  readonly log: (event: LogEvent) => void
  readonly countNames: CountNames
  /** Default: the behaviour of real etcd. */
  readonly rules?: DiscoveryRules
}

export function failedOutcome(
  reason: string,
  error: V2DiscoveryFailure = 'other',
): V2DiscoveryOutcome {
  return { kind: 'failed', error, reason }
}
