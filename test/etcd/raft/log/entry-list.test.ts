import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Entry } from '../../../../src/etcd/raft/log/entry.ts'
import { EntryList } from '../../../../src/etcd/raft/log/entry-list.ts'
import { longTest } from '../../../support/long-suite.ts'
import { entriesOf } from '../single-node.ts'

const FIRST = 20

function listOf(entries: readonly Entry[]): EntryList {
  const list = new EntryList(entries[0]?.index ?? FIRST)
  list.put(entries)
  return list
}

/** An EntryList, whose clones fraction storage, paired with a plain array as its model. */
interface ModelPair {
  readonly list: EntryList
  plain: Entry[]
}

type Command =
  | { readonly kind: 'put'; readonly fraction: number; readonly terms: readonly number[] }
  | { readonly kind: 'drop'; readonly fraction: number }
  | { readonly kind: 'clone' }

/**
 * A position as a fraction of the list's length, often the end. Negative values lie before the
 * first entry.
 */
const fraction = fc.oneof(fc.constant(1), fc.double({ min: -0.1, max: 1, noNaN: true }))

const command: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    kind: fc.constant('put' as const),
    fraction,
    terms: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 4 }),
  }),
  fc.record({ kind: fc.constant('drop' as const), fraction }),
  fc.record({ kind: fc.constant('clone' as const) }),
)

function runCommand(pairs: ModelPair[], pair: ModelPair, operation: Command): void {
  const { list, plain } = pair
  const { first, length } = list
  switch (operation.kind) {
    case 'put': {
      const from = first + Math.floor(operation.fraction * length)
      const added = entriesOf(from, operation.terms)
      list.put(added)
      pair.plain = [...plain.filter(({ index }) => index < from), ...added]
      return
    }
    case 'drop': {
      const from = first + Math.max(0, Math.floor(operation.fraction * length))
      list.dropBefore(from)
      pair.plain = plain.filter(({ index }) => index >= from)
      return
    }
    case 'clone':
      pairs.push({ list: list.clone(), plain })
  }
}

longTest('clones behave like independent arrays', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(), command), { maxLength: 40 }), (commands) => {
      const pairs: ModelPair[] = [{ list: new EntryList(FIRST), plain: [] }]
      for (const [pick, operation] of commands) {
        const pair = pairs[pick % pairs.length]
        if (pair !== undefined) runCommand(pairs, pair, operation)
      }

      for (const { list, plain } of pairs) {
        const { first, next } = list
        expect(list.slice(first, next)).toEqual(plain)
        expect([list.at(first - 1), list.at(first), list.at(next)]).toEqual([
          undefined,
          plain[0],
          undefined,
        ])
      }
    }),
    { numRuns: 500 },
  )
})

test('dropping thousands of entries keeps the remaining ones and does not affect a clone', () => {
  const list = listOf(entriesOf(1, new Array(5000).fill(1)))
  const copy = list.clone()
  list.dropBefore(4991)

  expect(list.slice(4991, 5001).map(({ index }) => index)).toEqual([
    4991, 4992, 4993, 4994, 4995, 4996, 4997, 4998, 4999, 5000,
  ])
  expect([list.length, copy.length]).toEqual([10, 5000])
})
