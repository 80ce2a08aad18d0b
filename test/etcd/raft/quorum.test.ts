import fc from 'fast-check'
import { expect, test } from 'vitest'
import { CORRECT_RAFT_HOOKS } from '../../../src/etcd/raft/bug-hooks.ts'
import { quorumIndex, voteResult } from '../../../src/etcd/raft/quorum.ts'

const INDEXES = fc.array(fc.nat({ max: 20 }), { minLength: 1, maxLength: 15 })
const VOTES = fc.array(fc.constantFrom(true, false, undefined), { minLength: 1, maxLength: 9 })

function majorityIndex(indexes: readonly number[], floor = 0): number {
  const incoming = indexes.map((match) => ({ match }))
  return quorumIndex({ incoming, outgoing: [] }, CORRECT_RAFT_HOOKS, floor)
}

type Vote = boolean | undefined

function tally(incoming: readonly Vote[], outgoing: readonly Vote[] = []) {
  return voteResult({ incoming, outgoing }, CORRECT_RAFT_HOOKS, (vote) => vote)
}

test('the quorum index is never below the floor', () => {
  fc.assert(
    fc.property(INDEXES, fc.nat({ max: 25 }), (indexes, floor) => {
      expect(majorityIndex(indexes, floor)).toBe(Math.max(floor, majorityIndex(indexes)))
    }),
  )
})

test('the quorum index is the highest index that a majority has acknowledged', () => {
  fc.assert(
    fc.property(INDEXES, (indexes) => {
      const index = majorityIndex(indexes)
      const countAtLeast = (min: number) => indexes.filter((match) => match >= min).length

      expect(countAtLeast(index) * 2).toBeGreaterThan(indexes.length)
      expect(countAtLeast(index + 1) * 2).toBeLessThanOrEqual(indexes.length)
    }),
  )
})

test('with no voters, every index is committed and every vote is won', () => {
  expect(majorityIndex([])).toBe(Number.POSITIVE_INFINITY)
  expect(tally([])).toBe('won')
})

test('a vote is pending while the missing votes can change the result', () => {
  fc.assert(
    fc.property(VOTES, (votes) => {
      const resultIf = (missing: boolean | undefined) => tally(votes.map((vote) => vote ?? missing))
      const [best, worst] = [resultIf(true), resultIf(false)]

      expect([best, worst]).not.toContain('pending')
      expect(resultIf(undefined)).toBe(best === worst ? best : 'pending')
    }),
  )
})

test.each([
  ['won', 'won', 'won'],
  ['won', 'pending', 'pending'],
  ['pending', 'won', 'pending'],
  ['pending', 'lost', 'lost'],
  ['lost', 'won', 'lost'],
  ['lost', 'lost', 'lost'],
] as const)(
  'a joint vote that is %s in one half and %s in the other is %s',
  (first, second, both) => {
    const votes = { won: [true], lost: [false], pending: [undefined] }

    expect(tally(votes[first], votes[second])).toBe(both)
  },
)
