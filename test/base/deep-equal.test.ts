import { expect, test } from 'vitest'
import { isDeepEqual } from '../../src/base/deep-equal.ts'

const values = [
  1,
  null,
  [1],
  [1, 2],
  { a: [1] },
  { a: [2] },
  {},
  new Set([1]),
  new Map([['a', [1]]]),
  new Map([['a', [2]]]),
]

test.each(values.map((value) => [value]))('%o equals only its copy', (value) => {
  expect(values.filter((other) => isDeepEqual(other, structuredClone(value)))).toEqual([value])
})
