import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Entry } from '../../../../src/etcd/raft/log/entry.ts'
import { EntryList } from '../../../../src/etcd/raft/log/entry-list.ts'
import { entriesOf } from '../single-node.ts'

const FIRST = 20

function listOf(entries: readonly Entry[]): EntryList {
  const list = new EntryList(entries[0]?.index ?? FIRST)
  list.put(entries)
  return list
}

/** Lists that share what they can, beside plain arrays that share nothing. */
interface Twin {
  readonly list: EntryList
  plain: Entry[]
}

type Command =
  | { readonly kind: 'put'; readonly share: number; readonly terms: readonly number[] }
  | { readonly kind: 'drop'; readonly share: number }
  | { readonly kind: 'clone' }

/** Mostly at the end; the least is before all there is. */
const share = fc.oneof(fc.constant(1), fc.double({ min: -0.1, max: 1, noNaN: true }))

const command: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    kind: fc.constant('put' as const),
    share,
    terms: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 4 }),
  }),
  fc.record({ kind: fc.constant('drop' as const), share }),
  fc.record({ kind: fc.constant('clone' as const) }),
)

function perform(twins: Twin[], twin: Twin, wanted: Command): void {
  const { list, plain } = twin
  const { first, length } = list
  switch (wanted.kind) {
    case 'put': {
      const from = first + Math.floor(wanted.share * length)
      const added = entriesOf(from, wanted.terms)
      list.put(added)
      twin.plain = [...plain.filter(({ index }) => index < from), ...added]
      return
    }
    case 'drop': {
      const from = first + Math.max(0, Math.floor(wanted.share * length))
      list.dropBefore(from)
      twin.plain = plain.filter(({ index }) => index >= from)
      return
    }
    case 'clone':
      twins.push({ list: list.clone(), plain })
  }
}

test('copies hold what they would hold if they shared nothing', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(), command), { maxLength: 40 }), (commands) => {
      const twins: Twin[] = [{ list: new EntryList(FIRST), plain: [] }]
      for (const [pick, wanted] of commands) {
        const twin = twins[pick % twins.length]
        if (twin !== undefined) perform(twins, twin, wanted)
      }

      for (const { list, plain } of twins) {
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

test('dropping thousands of entries keeps those that are left', () => {
  const list = listOf(entriesOf(1, new Array(5000).fill(1)))
  const copy = list.clone()
  list.dropBefore(4991)

  expect(list.slice(4991, 5001).map(({ index }) => index)).toEqual([
    4991, 4992, 4993, 4994, 4995, 4996, 4997, 4998, 4999, 5000,
  ])
  expect([list.length, copy.length]).toEqual([10, 5000])
})
