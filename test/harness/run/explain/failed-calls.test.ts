import { expect, test } from 'vitest'
import { renderWalkthrough } from '../../../../src/harness/run/view/walk.ts'
import { runScenario } from '../../../../src/index.ts'
import { longTest } from '../../../support/long-suite.ts'
import { bareWorld, bootstrapSteps, start, summarize, type TimedStep } from './clusters.ts'

const etcdctl = (run: string, via = 'm1', more = {}) => ({ etcdctl: { run, from: via, ...more } })
const THREE = bootstrapSteps(1, 2, 3)
const ONE: TimedStep = [0, start(1, [1])]
const SLOW: TimedStep = [10, { 'slow-disk': { machine: 'leader', by: '3s' } }]

longTest.each<readonly [string, string, readonly TimedStep[]]>([
  [
    'a command times out because the leader has a slow disk',
    'slow-disk m1',
    [...THREE, SLOW, [12, etcdctl('put /a 1', 'm1', { timeout: '2s' })]],
  ],
  [
    'a command is sent to a removed member',
    'member-unavailable m3',
    [...THREE, [10, etcdctl('member remove $m3')], [15, etcdctl('put /a 1', 'm3')]],
  ],
])('%s', (_, cause, steps) => {
  expect(summarize(bareWorld(3, steps))).toEqual([cause])
})

longTest('does not describe a slow disk as resolved while the fault is still active', () => {
  const steps = [SLOW, [12, etcdctl('put /a 1', 'm1', { timeout: '2s' })]] as const
  const later: TimedStep = [25, etcdctl('put /a 2', 'm2')]
  const [diagnosis, ...others] = runScenario(bareWorld(3, [...THREE, ...steps, later])).explain()

  expect(others).toEqual([])
  expect(diagnosis).toMatchObject({ name: 'slow-disk', machine: 'm1', resolvedAt: null })
  expect(diagnosis?.cause).not.toMatch(/resolved/)
})

longTest('reports a slow disk as resolved after the fault ends', () => {
  const write = etcdctl('put /a 1', 'm1', { timeout: '2s' })
  const timedSteps = [...THREE, [12, write]] as const
  const steps = [
    ...timedSteps.map(([second, action]) => ({ at: `${second}s`, ...action })),
    { at: '10s', ...SLOW[1], duration: '10s' },
  ]
  const [diagnosis] = runScenario(bareWorld(3, timedSteps, { duration: '30s', steps })).explain()

  expect(diagnosis?.name).toBe('slow-disk')
  expect(diagnosis?.cause).toMatch(/This was resolved by 20 s\.$/)
})

test('--explain does not report a healthy run when an expectation fails without a diagnosis', () => {
  const world = bareWorld(1, [ONE], { expect: [{ at: '5s', leader: 'none' }] })
  const text = renderWalkthrough(runScenario(world), { explain: true }).join('\n')

  expect(text).toMatch(/ failed {7}Expected \{ at: 5s, leader: none \}, but m1 is leader/)
  expect(text).toMatch(/ cause {8}No diagnosis rule applies\./)
  expect(text).not.toMatch(/No problems found/)
})

test('advises a larger quota when live keys fill the database', () => {
  const input = 'x'.repeat(4_000)
  const writes = Array.from({ length: 16 }, (_, index): TimedStep => {
    return [5 + index, etcdctl(`put /k${index}`, 'm1', { input })]
  })
  const full: TimedStep = [0, start(1, [1], { ETCD_QUOTA_BACKEND_BYTES: '60000' })]
  const [diagnosis] = runScenario(bareWorld(1, [full, ...writes])).explain()

  expect(diagnosis?.cause).toMatch(/mostly with live keys/)
  expect(diagnosis?.fix?.text).toMatch(/^Raise --quota-backend-bytes/)
})

test('reports a compaction at a future revision', () => {
  const steps: readonly TimedStep[] = [ONE, [5, etcdctl('put /a 1')], [6, etcdctl('compaction 14')]]
  const [diagnosis] = runScenario(bareWorld(1, steps)).explain()

  expect(diagnosis?.cause).toMatch(/up to revision 14, which was higher than the current one/)
  expect(diagnosis?.fix?.text).toMatch(/^Use an existing revision/)
})
