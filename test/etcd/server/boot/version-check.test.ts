import { assert, expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import { etcdctl } from '../bare-cluster.ts'

const SINGLE = { size: 1, spares: 3 }

/** Joins m4 at 12 s, and returns the whole seconds between the start of etcd and that of Raft. */
function joinSeconds({ steps = [], ...input }: Partial<ScenarioInput>): number | undefined {
  const join = { at: '12s', join: 'm4' }
  const run = runScenario(
    scenario({ cluster: 3, duration: '35s', ...input, steps: [...steps, join] }),
  )
  expect(run.violations).toEqual([])
  const records = [...run.trace.from(1)].filter(({ machine }) => machine === 'm4')
  const start = records.find(({ event }) => event.kind === 'etcd.configured')
  const end = records.find(
    ({ event }) => event.kind === 'journal.line' && /starting (local )?member/.test(event.text),
  )
  assert(start !== undefined)
  return end && Math.floor((end.t - start.t) / seconds(1))
}

test.each(
  sampleCases([
    ['3.4', 0],
    ['3.5', 7],
    ['3.6', 7],
    ['3.7', 7],
  ] as const),
)('on %s, the second voter starts after %d s', (version, delay) => {
  expect(joinSeconds({ 'etcd-version': version, cluster: SINGLE })).toBe(delay)
})

longTest('a learner starts at once, because the cluster keeps its quorum', () => {
  const steps = [etcdctl('11s', 'member add m4 --learner --peer-urls=http://10.10.10.4:2380')]
  expect(joinSeconds({ cluster: SINGLE, steps })).toBe(0)
})

longTest('a join takes 18 s while one of three members is down', () => {
  expect(joinSeconds({ 'etcd-version': '3.5', steps: [{ at: '9s', crash: 'm3' }] })).toBe(18)
})

longTest.each([
  ['3.4', undefined],
  ['3.5', undefined],
  ['3.6', 28],
  ['3.7', 28],
] as const)(
  'a paused member blocks a join only if requests have no timeout: %s',
  (version, delay) => {
    const steps = [{ at: '12s', pause: 'm3' }]
    expect(joinSeconds({ 'etcd-version': version, steps, duration: '45s' })).toBe(delay)
  },
)

longTest('a paused member that is asked first for the member list adds 10 s', () => {
  expect(joinSeconds({ steps: [{ at: '9s', pause: 'm1' }], duration: '55s' })).toBe(38)
})

longTest('a join that is refused does not try again on a paused machine', () => {
  const steps = [
    { at: '5s', pause: 'm3' },
    { at: '12s', join: 'm4' },
  ]
  const { trace } = runScenario(
    scenario({ 'etcd-version': '3.4', cluster: 3, steps, duration: '25s' }),
  )
  const machines = [...trace.from(1)].flatMap(({ event }) =>
    event.kind === 'action.applied' && event.action.kind === 'etcdctl' ? event.action.from : [],
  )

  expect(new Set(machines)).toEqual(new Set(['m1', 'm2']))
})
