import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { AssertionError } from '../../../../src/base/assert.ts'
import type { RaftConfig } from '../../../../src/etcd/raft/config.ts'
import {
  canDeliver,
  createApplyCursor,
  deliver,
  markApplied,
} from '../../../../src/etcd/raft/log/apply-cursor.ts'
import type { Entry } from '../../../../src/etcd/raft/log/entry.ts'
import { encodedSizeOf } from '../../../../src/etcd/raft/log/entry-size.ts'
import {
  createLog,
  firstIndex,
  lastIndex,
  lastPossibleMatch,
  putEntries,
  putSnapshot,
  type RaftLog,
  raiseCommit,
  readBatch,
  readEntries,
  termAt,
  withoutKnownPrefix,
} from '../../../../src/etcd/raft/log/log.ts'
import { MemoryStorage } from '../../../../src/etcd/raft/log/memory-storage.ts'
import { COMPACTED, UNAVAILABLE } from '../../../../src/etcd/raft/log/storage.ts'
import { RAFT_3_4, RAFT_LATEST } from '../../../../src/etcd/raft/version.ts'
import { confStateOf, PLAIN } from '../member.ts'
import { entriesOf } from '../single-node.ts'

const UNLIMITED = Number.POSITIVE_INFINITY
const SNAPSHOT = { index: 9, term: 7, confState: confStateOf([1]), data: '' }

/** Entries 3 to 5 in storage and 6 to 8 unstable, of terms 2 2 3 and 3 5 5, behind a compacted entry 2. */
function log(): RaftLog {
  const storage = new MemoryStorage()
  storage.applySnapshot({ index: 2, term: 1, confState: confStateOf([1]), data: '' })
  storage.append(entriesOf(3, [2, 2, 3]))
  const made = createLog(storage)
  putEntries(made, entriesOf(6, [3, 5, 5]))
  return made
}

const indexesOf = (entries: readonly Entry[]): number[] => entries.map(({ index }) => index)

// Source: log.go.
describe('a log', () => {
  test('reaches from storage into what is unstable', () => {
    const whole = log()

    expect([firstIndex(whole), lastIndex(whole)]).toEqual([3, 8])
    expect([1, 2, 3, 5, 6, 8, 9].map((index) => termAt(whole, index))).toEqual([
      COMPACTED,
      1,
      2,
      3,
      3,
      5,
      UNAVAILABLE,
    ])
  })

  test('gives every slice as one list would', () => {
    const all = [...entriesOf(3, [2, 2, 3]), ...entriesOf(6, [3, 5, 5])]
    fc.assert(
      fc.property(fc.integer({ min: 3, max: 9 }), fc.integer({ min: 3, max: 9 }), (low, high) => {
        const expected = all.filter(({ index }) => low <= index && index < high)

        expect(readEntries(log(), low, high, UNLIMITED)).toEqual(expected)
      }),
    )
  })

  test('gives the longest slice within a limit, but one entry at least', () => {
    fc.assert(
      fc.property(fc.integer({ min: 3, max: 8 }), fc.nat({ max: 60 }), (low, limit) => {
        const given = readEntries(log(), low, 9, limit)
        const longer = readEntries(log(), low, low + given.length + 1, UNLIMITED)

        expect(indexesOf(given)).toEqual(indexesOf(longer).slice(0, given.length))
        expect(given.length === 1 || encodedSizeOf(given) <= limit).toBe(true)
        expect(low + given.length === 9 || encodedSizeOf(longer) > limit).toBe(true)
      }),
    )
  })

  test('gives what followers lack anew when its end was replaced', () => {
    const whole = log()
    expect(readBatch(whole, 7, UNLIMITED)).toBe(readBatch(whole, 7, UNLIMITED))
    putEntries(whole, entriesOf(7, [6, 6]))

    expect(readBatch(whole, 7, UNLIMITED)).toEqual(entriesOf(7, [6, 6]))
    expect([readBatch(whole, 9, UNLIMITED), readBatch(whole, 2, UNLIMITED)]).toEqual([
      [],
      undefined,
    ])
  })

  test('breaks a promise rather than replace what is committed, or commit what it lacks', () => {
    const whole = log()
    raiseCommit(whole, 7)
    raiseCommit(whole, 4)

    expect(whole.committed).toBe(7)
    expect(() => putEntries(whole, entriesOf(7, [6]))).toThrow(AssertionError)
    expect(() => raiseCommit(whole, 9)).toThrow(AssertionError)
  })
})

