import { expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'
import { etcdctl } from '../bare-cluster.ts'

/** Joins m4 at 12 s, and returns the whole seconds until it starts Raft. */
function joinSeconds({ steps = [], ...input }: Partial<ScenarioInput>): number | undefined {
  const join = { at: '12s', join: 'm4' }
  const run = runScenario(
    scenario({ cluster: 3, duration: '35s', ...input, steps: [...steps, join] }),
  )
  expect(run.violations).toEqual([])
  const start = [...run.trace.from(1)].find(
    ({ machine, event }) =>
      machine === 'm4' &&
      event.kind === 'journal.line' &&
      /starting (local )?member/.test(event.text),
  )
  return start && Math.floor(start.t / seconds(1)) - 12
}

test.each([
  ['3.4', 0],
  ['3.5', 7],
  ['3.6', 7],
  ['3.7', 7],
] as const)('on %s, the second voter starts after %d s', (version, delay) => {
  expect(joinSeconds({ 'etcd-version': version, cluster: 1 })).toBe(delay)
})

test('a learner starts at once, because the cluster keeps its quorum', () => {
  const steps = [etcdctl('11s', 'member add m4 --learner --peer-urls=http://10.10.10.4:2380')]
  expect(joinSeconds({ cluster: 1, steps })).toBe(0)
})

test('a join takes 18 s while one of three members is down', () => {
  expect(joinSeconds({ 'etcd-version': '3.5', steps: [{ at: '9s', crash: 'm3' }] })).toBe(18)
})

test.each([
  ['3.5', undefined],
  ['3.6', 28],
] as const)(
  'a frozen member blocks a join only if requests have no timeout: %s',
  (version, delay) => {
    const steps = [{ at: '9s', pause: 'm3' }]
    expect(joinSeconds({ 'etcd-version': version, steps, duration: '45s' })).toBe(delay)
  },
)
