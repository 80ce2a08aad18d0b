import { expect, test } from 'vitest'
import { ObservedValues } from '../../../src/analysis/linearizability/observed-values.ts'

const A = { key: 'a', value: '1' }

test('an observed value identifies its write unless two requests write it', () => {
  const seen = [{ at: 5, ...A }]
  const alone = new ObservedValues(seen, [A])
  const together = new ObservedValues(seen, [A, A])

  expect([4, 5].map((at) => alone.isWrittenElsewhere({ at, ...A }))).toEqual([true, false])
  expect([4, 5].map((at) => together.isWrittenElsewhere({ at, ...A }))).toEqual([false, false])
  expect(alone.isConsistent(5, new Map([['a', '2']]))).toBe(false)
  expect(alone.isConsistent(5, new Map([['b', '1']]))).toBe(false)
  expect(alone.isConsistent(4, new Map([['a', '2']]))).toBe(true)
})

test('does not locate a value that may have been refreshed, or confuse "null" with an unknown value', () => {
  const renewed = new ObservedValues([{ at: 7, ...A }], [A, { key: 'a', value: null }])
  const created = new ObservedValues(
    [{ at: 2, key: 'a', value: null }],
    [{ key: 'a', value: 'null' }],
  )

  expect(renewed.isWrittenElsewhere({ at: 5, ...A })).toBe(false)
  expect(created.isWrittenElsewhere({ at: 5, key: 'a', value: 'null' })).toBe(false)
})
