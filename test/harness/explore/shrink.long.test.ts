import { assert, expect, test } from 'vitest'
import { detectBug, shrinkDetectedBug } from '../../../scripts/bench/bug-detection.ts'
import { SimError } from '../../../src/base/errors.ts'
import { loadScenario } from '../../../src/frontends/files/load-scenario.ts'
import { attempt, reproduceFailure } from '../../../src/harness/explore/failure.ts'
import {
  listOptionalFlags,
  replaceFlag,
  scenarioSize,
} from '../../../src/harness/explore/scenario-size.ts'
import { withoutMachine } from '../../../src/harness/explore/shrink-steps.ts'
import type { FailureFacts } from '../../../src/harness/run/failure.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'
import { findBugs } from '../../../src/world/bugs/registry.ts'

/**
 * Returns whether a scenario fails a check only because of its injected bug. False if it is
 * invalid.
 */
function demonstratesBug(scenario: Scenario, check: FailureFacts): boolean {
  try {
    const failure = reproduceFailure(scenario, check, {})
    if (failure === undefined) return false
    const endsAt = Math.max(scenario.endsAt, failure.at + 1000)
    return attempt({ ...scenario, bugs: [], endsAt }).failures.length === 0
  } catch (error) {
    if (error instanceof SimError) return false
    throw error
  }
}

/** Returns every variant of a scenario with one step, machine or flag removed. */
function smallerByOne(scenario: Scenario): readonly Scenario[] {
  const { steps, machines } = scenario
  return [
    ...steps.map((_, index) => ({ ...scenario, steps: steps.toSpliced(index, 1) })),
    ...listOptionalFlags(scenario).map((flag) => replaceFlag(scenario, flag, null)),
    ...machines.flatMap(({ name }) =>
      machines.flatMap(({ name: substitute }) =>
        substitute === name ? [] : [withoutMachine(scenario, name, substitute)],
      ),
    ),
  ]
}

test.each(['half-is-a-majority', 'watch-gap', 'lease-not-refreshed-on-promote'])(
  'shrinks a fuzz run that detects %s to a minimal scenario of size 8 or less',
  (name) => {
    const [bug] = findBugs([name])
    assert(bug)
    const detection = detectBug(bug, { maxRuns: 50 })
    assert(detection.found)

    const { scenario, failure, size, isMinimal } = shrinkDetectedBug(bug, detection.found.seed, {})

    expect({ isMinimal, isSmall: size <= 8 }).toEqual({ isMinimal: true, isSmall: true })
    expect(demonstratesBug(scenario, failure)).toBe(true)
    expect(smallerByOne(scenario).filter((smaller) => demonstratesBug(smaller, failure))).toEqual(
      [],
    )
  },
)

test('scenarioSize counts extra machines, steps after bootstrap and optional flags', () => {
  const scenario = loadScenario('scenarios/bugs/half-is-a-majority.yaml')

  // Two extra machines, one partition, and --enable-v2.
  expect(scenarioSize(scenario)).toBe(4)
})
