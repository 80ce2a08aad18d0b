import fc from 'fast-check'
import { expect, test } from 'vitest'
import { check, faults } from '../../src/frontends/testing/testing.ts'
import type { Step } from '../../src/index.ts'
import { longTest } from '../support/long-suite.ts'
import { createSubject } from './subjects.ts'

const CRASHES = { keepQuorum: true, kinds: ['crash'] } as const

const sample = (...args: Parameters<typeof faults>): readonly (readonly Step[])[] =>
  fc.sample(faults(...args), { numRuns: 50, seed: 1 })

test.each([
  [1, false],
  [2, false],
  [3, true],
])('keepQuorum lets one of %i members crash: %s', (size, mayCrash) => {
  expect(sample(size, CRASHES).some(({ length }) => length > 0)).toBe(mayCrash)
})

test('keepQuorum counts every member on the smaller side of a partition', () => {
  const listSides = (size: number) =>
    new Set(
      sample(size, { keepQuorum: true, kinds: ['partition'] })
        .flat()
        .map(({ partition }) => partition?.[0]?.length),
    )

  expect([listSides(4), listSides(5)]).toEqual([new Set([1]), new Set([1, 2])])
})

test('keepQuorum allows the faults that leave a single member running', () => {
  const steps = sample(1, { keepQuorum: true, kinds: ['crash', 'reset-connections'] }).flat()

  expect(steps).not.toEqual([])
  expect(steps.filter((step) => !('reset-connections' in step))).toEqual([])
})

longTest(
  'check with a body crashes neither of two members, and says that it tested nothing',
  async () => {
    const result = check(2, { seed: 1, runs: 1, faults: CRASHES }, (world) => world.advance('10ms'))

    await expect(result).rejects.toThrow('0 faults injected')
  },
)

test('random does not crash a single member', () => {
  const subject = createSubject('cluster: 1\nduration: 5s', { faults: CRASHES })

  expect(subject.run().faults.filter(({ crash }) => crash)).toEqual([])
})

test('every-step does not crash a single member', () => {
  const open = (kinds: readonly ('crash' | 'reset-connections')[]) =>
    createSubject('cluster: 1\nduration: 5s', {
      faults: { keepQuorum: true, kinds },
      strategy: 'every-step',
    })

  expect(open(['crash', 'reset-connections']).count).toBe(open(['reset-connections']).count)
})
