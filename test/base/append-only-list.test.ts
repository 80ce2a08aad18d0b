import fc from 'fast-check'
import { expect, test } from 'vitest'
import { GrowingList } from '../../src/base/append-only-list.ts'

interface Item {
  readonly number: number
  readonly text: string
}

/** Clock entries, two of them at each time. */
const itemAt = (number: number): Item => ({
  number,
  text: `clock ${1000 + Math.floor(number / 2)} of "m${number % 2}"`,
})

const itemsFrom = (from: number, count: number): readonly Item[] =>
  Array.from({ length: count }, (_, place) => itemAt(from + place))

/** A list beside a plain array that shares nothing. */
interface Twin {
  readonly list: GrowingList<Item>
  plain: readonly Item[]
}

type Deed =
  | { readonly kind: 'push' | 'repeat'; readonly count: number }
  | { readonly kind: 'cut' | 'drop'; readonly share: number }
  | { readonly kind: 'clone' }

const deed: fc.Arbitrary<Deed> = fc.oneof(
  fc.record({ kind: fc.constant('push' as const), count: fc.integer({ min: 1, max: 6 }) }),
  fc.record({ kind: fc.constant('repeat' as const), count: fc.integer({ min: 1, max: 5 }) }),
  fc.record({
    kind: fc.constantFrom('cut' as const, 'drop' as const),
    share: fc.double({ min: 0, max: 1, noNaN: true }),
  }),
  fc.record({ kind: fc.constant('clone' as const) }),
)

function perform(twins: Twin[], twin: Twin, wanted: Deed): void {
  const { list, plain } = twin
  const { next } = list
  switch (wanted.kind) {
    case 'push':
      for (const item of itemsFrom(next, wanted.count)) list.push(item)
      twin.plain = [...plain, ...itemsFrom(next, wanted.count)]
      return
    case 'repeat':
      if (plain.length < 4) return
      list.repeat(itemsFrom(next + 2 * (wanted.count - 1), 2), wanted.count)
      twin.plain = [...plain, ...itemsFrom(next, 2 * wanted.count)]
      return
    case 'clone':
      twins.push({ list: list.clone(), plain })
      return
    default: {
      const place = Math.floor(wanted.share * plain.length)
      const index = list.first + place
      if (wanted.kind === 'cut') list.cutFrom(index)
      else list.dropBefore(index)
      twin.plain = wanted.kind === 'cut' ? plain.slice(0, place) : plain.slice(place)
    }
  }
}

test('lists that share what they can hold what plain arrays would hold', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(), deed), { maxLength: 40 }), (deeds) => {
      const twins: Twin[] = [{ list: new GrowingList(10), plain: [] }]
      for (const [pick, wanted] of deeds) {
        const twin = twins[pick % twins.length]
        if (twin !== undefined) perform(twins, twin, wanted)
      }

      for (const { list, plain } of twins) {
        const { first, next } = list
        expect(list.slice(first, next)).toEqual(plain)
        expect(plain.map((_, place) => list.at(first + place))).toEqual(plain)
        expect([list.at(first - 1), list.at(next)]).toEqual([undefined, undefined])
      }
    }),
    { numRuns: 500 },
  )
})

test('a million items that follow each other evenly cost no more than a few', () => {
  const list = new GrowingList<Item>(0)
  for (const item of itemsFrom(0, 4)) list.push(item)

  list.repeat([{ ...itemAt(1_000_002) }, itemAt(1_000_003)], 500_000)

  expect([list.length, list.at(777_776)?.number]).toEqual([1_000_004, 777_776])
})

test('a list continues what it was, until it is cut or forgets its beginning', () => {
  const list = new GrowingList<Item>(0)
  for (const item of itemsFrom(0, 4)) list.push(item)
  const before = list.clone()

  list.push(itemAt(4))
  const [grown, shorter] = [list.clone(), list.clone()]
  list.cutFrom(3)
  list.push(itemAt(3))
  shorter.dropBefore(1)

  expect([grown, shorter, list].map((one) => one.continues(before))).toEqual([true, false, false])
})
