import { expect, test } from 'vitest'
import { loadScenario } from '../../../src/harness/files/load-scenario.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'
import { attempt } from '../../../src/search/attempt.ts'
import { BUG_NAMES } from '../../../src/world/bugs/registry.ts'
import { sampleCases } from '../../support/long-suite.ts'

test.each(
  sampleCases(BUG_NAMES, ['assume-dead-means-new', 'single-node-early-ack', 'short-log-elected']),
)('%s: its scenario fails with the bug and passes without it', (name) => {
  const scenario = loadScenario(`scenarios/bugs/${name}.yaml`)

  const { verdict } = attempt(scenario)
  const controlFailures = attempt({ ...scenario, bugs: [] }).failures

  expect(scenario.bugs).toEqual([name])
  expect(verdict).toMatchObject({ kind: 'expected-failure' })
  expect(controlFailures).toEqual([])
})

test('a violation by a watcher of all keys says so, instead of printing its NUL key', () => {
  const text = `
    cluster: 1
    bugs: [watch-skips-history]
    steps:
      - { at: 5s, etcdctl: put k 1 }
      - { at: 6s, etcdctl: 'watch "" --prefix --rev=2' }
      - { at: 7s, etcdctl: put k 2 }
    duration: 8s`

  const { violations } = runScenario(parseScenario(text, { file: 'w.yaml', read: () => undefined }))

  expect(violations.map(({ message }) => message)).toEqual([
    'On m1, the watcher on all keys missed the put of k at revision 2.',
  ])
})
