// The counterpart of test/property/sabotage.test.ts: the evidence that a pass needs must not depend on luck.
// The built-in scenarios and the documented examples pass with any seed, unless they fix theirs.
// A scenario with an injected bug may not: its steps must force the situation that shows the bug.

import { expect, test } from 'vitest'
import { simulate } from '../../src/frontends/testing/testing.ts'
import { builtinPath, builtinScenarios } from '../../src/harness/files/package.ts'
import type { ScenarioArgument } from '../../src/harness/scenario/build.ts'
import { parseScenarioWithWarnings } from '../../src/harness/scenario/parse.ts'
import { runScenario, type Scenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import { BUG_NAMES } from '../../src/world/bugs/registry.ts'
import { listDocumentedScenarios } from '../support/documented-scenarios.ts'
import { IS_FULL_SUITE, propertyRuns } from '../support/long-suite.ts'
import { DOCUMENTED_APPLICATIONS } from './sabotage/applications.ts'

const listSeeds = (length: number) => Array.from({ length }, (_, index) => String(index + 1))

const SEEDS = listSeeds(IS_FULL_SUITE ? propertyRuns(100) : 3)
const SEEDS_FOR_BUGS = listSeeds(Math.max(25, SEEDS.length))

const SCENARIOS = [
  ...[...builtinScenarios(), ...BUG_NAMES.map((name) => `bugs/${name}`)].map((name) =>
    loadScenario(builtinPath(name), name),
  ),
  ...listDocumentedScenarios().flatMap(
    ({ name, text }) =>
      parseScenarioWithWarnings(text, { file: name, read: () => undefined }).variants,
  ),
]

const hasInjectedBug = ({ bugs, steps }: Scenario): boolean =>
  bugs.length > 0 || steps.some(({ actions }) => actions.some(({ kind }) => kind === 'bug'))

/** Describes each run that does not end as the scenario says: by passing, or with its `expected-failure`. */
function listUnexpectedRuns(scenario: Scenario, seeds: readonly string[]): readonly string[] {
  const expected = scenario.expectedFailure === null ? 'passed' : 'expected-failure'
  return seeds.flatMap((seed) => {
    const { verdict, failures } = runScenario(scenario, { seed })
    if (verdict.kind === expected) return []
    const messages = failures.map(({ message }) => message)
    return [`seed ${seed}: ${[JSON.stringify(verdict), ...messages].join('\n')}`]
  })
}

test.each(SCENARIOS.filter((scenario) => !scenario.fixedSeed && !hasInjectedBug(scenario)))(
  '$file passes with any seed',
  (scenario) => {
    expect(listUnexpectedRuns(scenario, SEEDS)).toEqual([])
  },
)

test.each(SCENARIOS.filter(hasInjectedBug))('$file shows its bug with any seed', (scenario) => {
  expect(listUnexpectedRuns(scenario, SEEDS_FOR_BUGS)).toEqual([])
})

test.each(DOCUMENTED_APPLICATIONS)(
  '$name passes with any seed',
  async ({ scenario, options, body }) => {
    // With `faults`, as under `check`, the body may heal although nothing was injected.
    for (const seed of SEEDS)
      await simulate(
        scenario as ScenarioArgument,
        { ...options, seed, faults: [], echo: false },
        body,
      )
  },
)
