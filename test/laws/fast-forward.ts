// Law: a run has the same trace, fingerprint and verdict with fast-forward on and off.
//
// A run that keeps all its packets skips nothing, so the law needs no switch of its own.

import { assertDefined } from '../../src/base/assert.ts'
import { isSameJson } from '../../src/base/json.ts'
import { type Run, runScenario, type Scenario } from '../../src/index.ts'

export interface Comparison {
  readonly hasSkipped: boolean
  /** The first difference, if there is one. */
  readonly difference?: { readonly fast: unknown; readonly slow: unknown }
}

function hasSkipped(run: Run): boolean {
  const { world } = assertDefined(run.endState() ?? undefined, 'the run is in memory')
  return world.executedEventCount < world.eventCount
}

/** Yields what the two runs must have in common. */
function* observe({ trace, fingerprint, verdict, failures }: Run): Generator<unknown> {
  yield* trace
  yield {
    fingerprint,
    verdict,
    failures: failures.map(({ signature, received }) => [signature, received]),
  }
}

/** Runs a scenario, and if that has skipped anything, runs it again in full. */
export function compareWithFullRun(scenario: Scenario): Comparison {
  const fastRun = runScenario(scenario)
  if (!hasSkipped(fastRun)) return { hasSkipped: false }
  const slowRun = runScenario(scenario, { packets: 'all' })
  if (hasSkipped(slowRun)) throw new Error('A run with all its packets has skipped time.')
  const others = observe(slowRun)
  for (const fast of observe(fastRun)) {
    const slow = others.next().value
    if (!isSameJson(fast, slow)) return { hasSkipped: true, difference: { fast, slow } }
  }
  return { hasSkipped: true }
}