describe('a conflict', () => {
  test.each<[string, number, number, readonly number[]]>([
    ['with nothing', -1, 3, []],
    ['with what is there', -1, 4, [2, 3, 3]],
    ['with what goes on', 2, 7, [5, 5, 5]],
    ['with another term', 1, 5, [3, 4]],
  ])('%s is at position %i', (_, at, first, terms) => {
    const entries = entriesOf(first, terms)

    expect(withoutKnownPrefix(log(), entries)).toEqual(at === -1 ? [] : entries.slice(at))
  })

  test.each([
    [8, 5, { index: 8, term: 5 }],
    [8, 4, { index: 6, term: 3 }],
    [6, 2, { index: 4, term: 2 }],
    [8, 1, { index: 2, term: 1 }],
    [8, 0, { index: 1, term: 0 }],
    [12, 5, { index: 12, term: 0 }],
    [0, 5, { index: 0, term: 0 }],
  ])('at most at %i with a log that ends in term %i may end at %o', (index, term, end) => {
    expect(lastPossibleMatch(log(), { index, term })).toEqual(end)
  })
})

describe('the apply cursor', () => {
  function setUp(options: Partial<RaftConfig> = {}) {
    const whole = log()
    const cursor = createApplyCursor(whole.committed)
    const config = { ...PLAIN, id: 1, ...options }
    return { whole, cursor, config, next: () => indexesOf(deliver(cursor, whole, config)) }
  }

  test('delivers each committed entry once', () => {
    const { whole, cursor, config, next } = setUp()
    raiseCommit(whole, 7)
    expect(next()).toEqual([3, 4, 5, 6, 7])

    expect(canDeliver(cursor, whole, config)).toBe(false)
    raiseCommit(whole, 8)
    expect(next()).toEqual([8])
  })

  test('delivers only durable entries with asyncStorageWrites', () => {
    const { whole, next } = setUp({ asyncStorageWrites: true })
    raiseCommit(whole, 7)

    expect(next()).toEqual([3, 4, 5])
  })

  test('skips the entries that a snapshot has replaced', () => {
    const { whole, next } = setUp()
    raiseCommit(whole, 7)
    putSnapshot(whole, SNAPSHOT)

    expect([whole.tail.length, whole.committed, next()]).toEqual([0, 9, []])
    expect([firstIndex(whole), lastIndex(whole), termAt(whole, 9)]).toEqual([10, 9, 7])
  })

  test.each([
    ['waits until a pending snapshot is written', RAFT_LATEST, []],
    ['continues after a pending snapshot in etcd 3.4', RAFT_3_4, [10]],
  ])('%s', (_, version, indexes) => {
    const { whole, next } = setUp({ version })
    putSnapshot(whole, SNAPSHOT)
    putEntries(whole, entriesOf(10, [7]))
    raiseCommit(whole, 10)

    expect(next()).toEqual(indexes)
  })

  test('pauses at the byte budget until entries are applied', () => {
    const { whole, cursor, next } = setUp({ maxCommittedSizePerReady: 20 })
    raiseCommit(whole, 8)
    expect(next()).toEqual([3, 4])
    expect(next()).toEqual([])
    markApplied(cursor, whole, 4, encodedSizeOf(entriesOf(3, [2, 2])))

    expect(next()).toEqual([5, 6])
  })

  test('never passes the commit index and never moves back', () => {
    const { whole, cursor } = setUp()
    raiseCommit(whole, 6)
    markApplied(cursor, whole, 5, 0)
    markApplied(cursor, whole, 4, 0)

    expect([cursor.applied, cursor.delivered]).toEqual([5, 5])
    expect(() => markApplied(cursor, whole, 7, 0)).toThrow(AssertionError)
  })
})
