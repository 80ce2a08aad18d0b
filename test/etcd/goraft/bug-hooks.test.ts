import { describe, expect, test } from 'vitest'
import { REAL_GORAFT_RULES as rules } from '../../../src/etcd/goraft/bug-hooks.ts'

describe('quorum', () => {
  test('is a majority of all members', () => {
    expect([1, 2, 3, 4, 5, 9].map(rules.quorum)).toEqual([1, 2, 2, 3, 3, 5])
  })
})

describe('mayGrantVote', () => {
  const ballot = {
    candidate: 'm2',
    candidateLastIndex: 5,
    candidateLastTerm: 2,
    votedFor: '',
    ownLastIndex: 5,
    ownLastTerm: 2,
  }

  test('grants the vote to a candidate with an equal log, also repeatedly', () => {
    expect(rules.mayGrantVote(ballot)).toBe(true)
    expect(rules.mayGrantVote({ ...ballot, votedFor: 'm2' })).toBe(true)
  })

  test('denies a second candidate in the same term', () => {
    expect(rules.mayGrantVote({ ...ballot, votedFor: 'm3' })).toBe(false)
  })

  test('checks last index and last term independently', () => {
    const newer = { ...ballot, candidateLastTerm: 3 }

    expect(rules.mayGrantVote({ ...newer, candidateLastIndex: 4 })).toBe(false)
    expect(rules.mayGrantVote({ ...ballot, candidateLastIndex: 9, candidateLastTerm: 1 })).toBe(
      false,
    )
    expect(rules.mayGrantVote({ ...newer, candidateLastIndex: 6 })).toBe(true)
  })

  test('lets a longer log and a newer log deny each other', () => {
    const longer = { ...ballot, ownLastIndex: 5, ownLastTerm: 1, candidateLastIndex: 4 }
    const newer = { ...ballot, ownLastIndex: 4, candidateLastIndex: 5, candidateLastTerm: 1 }

    expect([rules.mayGrantVote(longer), rules.mayGrantVote(newer)]).toEqual([false, false])
  })
})

describe('logMatches', () => {
  const position = {
    prevLogIndex: 4,
    prevLogTerm: 1,
    commitIndex: 3,
    startIndex: 0,
    lastIndex: 6,
    ownTerm: 1,
  }

  test('accepts a matching term at or after the commit index', () => {
    expect(rules.logMatches(position)).toBe(true)
    expect(rules.logMatches({ ...position, prevLogIndex: 3 })).toBe(true)
    expect(rules.logMatches({ ...position, prevLogIndex: 6 })).toBe(true)
  })

  test('rejects an index below the commit index or beyond the log, and a term mismatch', () => {
    expect(rules.logMatches({ ...position, prevLogIndex: 2 })).toBe(false)
    expect(rules.logMatches({ ...position, prevLogIndex: 7, ownTerm: -1 })).toBe(false)
    expect(rules.logMatches({ ...position, ownTerm: 2 })).toBe(false)
  })

  test('does not check the term at the compaction point', () => {
    const atStart = { ...position, prevLogIndex: 3, startIndex: 3, prevLogTerm: 9 }

    expect(rules.logMatches(atStart)).toBe(true)
  })
})

describe('committableIndex', () => {
  test('is the highest index held by a quorum, once a quorum holds an entry of the current term', () => {
    const count = { matchIndexes: [9, 4, 7], syncedCount: 2, quorum: 2 }

    expect(rules.committableIndex(count)).toBe(7)
    expect(rules.committableIndex({ ...count, syncedCount: 1 })).toBe(0)
    expect(
      rules.committableIndex({ matchIndexes: [9, 9, 7, 7, 3], syncedCount: 3, quorum: 3 }),
    ).toBe(7)
  })
})

describe('prevIndexAfterRejection', () => {
  const rejection = {
    prevLogIndex: 9,
    requestTerm: 2,
    replyTerm: 2,
    replyIndex: 20,
    replyCommitIndex: 3,
  }

  test('skips forward to the commit index of a peer that is ahead', () => {
    expect(rules.prevIndexAfterRejection({ ...rejection, replyCommitIndex: 12 })).toBe(12)
  })

  test('steps back by one entry, or to the end of a shorter log', () => {
    expect(rules.prevIndexAfterRejection(rejection)).toBe(8)
    expect(rules.prevIndexAfterRejection({ ...rejection, replyIndex: 4 })).toBe(4)
    expect(
      rules.prevIndexAfterRejection({ ...rejection, prevLogIndex: 0, replyCommitIndex: -1 }),
    ).toBe(0)
  })

  test('stays the same if the reply has a higher term', () => {
    expect(
      rules.prevIndexAfterRejection({ ...rejection, replyTerm: 3, replyCommitIndex: 12 }),
    ).toBe(9)
  })
})

test('a member campaigns only if its log is not empty', () => {
  expect([0, 1, 7].map(rules.mayCampaign)).toEqual([false, true, true])
})

test('a candidate wins when its votes equal the quorum', () => {
  expect([rules.winsElection(1, 2), rules.winsElection(2, 2), rules.winsElection(3, 2)]).toEqual([
    false,
    true,
    false,
  ])
})
