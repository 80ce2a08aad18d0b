import { expect, test } from 'vitest'
import { attempt } from '../../../src/harness/explore/failure.ts'
import { scenarioSize } from '../../../src/harness/explore/scenario-size.ts'
import { runScenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/load-scenario.ts'
import { BUG_NAMES } from '../../../src/world/bugs/registry.ts'
import { sampleCases } from '../../support/long-suite.ts'

test.each(sampleCases(BUG_NAMES))(
  '%s: its scenario fails with the bug and passes without it',
  (name) => {
    const scenario = loadScenario(`scenarios/bugs/${name}.yaml`)

    const { verdict } = attempt(scenario)
    const controlFailures = attempt({ ...scenario, bugs: [] }).failures

    expect(scenario.bugs).toEqual([name])
    expect(verdict).toMatchObject({ kind: 'expected-failure' })
    expect(controlFailures).toEqual([])
    expect(scenarioSize(scenario)).toBeLessThanOrEqual(12)
  },
)

test('a fix can be tried that moves a data directory while its unit has restarted etcd', () => {
  const run = runScenario(loadScenario('scenarios/bugs/rejoin-empty-directory.yaml'))

  expect(run.verifyFixes()).not.toEqual([])
})
