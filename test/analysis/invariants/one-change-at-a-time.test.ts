import { expect, test } from 'vitest'
import { runScenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'

test('reports a second membership change before anything is lost', () => {
  const scenario = loadScenario('scenarios/bugs/two-changes-at-once.yaml')
  const [first] = runScenario(scenario).violations
  expect(first).toMatchObject({ invariant: 'one-change-at-a-time', data: { machines: ['m1'] } })
  expect(runScenario({ ...scenario, bugs: [] }).violations).toEqual([])
})
