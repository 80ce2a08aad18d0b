// Faults at disk steps: in both strategies, and in the generated scenarios of crash recovery.

import { expect, test, vi } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { listDiskSteps } from '../../src/etcd/server/profile.ts'
import { recordsOf } from '../../src/harness/engine/run-view.ts'
import { Simulation } from '../../src/harness/engine/simulation.ts'
import type { Step } from '../../src/harness/scenario/schema.ts'
import { runScenario, scenario } from '../../src/index.ts'
import { RECOVERIES } from '../../src/search/clusters/crash-recovery.ts'
import { generateScenario } from '../../src/search/clusters/generate.ts'
import { collectCoverage, listCoveragePoints } from '../../src/search/coverage.ts'
import { profileCluster } from '../../src/search/faults/cluster-profile.ts'
import { createFaultSpace, type FaultOptions } from '../../src/search/faults/space.ts'
import { generateCases } from '../../src/search/generated.ts'
import { listEveryStep } from '../../src/search/strategies/every-step.ts'
import { drawClusterFaults } from '../../src/search/strategies/random.ts'

function run(faults: readonly Step[] = []): Simulation {
  const steps = [
    { at: '4s', etcdctl: 'put a 1', repeat: 3, every: '1ms' },
    { at: '5s', etcdctl: { run: 'snapshot save backup.db', to: 'm1' } },
    { at: '6s', etcdutl: { run: 'snapshot restore backup.db', from: 'm1' } },
    ...faults.map((step) => ({ at: '0s', ...step })),
  ]
  const cluster = { size: 1, flags: ['--snapshot-count=5'] }
  const simulation = Simulation.start(scenario({ cluster, steps, duration: '20s' }))
  simulation.runUntil(7e6)
  return simulation
}

const cluster = profileCluster(run(), { origin: 0, end: 7e6 })
const createSpace = (options: FaultOptions) =>
  createFaultSpace(['m1'], options, undefined, cluster, 'scenario')

const listHalts = (faults: readonly Step[]) =>
  recordsOf(run(faults), 'disk.step')
    .slice(-1)
    .map(({ t, machine, event }) => ({ at: t, machine, step: event.step }))

test('every step kills a process once at each disk step of the baseline', () => {
  const faults = listEveryStep(createSpace({}), 1).filter(({ spec }) => spec.kind === 'kill')
  const halts = faults.flatMap(({ steps }) => listHalts(steps))
  const format = (list: readonly object[]) => list.map((one) => JSON.stringify(one)).sort()

  expect(format(halts)).toEqual(format(cluster.diskSteps))
  expect(halts.map(({ step }) => step)).toEqual(
    expect.arrayContaining(['create-wal', 'wal-append', 'snapshot-file', 'restore-index']),
  )
})

test('random faults reach each kind of disk step, and stay within their period', () => {
  const space = createSpace({ kinds: ['crash'], max: 1, after: '3s' })
  const faults = Array.from({ length: 200 }, (_, seed) =>
    drawClusterFaults(space, new Random(`${seed}`)).flat(),
  ).filter(([step]) => Object(step?.when).kind === 'disk.step')

  expect(new Set(faults.flatMap(listHalts).map(({ step }) => step))).toEqual(
    new Set(cluster.diskSteps.flatMap(({ at, step }) => (at >= 3e6 ? step : []))),
  )
})

test.for(['3.4', '3.7'] as const)('150 seeds plan every disk step of etcd %s', (etcdVersion) => {
  const fuzz = { etcdVersion, kinds: ['crash-recovery'] } as const
  const planned = Array.from({ length: 150 }, (_, seed) => generateScenario(fuzz, `${seed}`))
    .flatMap(({ input }) => input.steps ?? [])
    .flatMap(({ when }) => Object(when).step ?? [])

  expect(new Set(planned)).toEqual(new Set(listDiskSteps(etcdVersion)))
})

test('the coverage has a point for each step with each recovery', () => {
  const fuzz = { etcdVersion: '3.6', kinds: ['crash-recovery'] } as const
  const isPair = (point: string) => point.includes('+')
  const reached = Array.from({ length: 10 }, (_, seed) => generateCases(fuzz, `${seed}`).run())
    .flatMap((result) => collectCoverage(result.run))
    .filter(isPair)

  expect(listCoveragePoints(fuzz).filter(isPair)).toHaveLength(78)
  expect(listCoveragePoints({ etcdVersion: '3.6' }).filter(isPair)).toEqual([])
  expect(new Set(reached.map((pair) => pair.split('+')[1]))).toEqual(new Set(RECOVERIES))
})

test('appends are split, except in a scenario that interrupts a first start', () => {
  const fuzz = { etcdVersion: '3.5', kinds: ['crash-recovery'] } as const
  const steps = Array.from({ length: 300 }, (_, seed) => generateScenario(fuzz, `${seed}`).input)
    .filter(({ limits }) => limits?.['message-bytes'] !== undefined)
    .flatMap((input) => input.steps ?? [])
    .flatMap(({ when }) => Object(when).step ?? [])

  expect(steps).toContain('snapshot-file')
  expect(steps).not.toContain('create-wal')
})

test('the coverage does not read the restarts that were fast-forwarded', () => {
  const cluster = { size: 1, flags: ['--no-such-flag'] }
  const run = runScenario(scenario({ cluster, 'allow-etcd-failure': true, duration: '8d' }))
  const generated = { ...run, scenario: { ...run.scenario, fuzz: { etcdVersion: '3.6' } } } as const
  const readAll = vi.spyOn(run.trace, 'of')

  expect(collectCoverage(generated)).toEqual([])
  expect(readAll).not.toHaveBeenCalled()
})
