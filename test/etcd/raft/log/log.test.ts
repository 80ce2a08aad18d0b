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
import { totalEncodedSize } from '../../../../src/etcd/raft/log/entry-size.ts'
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
import { BASE_RAFT_CONFIG, confStateOf } from '../member.ts'
import { entriesOf } from '../single-node.ts'

const UNLIMITED = Number.POSITIVE_INFINITY
const SNAPSHOT = { index: 9, term: 7, confState: confStateOf([1]), data: '' }

/**
 * Returns a log compacted at index 2, with entries 3 to 5 (terms 2, 2, 3) in storage and 6 to 8
 * (terms 3, 5, 5) unstable.
 */
function createTestLog(): RaftLog {
  const storage = new MemoryStorage()
  storage.applySnapshot({ index: 2, term: 1, confState: confStateOf([1]), data: '' })
  storage.append(entriesOf(3, [2, 2, 3]))
  const result = createLog(storage)
  putEntries(result, entriesOf(6, [3, 5, 5]))
  return result
}

const indexesOf = (entries: readonly Entry[]): number[] => entries.map(({ index }) => index)

// Source: log.go.
describe('a log', () => {
  test('spans stable and unstable entries', () => {
    const raftLog = createTestLog()

    expect([firstIndex(raftLog), lastIndex(raftLog)]).toEqual([3, 8])
    expect([1, 2, 3, 5, 6, 8, 9].map((index) => termAt(raftLog, index))).toEqual([
      COMPACTED,
      1,
      2,
      3,
      3,
      5,
      UNAVAILABLE,
    ])
  })

  test('returns slices across the boundary between stable and unstable entries', () => {
    const all = [...entriesOf(3, [2, 2, 3]), ...entriesOf(6, [3, 5, 5])]
    fc.assert(
      fc.property(fc.integer({ min: 3, max: 9 }), fc.integer({ min: 3, max: 9 }), (low, high) => {
        const expected = all.filter(({ index }) => low <= index && index < high)

        expect(readEntries(createTestLog(), low, high, UNLIMITED)).toEqual(expected)
      }),
    )
  })

  test('returns the longest slice within a size limit, and at least one entry', () => {
    fc.assert(
      fc.property(fc.integer({ min: 3, max: 8 }), fc.nat({ max: 60 }), (low, limit) => {
        const entries = readEntries(createTestLog(), low, 9, limit)
        const longer = readEntries(createTestLog(), low, low + entries.length + 1, UNLIMITED)

        expect(indexesOf(entries)).toEqual(indexesOf(longer).slice(0, entries.length))
        expect(entries.length === 1 || totalEncodedSize(entries) <= limit).toBe(true)
        expect(low + entries.length === 9 || totalEncodedSize(longer) > limit).toBe(true)
      }),
    )
  })

  test('invalidates its cached batch when the tail is replaced', () => {
    const raftLog = createTestLog()
    expect(readBatch(raftLog, 7, UNLIMITED)).toBe(readBatch(raftLog, 7, UNLIMITED))
    putEntries(raftLog, entriesOf(7, [6, 6]))

    expect(readBatch(raftLog, 7, UNLIMITED)).toEqual(entriesOf(7, [6, 6]))
    expect([readBatch(raftLog, 9, UNLIMITED), readBatch(raftLog, 2, UNLIMITED)]).toEqual([
      [],
      undefined,
    ])
  })

  test('fails an assertion on replacing a committed entry or committing past its last index', () => {
    const raftLog = createTestLog()
    raiseCommit(raftLog, 7)
    raiseCommit(raftLog, 4)

    expect(raftLog.committed).toBe(7)
    expect(() => putEntries(raftLog, entriesOf(7, [6]))).toThrow(AssertionError)
    expect(() => raiseCommit(raftLog, 9)).toThrow(AssertionError)
  })
})

