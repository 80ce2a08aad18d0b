import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { STRIKES } from '../../../src/harness/fuzz/generators.ts'
import { FuzzRandom } from '../../../src/harness/fuzz/prng-streams.ts'
import { planStorm } from '../../../src/harness/fuzz/schedule.ts'

const place = {
  edition: '3.4',
  machines: ['m1', 'm2', 'm3', 'm4', 'm5'],
  from: seconds(10),
  until: seconds(30),
  isBeyond: false,
  isQuick: false,
} as const

const planOf = (seed: number) => planStorm(new FuzzRandom(`${seed}`), place).steps

test('every fault of a storm has an end of its own, not later than that of the storm', () => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const late = planOf(seed).filter(({ at, does }) => {
        const isMomentary = does.kind === 'find' || does.kind === 'kill'
        const lastsUs = 'lastsUs' in does ? does.lastsUs : undefined
        return !isMomentary && (lastsUs === undefined || at + lastsUs > place.until)
      })

      expect(late).toEqual([])
    }),
  )
})

test('a majority is never off, and no majority is cut off, unless a storm goes beyond', () => {
  const mostOff = (isBeyond: boolean): number =>
    Math.max(
      ...Array.from({ length: 200 }, (_, seed) => {
        const { steps } = planStorm(new FuzzRandom(`${seed}`), { ...place, isBeyond })
        const offs = steps.flatMap(({ at, does }) =>
          does.kind === 'crash' || does.kind === 'stop' || does.kind === 'pause'
            ? [{ at, until: at + (does.lastsUs ?? 0) }]
            : [],
        )
        return Math.max(
          0,
          ...offs.map(({ at }) => offs.filter((one) => one.at <= at && one.until > at).length),
        )
      }),
    )

  expect(mostOff(false)).toBeLessThanOrEqual(2)
  expect(mostOff(true)).toBeGreaterThan(2)
})

test('two hundred storms have every kind of fault, and each has its own few', () => {
  const kindsOf = (seed: number) => new Set(planOf(seed).map(({ does }) => does.kind))
  const all = Array.from({ length: 200 }, (_, seed) => kindsOf(seed))

  expect(new Set(all.flatMap((kinds) => [...kinds])).size).toBeGreaterThanOrEqual(13)
  expect(new Set(all.map((kinds) => [...kinds].sort().join())).size).toBeGreaterThan(100)
  expect(STRIKES.size).toBe(21)
})

test('an election is struck only among three, and all are started again', () => {
  const starting = (machine: string) =>
    ({ kind: 'start', machine, program: 'etcd', env: {}, args: [] }) as const
  const three = { ...place, machines: ['m1', 'm2', 'm3'], starting, kinds: ['second-vote'] }
  const plans = Array.from({ length: 40 }, (_, seed) => planStorm(new FuzzRandom(`${seed}`), three).steps)
  const isStruck = (steps: (typeof plans)[number]) =>
    steps.some(({ does }) => does.kind === 'crash' && does.lastsUs === 1000)

  const struck = plans.filter(isStruck)
  const last = struck.map((steps) =>
    three.machines.map((machine) =>
      steps.findLast(({ does }) => 'machine' in does && does.machine === machine && isOfLife(does)),
    ),
  )

  expect(struck.length).toBeGreaterThan(5)
  expect(last.flat().filter((step) => step !== undefined && step.does.kind !== 'start')).toEqual([])
})

const isOfLife = ({ kind }: { readonly kind: string }): boolean =>
  ['start', 'kill', 'crash', 'stop'].includes(kind)
