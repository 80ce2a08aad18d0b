// Analysis of fuzz runs. `shrink` reduces a failing scenario to a minimal one that fails the same
// check, by delta debugging. shrinker.ts drives the search, shrink-steps.ts has the
// transformations, scenario-size.ts defines the size to minimize, and failure.ts decides whether
// two runs fail in the same way.
//
// bug-detection.ts and coverage.ts measure the fuzzer itself: which injected bugs it detects, and
// which faults and events it reaches.

import { throwIssue } from '../../base/errors.ts'
import { withSeed } from '../fuzz/generate.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type CheckFailure, formatCheckId, listFailures, runToEnd } from './failure.ts'
import { scenarioSize } from './scenario-size.ts'
import { resolveAliases } from './shrink-steps.ts'
import { Shrinker, type ShrinkerOptions } from './shrinker.ts'

export interface ShrinkOptions extends ShrinkerOptions {
  /** The failing seed. Default: the scenario's seed. */
  readonly seed?: string
  /** Bugs to inject in addition to those of the scenario. */
  readonly bugs?: readonly string[]
}

/** The smallest failing scenario that was found. */
export interface ShrinkResult {
  readonly scenario: Scenario
  readonly failure: CheckFailure
  /** See `scenarioSize`. */
  readonly size: number
  readonly tries: number
  /** Whether removing any single machine, step or flag makes the failure disappear. */
  readonly isMinimal: boolean
}

/**
 * Removes everything that a failing scenario does not need to fail the same check: time after the
 * failure, machines, faults, requests and etcd flags. Then it shortens waits and rounds times. The
 * result may have a different seed.
 *
 * If bugs are injected, the result must also pass without them, so that it demonstrates the bug.
 *
 * Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input".
 *
 * @throws {SimError} SHRINK_NO_FAILURE if the scenario passes.
 */
export function shrink(scenario: Scenario, options: ShrinkOptions = {}): ShrinkResult {
  const { bugs: extraBugs = [], seed = scenario.seed } = options
  const bugs = [...new Set([...scenario.bugs, ...extraBugs])]
  const { fuzz: _, ...initial } = {
    ...withSeed(scenario, seed),
    seed,
    bugs,
    file: null,
    expectedFailure: null,
  }
  const run = runToEnd(initial, [])
  const [first] = listFailures(run)
  if (first === undefined) {
    return throwIssue({
      code: 'SHRINK_NO_FAILURE',
      message: `The scenario passes with seed ${seed}, so there is nothing to shrink.`,
      hint: 'Pass a failing seed, as reported by `run` or `fuzz`: `--seed 17`.',
    })
  }
  const shrinker = new Shrinker(initial, first, options)
  shrinker.try(resolveAliases(initial, run.trace))
  shrinker.run()
  const { best, failure, tries, isMinimal } = shrinker
  return { scenario: best, failure, size: scenarioSize(best), tries, isMinimal }
}

/** Gives a shrunk scenario its name, title, source and expected failure. */
export function labelShrunkScenario({ scenario, failure }: ShrinkResult, from: string): Scenario {
  const check = formatCheckId(failure.check)
  return {
    ...scenario,
    name: 'shrunk',
    title: `Minimal scenario that fails ${check}`,
    source: from,
    expectedFailure: check,
  }
}
