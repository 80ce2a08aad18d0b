import { expect, test } from 'vitest'
import {
  rememberAlike,
  rememberLast,
  rememberNumbered,
  rememberSome,
  WrittenLast,
} from '../../src/base/memoize.ts'

test('a reading gives what it gave without memory, and reads the same text once', () => {
  const asked: string[] = []
  const lengthOf = rememberLast((text: string) => {
    asked.push(text)
    return text.length
  })

  const lengths = ['', '', 'one', 'one', 'three', 'one'].map(lengthOf)

  expect(lengths).toEqual([0, 0, 3, 3, 5, 3])
  expect(asked).toEqual(['', 'one', 'three', 'one'])
})

test('a reading remembers several inputs that come by turns, and not without end', () => {
  const asked: number[] = []
  const double = rememberSome((value: number) => {
    asked.push(value)
    return value * 2
  })

  const few = [1, 2, 1, 2].map(double)
  for (let value = 3; value <= 65; value += 1) double(value)
  const again = double(1)

  expect(few).toEqual([2, 4, 2, 4])
  expect(again).toBe(2)
  expect(asked).toHaveLength(66)
})

test('numbered things are told apart by identity, and only few large ones are kept', () => {
  const asked: number[] = []
  const read = (entry: { readonly index: number; readonly data: string }) => {
    asked.push(entry.index)
    return entry.data.length
  }
  const lengthOf = rememberNumbered(read, ({ data }) => data.length)
  const [small, alike] = [1, 1].map((index) => ({ index, data: 'a' }))
  const [large, next] = [2, 66].map((index) => ({ index, data: 'a'.repeat(5000) }))

  const lengths = [small, small, alike, small, large, large, next, large].map((entry) => {
    return lengthOf(entry ?? { index: 0, data: '' })
  })

  expect(lengths).toEqual([1, 1, 1, 1, 5000, 5000, 5000, 5000])
  // The one in the place of another has to be read again.
  expect(asked).toEqual([1, 1, 1, 2, 66, 2])
})

test('inputs made anew are known by their texts', () => {
  const asked: number[][] = []
  const sum = rememberAlike(
    (numbers: number[]) => numbers.join(),
    (numbers) => {
      asked.push(numbers)
      return numbers.reduce((total, number) => total + number, 0)
    },
  )

  const sums = [[1, 2], [3], [1, 2], [3]].map(sum)

  expect(sums).toEqual([3, 3, 3, 3])
  expect(asked).toEqual([[1, 2], [3]])
})

test('what was written last is known by its text, but for long ones, and not without end', () => {
  const written = new WrittenLast<number>()
  for (let value = 1; value <= 70; value += 1) written.add(`text ${value}`, value)
  written.add('long'.padEnd(5000), 0)

  expect(['text 70', 'text 1', 'long'.padEnd(5000)].map((text) => written.get(text))).toEqual([
    70,
    undefined,
    undefined,
  ])
})
