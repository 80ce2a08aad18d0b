import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Fingerprint } from '../../../src/sim/kernel/fingerprint.ts'
import { longTest, propertyRuns } from '../../support/long-suite.ts'

type Fold = readonly [at: number, rank: number, kind: number, digest: number, draws: number]

const fold: fc.Arbitrary<Fold> = fc.tuple(
  fc.oneof(fc.nat({ max: 5 }), fc.nat({ max: 2 ** 48 })),
  fc.nat({ max: 2 ** 31 - 1 }),
  fc.nat({ max: 40 }),
  fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }),
  fc.nat({ max: 1000 }),
)

function hashEvents(folds: readonly Fold[], fingerprint = new Fingerprint()): string {
  for (const event of folds) fingerprint.fold(...event)
  return fingerprint.text
}

test('is 16 hexadecimal digits and equal for equal events', () => {
  fc.assert(
    fc.property(fc.array(fold), (folds) => {
      expect(hashEvents(folds)).toMatch(/^[0-9a-f]{16}$/)
      expect(hashEvents(folds)).toBe(hashEvents(folds))
    }),
  )
})

test('changes when any value of any event changes', () => {
  const events = fc.array(fold, { minLength: 1 })

  fc.assert(
    fc.property(events, fc.nat(), fc.nat({ max: 4 }), (folds, which, part) => {
      const target = which % folds.length
      const changed = folds.map((event, position) =>
        position === target
          ? event.map((value, index) => (index === part ? value + 1 : value))
          : event,
      )

      expect(hashEvents(changed as unknown as Fold[])).not.toBe(hashEvents(folds))
    }),
    { numRuns: propertyRuns(500) },
  )
})

test('depends on the order of events', () => {
  fc.assert(
    fc.property(fc.array(fold), fold, fold, (before, event, otherEvent) => {
      fc.pre(String(event) !== String(otherEvent))

      expect(hashEvents([...before, event, otherEvent])).not.toBe(
        hashEvents([...before, otherEvent, event]),
      )
    }),
  )
})

test('distinguishes times that differ by 2^32 microseconds', () => {
  expect(hashEvents([[1, 0, 0, 0, 0]])).not.toBe(hashEvents([[1 + 2 ** 32, 0, 0, 0, 0]]))
})

test('a clone continues the hash without affecting the original', () => {
  const origin = new Fingerprint()
  origin.fold(1, 2, 3, 4, 5)
  const before = origin.text

  const copy = origin.clone()
  copy.fold(6, 7, 8, 9, 10)

  expect(origin.text).toBe(before)
  expect(copy.text).toBe(
    hashEvents([
      [1, 2, 3, 4, 5],
      [6, 7, 8, 9, 10],
    ]),
  )
})

longTest('has no collisions among 200,000 single-event runs', () => {
  const hashes = new Set<string>()
  for (let serial = 0; serial < 200_000; serial += 1) {
    hashes.add(hashEvents([[serial % 100, serial % 7, 1, serial, 0]]))
  }

  expect(hashes.size).toBe(200_000)
})
