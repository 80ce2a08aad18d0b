import { expect, test } from 'vitest'
import { formatCheckId, listFailures, runToEnd } from '../../../src/harness/explore/failure.ts'
import { scenarioSize } from '../../../src/harness/explore/scenario-size.ts'
import { loadScenario } from '../../../src/load-scenario.ts'
import { BUG_NAMES } from '../../../src/world/bugs/registry.ts'

test.each(BUG_NAMES)('%s: its scenario fails with the bug and passes without it', (name) => {
  const scenario = loadScenario(`scenarios/bugs/${name}.yaml`)

  const failedChecks = listFailures(runToEnd(scenario, [])).map(({ check }) => formatCheckId(check))
  const controlFailures = listFailures(runToEnd({ ...scenario, bugs: [] }, []))

  expect(scenario.bugs).toEqual([name])
  expect(failedChecks).toContain(scenario.expectedFailure)
  expect(controlFailures).toEqual([])
  expect(scenarioSize(scenario)).toBeLessThanOrEqual(12)
})
