import { describe, expect, test } from 'vitest'
import {
  createLog,
  putEntries,
  putSnapshot,
  type RaftLog,
} from '../../../../src/etcd/raft/log/log.ts'
import { MemoryStorage } from '../../../../src/etcd/raft/log/memory-storage.ts'
import {
  collectWrites,
  hasWrites,
  releaseEntries,
  releaseSnapshot,
} from '../../../../src/etcd/raft/log/writes.ts'
import type { RaftEventData } from '../../../../src/etcd/raft/trace-events.ts'
import { RAFT_3_4, RAFT_LATEST } from '../../../../src/etcd/raft/version.ts'
import { confStateOf } from '../member.ts'
import { entriesOf } from '../single-node.ts'

const SNAPSHOT = { index: 9, term: 1, confState: confStateOf([1]), data: '' }

/** Entries 1 to 4 are durable and 5 to 7 are being written, all of term 1. */
function writing(): RaftLog {
  const storage = new MemoryStorage()
  storage.append(entriesOf(1, [1, 1, 1, 1]))
  const log = createLog(storage)
  putEntries(log, entriesOf(5, [1, 1, 1]))
  collectWrites(log, RAFT_LATEST)
  return log
}

function tailOf({ tail }: RaftLog): string[] {
  return tail.slice(tail.first, tail.next).map(({ term, index }) => `${term}/${index}`)
}

function receipt(logTerm: number, index: number) {
  return { term: 0, logTerm, index, snapshot: undefined }
}

describe('collectWrites', () => {
  test.each([
    [8, ['1/5', '1/6', '1/7', '2/8']],
    [6, ['1/5', '2/6']],
    [5, ['2/5']],
    [4, ['2/4']],
  ])('returns an entry put at index %i exactly once', (index, tail) => {
    const log = writing()
    putEntries(log, entriesOf(index, [2]))

    expect(tailOf(log)).toEqual(tail)
    expect(collectWrites(log, RAFT_LATEST).entries).toEqual(entriesOf(index, [2]))
    expect(hasWrites(log, RAFT_LATEST)).toBe(false)
  })

  test('repeats entries until they are released in etcd 3.4', () => {
    const log = writing()
    releaseEntries(log, receipt(1, 5))

    expect(collectWrites(log, RAFT_3_4).entries).toEqual(entriesOf(6, [1, 1]))
  })

  test.each([RAFT_LATEST, RAFT_3_4])('returns a snapshot exactly once (%#)', (version) => {
    const log = writing()
    putSnapshot(log, SNAPSHOT)

    expect(collectWrites(log, version)).toEqual({ snapshot: SNAPSHOT, entries: [] })
    expect(hasWrites(log, version)).toBe(false)
  })
})

describe('releaseEntries', () => {
  test('drops the tail up to the entry in the receipt', () => {
    const log = writing()

    expect(releaseEntries(log, receipt(1, 6))).toBeUndefined()
    expect(tailOf(log)).toEqual(['1/7'])
  })

  test.each<[string, number, number, RaftEventData]>([
    [
      'of another term',
      2,
      6,
      {
        kind: 'stable-mismatch',
        acknowledged: { term: 2, index: 6 },
        unstable: { term: 1, index: 6 },
      },
    ],
    ['past the end', 1, 8, { kind: 'stable-missing', index: 8 }],
    ['that is already durable', 1, 3, { kind: 'stable-missing', index: 3 }],
  ])('ignores an entry %s', (_, term, index, event) => {
    const log = writing()

    expect(releaseEntries(log, receipt(term, index))).toEqual(event)
    expect(tailOf(log)).toEqual(tailOf(writing()))
  })

  test('ignores the index of the pending snapshot', () => {
    const log = writing()
    putSnapshot(log, SNAPSHOT)
    putEntries(log, entriesOf(10, [1]))

    expect(releaseEntries(log, receipt(1, 9))).toEqual({
      kind: 'stable-matches-snapshot',
      index: 9,
    })
    expect(tailOf(log)).toEqual(['1/10'])
  })
})

test('releaseSnapshot drops only the snapshot that was written', () => {
  const log = writing()
  putSnapshot(log, SNAPSHOT)
  releaseSnapshot(log, { ...SNAPSHOT, index: 8 })
  expect(log.pendingSnapshot).toBe(SNAPSHOT)
  releaseSnapshot(log, SNAPSHOT)

  expect(log.pendingSnapshot).toBeUndefined()
})
