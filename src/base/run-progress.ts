// Lets the CLI show how far a simulation has come while it keeps its thread from the event loop.
// The listener is global, like the check in interruption.ts, because a command can start
// simulations at any depth. It cannot change a run.

import type { SimTime } from './time.ts'

/** A simulation on its way to the end of its scenario. */
export interface RunInProgress {
  readonly now: SimTime
  readonly scenario: { readonly name: string; readonly endsAt: SimTime }
}

type Listener = (run: RunInProgress) => void

let listener: Listener | undefined

/** Replaces the listener, or removes it. It is called after every 50,000 executed events of a run. */
export function onRunProgress(next: Listener | undefined): void {
  listener = next
}

export function reportRunProgress(run: RunInProgress): void {
  listener?.(run)
}
