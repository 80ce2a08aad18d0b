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

function resultOf(incoming: readonly Vote[], outgoing: readonly Vote[] = []) {
  return voteResult({ incoming, outgoing }, CORRECT_RAFT_HOOKS, (vote) => vote)
}

test('the quorum index is never below the floor', () => {
  fc.assert(
    fc.property(INDEXES, fc.nat({ max: 25 }), (indexes, floor) => {
      expect(majorityIndex(indexes, floor)).toBe(Math.max(floor, majorityIndex(indexes)))
    }),
  )
})

test('a majority has acknowledged the index, and none has a higher one', () => {
  fc.assert(
    fc.property(INDEXES, (indexes) => {
      const index = majorityIndex(indexes)
      const countOf = (least: number) => indexes.filter((own) => own >= least).length

      expect(countOf(index) * 2).toBeGreaterThan(indexes.length)
      expect(countOf(index + 1) * 2).toBeLessThanOrEqual(indexes.length)
    }),
  )
})

test('without voters everything is acknowledged and every vote is won', () => {
  expect(majorityIndex([])).toBe(Number.POSITIVE_INFINITY)
  expect(resultOf([])).toBe('won')
})

test('a vote is pending as long as it can turn out either way', () => {
  fc.assert(
    fc.property(VOTES, (votes) => {
      const resultIf = (missing: boolean | undefined) =>
        resultOf(votes.map((vote) => vote ?? missing))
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
] as const)('%s in one half and %s in the other is %s', (one, other, both) => {
  const votes = { won: [true], lost: [false], pending: [undefined] }

  expect(resultOf(votes[one], votes[other])).toBe(both)
})
