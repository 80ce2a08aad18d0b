// The expectations of these scenarios are what real etcd did. See the README beside them.

import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import { runScenario } from '../../src/index.ts'

const FOLDER = 'test/fixtures/clients'
const files = ['agrees', 'differs'].flatMap((folder) =>
  readdirSync(`${FOLDER}/${folder}`).map((file) => `${folder}/${file}`),
)

test.each(files)('%s has the outcome of real etcd', (file) => {
  const { verdict } = runScenario(loadScenario(`${FOLDER}/${file}`))

  expect(verdict).toMatchObject({ kind: 'passed' })
})

function countPasses(file: string): number {
  const scenario = loadScenario(`${FOLDER}/${file}`)
  const runs = Array.from({ length: 20 }, (_, index) => runScenario(scenario, { seed: index + 1 }))
  return runs.filter(({ verdict }) => verdict.kind === 'passed').length
}

test('a client logs in again if a lagging member does not know its token', () => {
  expect(countPasses('chance/login-slow-disk.yaml')).toBe(20)
})

test("the seed decides whether a candidate's watch is on the isolated member", () => {
  const passes = countPasses('chance/elect-handover.yaml')

  expect(passes).toBeGreaterThan(4)
  expect(passes).toBeLessThan(18)
})
