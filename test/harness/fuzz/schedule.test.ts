import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { FAULT_GENERATORS } from '../../../src/harness/fuzz/generators.ts'
import { FuzzRandom } from '../../../src/harness/fuzz/prng-streams.ts'
import { generateFaultSchedule } from '../../../src/harness/fuzz/schedule.ts'

const options = {
  etcdVersion: '3.4',
  machines: ['m1', 'm2', 'm3', 'm4', 'm5'],
  from: seconds(10),
  until: seconds(30),
  allowQuorumLoss: false,
  hasFastElections: false,
} as const

const scheduleFor = (seed: number) =>
  generateFaultSchedule(new FuzzRandom(`${seed}`), options).steps

test('every fault has a duration and ends within the fault phase', () => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const late = scheduleFor(seed).filter(({ at, action }) => {
        const isInstant = action.kind === 'select' || action.kind === 'kill'
        const durationUs = 'durationUs' in action ? action.durationUs : undefined
        return !isInstant && (durationUs === undefined || at + durationUs > options.until)
      })

      expect(late).toEqual([])
    }),
  )
})

test('never takes down a majority unless allowQuorumLoss is set', () => {
  const maxDown = (allowQuorumLoss: boolean): number =>
    Math.max(
      ...Array.from({ length: 200 }, (_, seed) => {
        const { steps } = generateFaultSchedule(new FuzzRandom(`${seed}`), {
          ...options,
          allowQuorumLoss,
        })
        const outages = steps.flatMap(({ at, action }) =>
          action.kind === 'crash' || action.kind === 'stop' || action.kind === 'pause'
            ? [{ at, until: at + (action.durationUs ?? 0) }]
            : [],
        )
        return Math.max(
          0,
          ...outages.map(
            ({ at }) => outages.filter((outage) => outage.at <= at && outage.until > at).length,
          ),
        )
      }),
    )

  expect(maxDown(false)).toBeLessThanOrEqual(2)
  expect(maxDown(true)).toBeGreaterThan(2)
})

test('200 schedules cover the fault kinds with varied mixes', () => {
  const kindsOf = (seed: number) => new Set(scheduleFor(seed).map(({ action }) => action.kind))
  const all = Array.from({ length: 200 }, (_, seed) => kindsOf(seed))

  expect(new Set(all.flatMap((kinds) => [...kinds])).size).toBeGreaterThanOrEqual(13)
  expect(new Set(all.map((kinds) => [...kinds].sort().join())).size).toBeGreaterThan(100)
  expect(FAULT_GENERATORS.size).toBe(21)
})

test('crash-after-vote occurs in three-member clusters and restarts every member', () => {
  const startAction = (machine: string) =>
    ({ kind: 'start', machine, program: 'etcd', env: {}, args: [] }) as const
  const three = {
    ...options,
    machines: ['m1', 'm2', 'm3'],
    startAction,
    kinds: ['crash-after-vote'],
  }
  const plans = Array.from(
    { length: 40 },
    (_, seed) => generateFaultSchedule(new FuzzRandom(`${seed}`), three).steps,
  )
  const hasCrashAfterVote = (steps: (typeof plans)[number]) =>
    steps.some(({ action }) => action.kind === 'crash' && action.durationUs === 1000)

  const matching = plans.filter(hasCrashAfterVote)
  const last = matching.map((steps) =>
    three.machines.map((machine) =>
      steps.findLast(
        ({ action }) =>
          'machine' in action && action.machine === machine && isLifecycleAction(action),
      ),
    ),
  )

  expect(matching.length).toBeGreaterThan(5)
  expect(last.flat().filter((step) => step !== undefined && step.action.kind !== 'start')).toEqual(
    [],
  )
})

const isLifecycleAction = ({ kind }: { readonly kind: string }): boolean =>
  ['start', 'kill', 'crash', 'stop'].includes(kind)
