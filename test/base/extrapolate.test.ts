import { expect, test } from 'vitest'
import {
  createExtrapolator,
  maxStringExtrapolation,
  UNLIMITED_PERIODS,
} from '../../src/base/extrapolate.ts'

test.each([
  ['a constant text', ['at 7', 'at 7', 'at 7'], UNLIMITED_PERIODS],
  ['an integer, until it would gain a digit', ['at 10', 'at 20', 'at 30'], 6],
  ['the integer with the least room', ['10 of 100', '20 of 300', '30 of 500'], 2],
  ['an integer that has gained a digit', ['at 8', 'at 9', 'at 10'], 0],
  ['unequal steps', ['at 10', 'at 20', 'at 40'], 0],
  ['a falling integer', ['at 30', 'at 20', 'at 10'], 0],
  ['leading zeros', ['at 01', 'at 02', 'at 03'], 0],
  ['digits in a name', ['m1', 'm2', 'm3'], 0],
  ['unequal steps of a source port', ['m1:60800->', 'm1:60900->', 'm1:32769->'], 0],
  ['a changing word', ['a 1', 'b 2', 'c 3'], 0],
] as const)('counts the periods for %s', (_, [first, second, third], periods) => {
  expect(maxStringExtrapolation(first, second, third)).toBe(periods)
})

test('an integer that may grow is extrapolated although it has just gained a digit', () => {
  const lines = ['missed=50 of 8 (7)', 'missed=90 of 9 (7)', 'missed=130 of 10 (7)'] as const

  expect(maxStringExtrapolation(...lines, true)).toBeGreaterThan(1_000_000)
  expect(createExtrapolator(lines[1], lines[2])(100)).toBe('missed=4130 of 110 (7)')
})

test('a source port wraps', () => {
  const errors = [
    'tcp m1:60800->m2:2380',
    'tcp m1:60900->m2:2380',
    'tcp m1:32768->m2:2380',
  ] as const

  expect(maxStringExtrapolation(...errors)).toBe(UNLIMITED_PERIODS - 1)
  expect(createExtrapolator(errors[0], errors[1])(2)).toBe('tcp m1:32868->m2:2380')
  expect(createExtrapolator(errors[1], errors[2])(283)).toBe('tcp m1:32836->m2:2380')
})
