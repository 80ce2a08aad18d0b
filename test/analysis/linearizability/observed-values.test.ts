import { expect, test } from 'vitest'
import { Sightings } from '../../../src/analysis/linearizability/observed-values.ts'

const A = { key: 'a', value: '1' }

test('a value that was seen tells which request wrote it, unless two write the same', () => {
  const seen = [{ at: 5, ...A }]
  const alone = new Sightings(seen, [A])
  const together = new Sightings(seen, [A, A])

  expect([4, 5].map((at) => alone.isElsewhere({ at, ...A }))).toEqual([true, false])
  expect([4, 5].map((at) => together.isElsewhere({ at, ...A }))).toEqual([false, false])
  expect(alone.fits(5, new Map([['a', '2']]))).toBe(false)
  expect(alone.fits(5, new Map([['b', '1']]))).toBe(false)
  expect(alone.fits(4, new Map([['a', '2']]))).toBe(true)
})

test('a value that can have been written again, or that says "null", is nowhere for certain', () => {
  const renewed = new Sightings([{ at: 7, ...A }], [A, { key: 'a', value: null }])
  const created = new Sightings([{ at: 2, key: 'a', value: null }], [{ key: 'a', value: 'null' }])

  expect(renewed.isElsewhere({ at: 5, ...A })).toBe(false)
  expect(created.isElsewhere({ at: 5, key: 'a', value: 'null' })).toBe(false)
})
