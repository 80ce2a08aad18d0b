// The expectations of these scenarios are what real etcd did. See the README beside them.

import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import { runScenario } from '../../src/index.ts'

const FOLDER = 'test/fixtures/clients'
const OUTCOMES = 'test/fixtures/outcomes'

const listFiles = (folder: string) => readdirSync(folder).map((file) => `${folder}/${file}`)

const files = [FOLDER, OUTCOMES].flatMap((root) =>
  ['agrees', 'differs'].flatMap((folder) => listFiles(`${root}/${folder}`)),
)

test.each(files)('%s has the outcome of real etcd', (file) => {
  const { verdict } = runScenario(loadScenario(file))

  expect(verdict).toMatchObject({ kind: 'passed' })
})

function countPasses(file: string): number {
  const scenario = loadScenario(file)
  const runs = Array.from({ length: 20 }, (_, index) => runScenario(scenario, { seed: index + 1 }))
  return runs.filter(({ verdict }) => verdict.kind === 'passed').length
}

test.each(listFiles(`${OUTCOMES}/differs`))('%s has that outcome with any seed', (file) => {
  expect(countPasses(file)).toBe(20)
})

test('a client logs in again if a lagging member does not know its token', () => {
  expect(countPasses(`${FOLDER}/chance/login-slow-disk.yaml`)).toBe(20)
})

test("the seed decides whether a candidate's watch is on the isolated member", () => {
  const passes = countPasses(`${FOLDER}/chance/elect-handover.yaml`)

  expect(passes).toBeGreaterThan(4)
  expect(passes).toBeLessThan(18)
})