describe('conflict detection', () => {
  test.each<[string, number, number, readonly number[]]>([
    ['no entries', -1, 3, []],
    ['entries already in the log', -1, 4, [2, 3, 3]],
    ['entries that extend the log', 2, 7, [5, 5, 5]],
    ['an entry with a different term', 1, 5, [3, 4]],
  ])('for %s, the first new entry is at position %i', (_, at, first, terms) => {
    const entries = entriesOf(first, terms)

    expect(withoutKnownPrefix(createTestLog(), entries)).toEqual(at === -1 ? [] : entries.slice(at))
  })

  test.each([
    [8, 5, { index: 8, term: 5 }],
    [8, 4, { index: 6, term: 3 }],
    [6, 2, { index: 4, term: 2 }],
    [8, 1, { index: 2, term: 1 }],
    [8, 0, { index: 1, term: 0 }],
    [12, 5, { index: 12, term: 0 }],
    [0, 5, { index: 0, term: 0 }],
  ])('the last possible match at or below index %i and term %i is %o', (index, term, end) => {
    expect(lastPossibleMatch(createTestLog(), { index, term })).toEqual(end)
  })
})

describe('the apply cursor', () => {
  function setUp(options: Partial<RaftConfig> = {}) {
    const raftLog = createTestLog()
    const cursor = createApplyCursor(raftLog.committed)
    const config = { ...BASE_RAFT_CONFIG, id: 1, ...options }
    return {
      whole: raftLog,
      cursor,
      config,
      next: () => indexesOf(deliver(cursor, raftLog, config)),
    }
  }

  test('delivers each committed entry once', () => {
    const { whole: raftLog, cursor, config, next } = setUp()
    raiseCommit(raftLog, 7)
    expect(next()).toEqual([3, 4, 5, 6, 7])

    expect(canDeliver(cursor, raftLog, config)).toBe(false)
    raiseCommit(raftLog, 8)
    expect(next()).toEqual([8])
  })

  test('delivers only durable entries with asyncStorageWrites', () => {
    const { whole: raftLog, next } = setUp({ asyncStorageWrites: true })
    raiseCommit(raftLog, 7)

    expect(next()).toEqual([3, 4, 5])
  })

  test('skips the entries that a snapshot has replaced', () => {
    const { whole: raftLog, next } = setUp()
    raiseCommit(raftLog, 7)
    putSnapshot(raftLog, SNAPSHOT)

    expect([raftLog.tail.length, raftLog.committed, next()]).toEqual([0, 9, []])
    expect([firstIndex(raftLog), lastIndex(raftLog), termAt(raftLog, 9)]).toEqual([10, 9, 7])
  })

  test.each([
    ['waits until a pending snapshot is written', RAFT_LATEST, []],
    ['continues after a pending snapshot in etcd 3.4', RAFT_3_4, [10]],
  ])('%s', (_, version, indexes) => {
    const { whole: raftLog, next } = setUp({ version })
    putSnapshot(raftLog, SNAPSHOT)
    putEntries(raftLog, entriesOf(10, [7]))
    raiseCommit(raftLog, 10)

    expect(next()).toEqual(indexes)
  })

  test('pauses at the byte budget until entries are applied', () => {
    const { whole: raftLog, cursor, next } = setUp({ maxCommittedSizePerReady: 20 })
    raiseCommit(raftLog, 8)
    expect(next()).toEqual([3, 4])
    expect(next()).toEqual([])
    markApplied(cursor, raftLog, 4, totalEncodedSize(entriesOf(3, [2, 2])))

    expect(next()).toEqual([5, 6])
  })

  test('never passes the commit index and never moves back', () => {
    const { whole: raftLog, cursor } = setUp()
    raiseCommit(raftLog, 6)
    markApplied(cursor, raftLog, 5, 0)
    markApplied(cursor, raftLog, 4, 0)

    expect([cursor.applied, cursor.delivered]).toEqual([5, 5])
    expect(() => markApplied(cursor, raftLog, 7, 0)).toThrow(AssertionError)
  })
})
