import type { SimTime } from '../../../base/time.ts'
import type { Violation } from '../../invariants/invariant.ts'
import type { SaidTrouble } from '../format-diagnosis.ts'

/** How a walkthrough looks. A pure value: the command line reads the terminal, not the renderer. */
export interface WalkOptions {
  /** Columns; lines are never longer. At least 20. */
  readonly width: number
  /** True: ASCII characters only. */
  readonly ascii: boolean
  /** True: with the 16 named colours; without them the text is the same. */
  readonly color: boolean
  /**
   * True: each step says which statement of the document it is, and what real etcd does. Of a run without steps
   * only the troubles are told, or that there are none.
   */
  readonly explain: boolean
  /** What a person says or presses to see the lines of a known beginning; null shows them. */
  readonly opener: string | null
  /** One lane each, in this order, behind the lane of the discovery service. */
  readonly machines: readonly WalkMachine[]
  /** False: the world has no discovery service and the picture no lane for it. */
  readonly discovery: boolean
  /** Shown at the right end of the title line. */
  readonly edition: string
  readonly seed: string
  readonly summary: WalkSummary
}

/** A machine as its lane shows it. */
export interface WalkMachine {
  readonly name: string
  readonly ip: string
}

/** What stands below the picture. */
export interface WalkSummary {
  /** Virtual time at which the run ended. */
  readonly endedAt: SimTime
  readonly checks: readonly WalkCheck[]
  /** Shown in the picture where they happened. */
  readonly violations: readonly Violation[]
  /** How it came to the first of them, in sentences; empty when it is not to be told. */
  readonly course: readonly string[]
  /** Null when there is no token to show. */
  readonly registry: WalkRegistry | null
  readonly fingerprint: string
  /** Why the run did not go as its scenario says, a sentence each; empty when it did. */
  readonly failures: readonly string[]
  /** What went wrong, by time. */
  readonly troubles: readonly SaidTrouble[]
  /** Commands that lead on: one line each. */
  readonly next: readonly string[]
}

/** One check: the claim in a few words and whether it held. */
export interface WalkCheck {
  readonly name: string
  readonly holds: boolean
}

/** The token's list at the end of the run. */
export interface WalkRegistry {
  readonly token: string
  /** True when `_state` stands there. */
  readonly started: boolean
  readonly entries: readonly { readonly url: string; readonly ttlSeconds: number | null }[]
}
