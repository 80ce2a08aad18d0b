import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  appendEntry,
  cloneLog,
  compactLog,
  createLog,
  entriesAfter,
  entryAt,
  type RaftLog,
  termAt,
  truncateAfter,
} from '../../../src/etcd/goraft/log.ts'
import { type LogEntry, NO_ENTRIES } from '../../../src/etcd/goraft/message.ts'
import { longTest } from '../../support/long-suite.ts'
import { command } from './cluster.ts'

const WORK = command('work')

function fill(log: RaftLog, count: number, term: number): void {
  for (let added = 0; added < count; added += 1) {
    appendEntry(log, { index: log.lastIndex + 1, term, command: WORK })
  }
}

/** The observable state of a log. */
function contents(log: RaftLog) {
  const { startIndex, startTerm, lastIndex, lastTerm } = log
  const entries = entriesAfter(log, startIndex, lastIndex)
  return { startIndex, startTerm, lastIndex, lastTerm, entries }
}

type Operation =
  | { readonly kind: 'append'; readonly count: number }
  | { readonly kind: 'truncate' | 'compact'; readonly part: number }
  | { readonly kind: 'fork' }

const operations = fc.array(
  fc.oneof(
    fc.record({ kind: fc.constant('append' as const), count: fc.integer({ min: 1, max: 300 }) }),
    fc.record({
      kind: fc.constantFrom('truncate' as const, 'compact' as const),
      part: fc.integer({ min: 0, max: 4 }),
    }),
    fc.record({ kind: fc.constant('fork' as const) }),
  ),
  { maxLength: 20 },
)

/** Reference model: a log backed by an array. */
interface Plain {
  startIndex: number
  startTerm: number
  entries: LogEntry[]
}

function plainContents(plain: Plain) {
  const last = plain.entries.at(-1)
  const { startIndex, startTerm, entries } = plain
  const lastIndex = startIndex + entries.length
  return { startIndex, startTerm, lastIndex, lastTerm: last?.term ?? startTerm, entries }
}

function perform(log: RaftLog, plain: Plain, operation: Operation, term: number): void {
  if (operation.kind === 'append') {
    fill(log, operation.count, term)
    for (let added = 0; added < operation.count; added += 1)
      plain.entries.push({
        index: plain.startIndex + plain.entries.length + 1,
        term,
        command: WORK,
      })
  } else if (operation.kind !== 'fork') {
    const kept = Math.floor((plain.entries.length * operation.part) / 4)
    const index = plain.startIndex + kept
    if (operation.kind === 'truncate') {
      truncateAfter(log, index)
      plain.entries.length = kept
    } else {
      compactLog(log, index)
      plain.startTerm = plain.entries[kept - 1]?.term ?? plain.startTerm
      plain.startIndex = index
      plain.entries.splice(0, kept)
    }
  }
}

longTest('a log and its clones behave like independent arrays', () => {
  fc.assert(
    fc.property(operations, (list) => {
      const logs = [createLog(0, 0)]
      const plains: Plain[] = [{ startIndex: 0, startTerm: 0, entries: [] }]

      list.forEach((operation, term) => {
        // Modify the oldest and the newest log, so that both sides of a clone are written to.
        for (const position of new Set([0, logs.length - 1])) {
          const log = logs[position]
          const plain = plains[position]
          if (log === undefined || plain === undefined) throw new Error('no such log')
          perform(log, plain, operation, term)
          if (operation.kind !== 'fork' || position !== logs.length - 1) continue
          logs.push(cloneLog(log))
          plains.push({ ...plain, entries: [...plain.entries] })
        }
      })

      expect(logs.map(contents)).toEqual(plains.map(plainContents))
    }),
    { numRuns: 150 },
  )
})

test('compacted entries are gone, but the term at the compaction point is kept', () => {
  const log = createLog(0, 0)
  fill(log, 5, 1)
  fill(log, 5, 2)
  compactLog(log, 6)

  expect([entryAt(log, 6), entryAt(log, 11), entryAt(log, 7)?.term]).toEqual([
    undefined,
    undefined,
    2,
  ])
  expect([termAt(log, 5), termAt(log, 6), termAt(log, 11)]).toEqual([-1, 2, -1])
})

test('entriesAfter returns no entries at the end of the log and respects its limit', () => {
  const log = createLog(0, 0)
  fill(log, 5, 1)

  expect(entriesAfter(log, 5, 10)).toBe(NO_ENTRIES)
  expect(entriesAfter(log, 1, 2).map((entry) => entry.index)).toEqual([2, 3])
})
