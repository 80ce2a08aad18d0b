import { type FailureFacts, isViolation } from '../harness/engine/failure.ts'
import { Simulation } from '../harness/engine/simulation.ts'
import type { SimulationOptions } from '../harness/engine/simulation-options.ts'
import type { Scenario } from '../harness/scenario/scenario.ts'
import { type Decision, decideVerdict } from '../harness/verdict/verdict.ts'

/** Event limit for one attempt. A minute of a healthy cluster takes tens of thousands. */
export const MAX_ATTEMPT_EVENTS = 1_000_000

/** The options that a run needs to reproduce a failure, and that a scenario file cannot hold. */
export type Extensions = Pick<
  SimulationOptions,
  'properties' | 'bugs' | 'failOnKnownBugs' | 'strict' | 'allowViolations'
> & { readonly allowIdleProperties?: boolean }

/** Selects the extensions from options. Built-in bugs are left out, because a scenario lists them. */
export function extensionsOf(options: Extensions): Extensions {
  const { properties = [], bugs = [], failOnKnownBugs = false, allowViolations } = options
  const custom = bugs.filter((bug) => typeof bug !== 'string')
  return {
    properties,
    bugs: custom,
    failOnKnownBugs,
    ...(allowViolations && { allowViolations }),
    allowIdleProperties: true,
  }
}

/** Runs a scenario to its end and decides its verdict. This is cheaper than `runScenario`. */
export function attempt(
  scenario: Scenario,
  extensions: Extensions = {},
): Decision & { readonly run: Simulation } {
  const run = Simulation.start(scenario, { ...extensions, keepSteps: false })
  const end = run.runToEnd({ maxEvents: MAX_ATTEMPT_EVENTS })
  return { ...decideVerdict(run, { end }), run }
}

/**
 * Returns the earliest invariant violation, or else the first failure of etcd or of an expectation,
 * or else the first failure. A failure that a known upstream bug explains is chosen only if there
 * is no other.
 */
export function findMainFailure(all: readonly FailureFacts[]): FailureFacts | undefined {
  const unexplained = all.filter(({ knownBug }) => knownBug === undefined)
  const failures = unexplained.length > 0 ? unexplained : all
  return (
    failures.toSorted((a, b) => a.at - b.at).find(isViolation) ??
    failures.find(({ kind }) => kind === 'system' || kind === 'expectation') ??
    failures[0]
  )
}
