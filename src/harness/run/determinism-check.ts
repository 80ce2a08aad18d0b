import { type Divergence, firstDivergence } from '../../analysis/render/divergence.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type Run, type RunOptions, runScenario } from './run.ts'

/** The result of comparing two runs of the same scenario and seed. */
export type DeterminismResult =
  | { readonly kind: 'same' }
  /** The traces differ. */
  | { readonly kind: 'diverged'; readonly divergence: Divergence }
  /**
   * The traces are equal but the fingerprints differ, because of unrecorded packets, timers or
   * random draws.
   */
  | { readonly kind: 'fingerprint-mismatch'; readonly first: string; readonly second: string }

/**
 * Runs a scenario again and compares every event with the first run. The runs diverge if a custom
 * program or invariant depends on anything other than its state and input.
 * @param options The options of the first run.
 * @param runOnce Performs the second run. Default: `runScenario`.
 */
export function checkDeterminism(
  first: Run,
  options: RunOptions,
  runOnce: (scenario: Scenario, options: RunOptions) => Run = runScenario,
): DeterminismResult {
  const second = runOnce(first.scenario, options)
  const divergence = firstDivergence(first.trace, second.trace)
  if (divergence !== undefined) return { kind: 'diverged', divergence }
  if (first.fingerprint === second.fingerprint) return { kind: 'same' }
  return { kind: 'fingerprint-mismatch', first: first.fingerprint, second: second.fingerprint }
}
