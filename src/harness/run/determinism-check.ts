import { type Divergence, firstDivergence } from '../../analysis/render/divergence.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type Run, type RunOptions, runScenario } from './run.ts'

/** How a second run of the same compares. */
export type Repetition =
  | { readonly kind: 'same' }
  /** The chronicles differ. */
  | { readonly kind: 'diverged'; readonly divergence: Divergence }
  /** The chronicles are the same: packets, timers or draws that nobody tells of differ. */
  | { readonly kind: 'unseen'; readonly first: string; readonly second: string }

/**
 * Runs a scenario a second time and compares every event with those of the first run: they differ when a program
 * or an invariant of one's own looks at anything but its state and its input.
 *
 * @param options Those of the first run.
 * @param runOnce What makes the second run; `runScenario` when left out.
 *
 * @example
 * ```ts
 * import { repeatRun, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const first = runScenario(loadScenario('scenarios/new-cluster.yaml'))
 * if (repeatRun(first, {}).kind !== 'same') throw new Error('Something is no function of the seed.')
 * ```
 */
export function checkDeterminism(
  first: Run,
  options: RunOptions,
  runOnce: (scenario: Scenario, options: RunOptions) => Run = runScenario,
): Repetition {
  const second = runOnce(first.scenario, options)
  const divergence = firstDivergence(first.trace, second.trace)
  if (divergence !== undefined) return { kind: 'diverged', divergence }
  if (first.fingerprint === second.fingerprint) return { kind: 'same' }
  return { kind: 'unseen', first: first.fingerprint, second: second.fingerprint }
}
