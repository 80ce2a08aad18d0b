import { expect, test } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import { endOf } from '../../../src/harness/fuzz/faults.ts'
import { generateFaultSchedule, generateSingleFaults } from '../../../src/harness/fuzz/schedule.ts'
import { withoutTrigger } from '../../../src/world/actions/triggers.ts'

const OPTIONS = {
  cluster: {
    members: ['m1', 'm2', 'm3', 'm4', 'm5'],
    spares: [],
    electionUs: ms(100),
    isBare: true,
    hasShortLogs: false,
  },
  from: seconds(1),
  until: seconds(5),
  allowQuorumLoss: false,
  mix: { membership: 1, auth: 1 },
}
const SEEDS = Array.from({ length: 200 }, (_, seed) => `${seed}`)
const schedules = SEEDS.map((seed) => generateFaultSchedule(new Random(seed), OPTIONS))

test('every fault and every trigger ends by itself', () => {
  const actions = schedules.flat().map(({ action }) => action)
  const endless = actions.filter((action) => {
    const inner = withoutTrigger(action)
    const isInstant = ['select', 'kill', 'respawn', 'heal', 'request'].includes(inner.kind)
    return (
      (action.kind === 'trigger' && action.withinUs === undefined) ||
      !(isInstant || 'durationUs' in inner)
    )
  })
  expect(endless).toEqual([])
  expect(Math.max(...schedules.map(endOf))).toBeLessThan(OPTIONS.until + seconds(3))
})

test('single faults never take down a majority unless allowQuorumLoss is set', () => {
  const maxDown = (allowQuorumLoss: boolean): number =>
    Math.max(
      ...SEEDS.flatMap((seed) => {
        const steps = generateSingleFaults(new Random(seed), { ...OPTIONS, allowQuorumLoss })
        const outages = steps.filter(({ action }) =>
          ['crash', 'stop', 'pause'].includes(action.kind),
        )
        return outages.map(
          ({ at }) => outages.filter((other) => other.at <= at && endOf([other]) > at).length,
        )
      }),
    )
  expect(maxDown(false)).toBe(2)
  expect(maxDown(true)).toBeGreaterThan(2)
})

test('200 schedules cover the fault kinds with varied mixes, timed and triggered', () => {
  const mixes = schedules.map((steps) =>
    [...new Set(steps.map(({ action }) => withoutTrigger(action).kind))].sort(),
  )
  expect(new Set(mixes.flat()).size).toBeGreaterThanOrEqual(16)
  expect(new Set(mixes.map(String)).size).toBeGreaterThan(80)
  expect(
    schedules.filter((steps) => steps.some(({ action }) => action.kind === 'trigger')).length,
  ).toBeGreaterThan(100)
})
