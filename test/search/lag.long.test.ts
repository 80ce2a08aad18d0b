// The generated faults that keep one member behind.

import { expect, test } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { seconds } from '../../src/base/time.ts'
import { Simulation } from '../../src/index.ts'
import { profileCluster } from '../../src/search/faults/cluster-profile.ts'
import {
  createFaultSpace,
  endOfSteps,
  type FaultOptions,
  toMicros,
} from '../../src/search/faults/space.ts'
import { drawClusterFaults, drawLag } from '../../src/search/strategies/random.ts'
import { listSeeds, parseText } from './subjects.ts'

const simulation = Simulation.start(parseText('cluster: 3\nduration: 2m'))
simulation.runToEnd()
const cluster = profileCluster(simulation, { origin: 0, end: simulation.now })

const createSpace = (options: FaultOptions) =>
  createFaultSpace(cluster.machines, options, undefined, cluster, 'scenario')

const drawLags = (options: FaultOptions = {}) =>
  listSeeds(200).flatMap((seed) => drawLag(createSpace(options), new Random(seed)))

test('a lag slows any kind of file, or both the WAL and the database, for up to half of the run', () => {
  const disks = drawLags().flatMap(({ steps }) => steps[0]?.['slow-disk'] ?? [])

  expect(new Set(disks.map(({ file }) => file))).toEqual(
    new Set(['wal', 'database', 'defrag', 'snapshot', undefined]),
  )
  expect(Math.max(...disks.map(({ by }) => toMicros(by)))).toBeGreaterThan(seconds(50))
})

test('some lags stall one operation after another', () => {
  const counts = drawLags().map(
    ({ steps: [first] }) => toMicros(first?.duration) / toMicros(first?.['slow-disk']?.by),
  )

  expect(new Set(counts)).toEqual(new Set([1, 3, 5]))
})

test('the leader lags only after it has been elected', () => {
  const listStarts = (options: FaultOptions) =>
    drawLags(options).flatMap(({ host, at }) => (host === 'leader' ? at : []))

  expect(Math.min(...listStarts({}))).toBeGreaterThan(cluster.firstLeaderAt)
  expect(Math.min(...listStarts({}))).toBeLessThan(seconds(5))
  expect(listStarts({ within: '2s' })).toEqual([])
})

test('a slow defragmentation comes with the command that starts it', () => {
  for (const { steps } of drawLags())
    expect(steps.some(({ etcdctl }) => etcdctl)).toBe(steps[0]?.['slow-disk']?.file === 'defrag')
})

test.each<FaultOptions>([{ etcdVersion: '0.4' }, { exclude: ['slow-disk'] }, { kinds: ['pause'] }])(
  'no member lags with %j',
  (options) => {
    expect(drawLags(options)).toEqual([])
  },
)

test('the last delayed fsync ends within the maximum duration', () => {
  const lengths = drawLags({ maxDuration: '10s' }).map(({ at, steps }) => endOfSteps(steps) - at)

  expect(Math.max(...lengths)).toBe(seconds(10))
})

test('the other faults of such a run start during the lag, and some hit the same member', () => {
  const runs = drawLags().map((lag, index) => ({
    lag,
    steps: drawClusterFaults(createSpace({}), new Random(`${index}`), [lag]).map(
      ([first]) => first,
    ),
  }))

  for (const { lag, steps } of runs) {
    const starts = steps.map((step) => toMicros(step?.at))
    expect(starts.filter((at) => at < lag.at || at > endOfSteps(lag.steps))).toEqual([])
  }
  const others = runs.flatMap(({ lag, steps }) => steps.filter((step) => step !== lag.steps[0]))
  expect(JSON.stringify(others)).toContain('slow-leader')
})
