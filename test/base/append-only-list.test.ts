import fc from 'fast-check'
import { expect, test } from 'vitest'
import { AppendOnlyList } from '../../src/base/append-only-list.ts'
import { longTest } from '../support/long-suite.ts'

interface Item {
  readonly number: number
  readonly text: string
}

/** Items that resemble SYNC entries, two per period. */
const itemAt = (number: number): Item => ({
  number,
  text: `clock ${1000 + Math.floor(number / 2)} of "m${number % 2}"`,
})

const itemsFrom = (from: number, count: number): readonly Item[] =>
  Array.from({ length: count }, (_, offset) => itemAt(from + offset))

/** A list and the plain array that models it. */
interface ModelPair {
  readonly list: AppendOnlyList<Item>
  plain: readonly Item[]
}

type Operation =
  | { readonly kind: 'push' | 'repeat'; readonly count: number }
  | { readonly kind: 'cut' | 'drop'; readonly share: number }
  | { readonly kind: 'clone' }

const operationArbitrary: fc.Arbitrary<Operation> = fc.oneof(
  fc.record({ kind: fc.constant('push' as const), count: fc.integer({ min: 1, max: 6 }) }),
  fc.record({ kind: fc.constant('repeat' as const), count: fc.integer({ min: 1, max: 5 }) }),
  fc.record({
    kind: fc.constantFrom('cut' as const, 'drop' as const),
    share: fc.double({ min: 0, max: 1, noNaN: true }),
  }),
  fc.record({ kind: fc.constant('clone' as const) }),
)

function applyOperation(pairs: ModelPair[], pair: ModelPair, operation: Operation): void {
  const { list, plain } = pair
  const { next } = list
  switch (operation.kind) {
    case 'push':
      for (const item of itemsFrom(next, operation.count)) list.push(item)
      pair.plain = [...plain, ...itemsFrom(next, operation.count)]
      return
    case 'repeat':
      if (plain.length < 4) return
      list.repeat(itemsFrom(next + 2 * (operation.count - 1), 2), operation.count)
      pair.plain = [...plain, ...itemsFrom(next, 2 * operation.count)]
      return
    case 'clone':
      pairs.push({ list: list.clone(), plain })
      return
    default: {
      const offset = Math.floor(operation.share * plain.length)
      const index = list.first + offset
      if (operation.kind === 'cut') list.truncate(index)
      else list.dropBefore(index)
      pair.plain = operation.kind === 'cut' ? plain.slice(0, offset) : plain.slice(offset)
    }
  }
}

longTest('behaves like a plain array under any sequence of operations and clones', () => {
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.nat(), operationArbitrary), { maxLength: 40 }),
      (operations) => {
        const pairs: ModelPair[] = [{ list: new AppendOnlyList(10), plain: [] }]
        for (const [pick, operation] of operations) {
          const pair = pairs[pick % pairs.length]
          if (pair !== undefined) applyOperation(pairs, pair, operation)
        }

        for (const { list, plain } of pairs) {
          const { first, next } = list
          expect(list.slice(first, next)).toEqual(plain)
          expect(plain.map((_, offset) => list.at(first + offset))).toEqual(plain)
          expect([list.at(first - 1), list.at(next)]).toEqual([undefined, undefined])
        }
      },
    ),
    { numRuns: 500 },
  )
})

test('appends a million periodic items without storing them', () => {
  const list = new AppendOnlyList<Item>(0)
  for (const item of itemsFrom(0, 4)) list.push(item)

  list.repeat([{ ...itemAt(1_000_002) }, itemAt(1_000_003)], 500_000)

  expect([list.length, list.at(777_776)?.number]).toEqual([1_000_004, 777_776])
})

test('isExtensionOf is true after appends, and false after truncation or compaction', () => {
  const list = new AppendOnlyList<Item>(0)
  for (const item of itemsFrom(0, 4)) list.push(item)
  const before = list.clone()

  list.push(itemAt(4))
  const [grown, shorter] = [list.clone(), list.clone()]
  list.truncate(3)
  list.push(itemAt(3))
  shorter.dropBefore(1)

  expect([grown, shorter, list].map((candidate) => candidate.isExtensionOf(before))).toEqual([
    true,
    false,
    false,
  ])
})

test('does not extend a repetition over items with other fields', () => {
  const list = new AppendOnlyList<object>(0)
  for (const item of [{ b: 1 }, { b: 1 }]) list.push(item)
  list.repeat([{ a: undefined }], 3)
  list.push({ a: undefined })

  list.repeat([{ a: undefined }], 3)

  expect(list.slice(4, 9)).toStrictEqual(Array(5).fill({ a: undefined }))
})
