// The counterpart of test/property/sabotage.test.ts: the evidence that a pass needs must not depend on luck.
// The built-in scenarios and the documented examples pass with any seed, unless they fix theirs.

import { expect, test } from 'vitest'
import { simulate } from '../../src/frontends/testing/testing.ts'
import { builtinPath, builtinScenarios } from '../../src/harness/files/package.ts'
import type { ScenarioArgument } from '../../src/harness/scenario/build.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { runScenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import { listDocumentedScenarios } from '../support/documented-scenarios.ts'
import { IS_FULL_SUITE, propertyRuns } from '../support/long-suite.ts'
import { DOCUMENTED_APPLICATIONS } from './sabotage/applications.ts'

const SEEDS = Array.from({ length: IS_FULL_SUITE ? propertyRuns(100) : 3 }, (_, index) =>
  String(index + 1),
)

const SCENARIOS = [
  ...builtinScenarios().map((name) => loadScenario(builtinPath(name), name)),
  ...listDocumentedScenarios().map(({ name, text }) =>
    parseScenario(text, { file: name, read: () => undefined }),
  ),
]

test.each(SCENARIOS.filter(({ fixedSeed }) => !fixedSeed))(
  '$file passes with any seed',
  (scenario) => {
    const failures = SEEDS.flatMap((seed) =>
      runScenario(scenario, { seed }).failures.map(({ message }) => `seed ${seed}: ${message}`),
    )

    expect(failures).toEqual([])
  },
)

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
