import { describe, expect, test } from 'vitest'
import type { EntryId } from '../../../../src/etcd/raft/log/entry.ts'
import {
  acceptUnstable,
  createUnstable,
  nextEntries,
  nextSnapshot,
  stableSnapshotTo,
  stableTo,
  truncateAndAppend,
  type Unstable,
} from '../../../../src/etcd/raft/log/unstable.ts'
import type { RaftEventData } from '../../../../src/etcd/raft/trace-events.ts'
import { confStateOf } from '../member.ts'
import { entriesOf } from '../single-node.ts'

const SNAPSHOT = { index: 4, term: 1, confState: confStateOf([1]), data: '' }

/** Entries 5, 6 and 7 of term 1, all handed out. */
function inProgress(): Unstable {
  const unstable = createUnstable(5)
  truncateAndAppend(unstable, entriesOf(5, [1, 1, 1]))
  acceptUnstable(unstable)
  return unstable
}

function shape({ entries, offsetInProgress }: Unstable) {
  const { first, next } = entries
  const held = entries.slice(first, next).map(({ term, index }) => `${term}/${index}`)
  return { held, offset: first, offsetInProgress }
}

// Source: log_unstable.go.
describe('entries come in', () => {
  test('exactly at the end: they extend', () => {
    const unstable = inProgress()

    expect(truncateAndAppend(unstable, entriesOf(8, [2]))).toBeUndefined()
    expect(shape(unstable)).toEqual({
      held: ['1/5', '1/6', '1/7', '2/8'],
      offset: 5,
      offsetInProgress: 8,
    })
    expect(nextEntries(unstable)).toEqual(entriesOf(8, [2]))
  })

  test.each([5, 4])('at or before the first (%i): they replace all', (from) => {
    const unstable = inProgress()

    expect(truncateAndAppend(unstable, entriesOf(from, [2, 2]))).toEqual({
      kind: 'unstable-replaced',
      index: from,
    })
    expect(shape(unstable)).toEqual({
      held: [`2/${from}`, `2/${from + 1}`],
      offset: from,
      offsetInProgress: from,
    })
  })

  test('in between: what stands before is kept, and what is cut must be handed out again', () => {
    const unstable = inProgress()

    expect(truncateAndAppend(unstable, entriesOf(6, [2]))).toEqual({
      kind: 'unstable-truncated',
      index: 6,
    })
    expect(shape(unstable)).toEqual({ held: ['1/5', '2/6'], offset: 5, offsetInProgress: 6 })
    expect(nextEntries(unstable)).toEqual(entriesOf(6, [2]))
  })
})

describe('entries are stored', () => {
  test('up to one that is here: they go', () => {
    const unstable = inProgress()

    expect(stableTo(unstable, { term: 1, index: 6 })).toBeUndefined()
    expect(shape(unstable)).toEqual({ held: ['1/7'], offset: 7, offsetInProgress: 8 })
  })

  test.each<[string, EntryId, RaftEventData]>([
    [
      'of another term',
      { term: 2, index: 6 },
      {
        kind: 'stable-mismatch',
        acknowledged: { term: 2, index: 6 },
        unstable: { term: 1, index: 6 },
      },
    ],
    ['beyond the end', { term: 1, index: 8 }, { kind: 'stable-missing', index: 8 }],
    ['stored already', { term: 1, index: 3 }, { kind: 'stable-missing', index: 3 }],
  ])('%s: nothing changes, and that is told', (_, acknowledged, told) => {
    const unstable = inProgress()

    expect(stableTo(unstable, acknowledged)).toEqual(told)
    expect(shape(unstable)).toEqual(shape(inProgress()))
  })

  test('as far as the snapshot reaches: nothing changes', () => {
    const unstable = createUnstable(5, SNAPSHOT)
    truncateAndAppend(unstable, entriesOf(5, [1]))

    expect(stableTo(unstable, { term: 1, index: 4 })).toEqual({
      kind: 'stable-matches-snapshot',
      index: 4,
    })
    expect(shape(unstable)).toEqual({ held: ['1/5'], offset: 5, offsetInProgress: 5 })
  })
})

describe('a snapshot', () => {
  test('is handed out once', () => {
    const unstable = createUnstable(5, SNAPSHOT)

    expect(nextSnapshot(unstable)).toBe(SNAPSHOT)
    acceptUnstable(unstable)
    expect(nextSnapshot(unstable)).toBeUndefined()
  })

  test('goes when that very one is stored', () => {
    const unstable = createUnstable(5, SNAPSHOT)
    stableSnapshotTo(unstable, 3)
    expect(unstable.snapshot).toBe(SNAPSHOT)
    stableSnapshotTo(unstable, 4)

    expect(unstable.snapshot).toBeUndefined()
  })
})
