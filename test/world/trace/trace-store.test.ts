import fc from 'fast-check'
import { expect, test } from 'vitest'
import { TraceStore } from '../../../src/world/trace/trace-store.ts'
import type { TraceRecord } from '../../../src/world/trace-record.ts'
import { longTest } from '../../support/long-suite.ts'
import { anyRun } from './arbitrary-event.ts'

const recordAt = (seq: number): TraceRecord => ({
  seq,
  t: seq * 10,
  machine: 'm1',
  cause: seq - 1,
  event: { kind: 'machine.paused' },
})

function traceOf(count: number, atLeast?: number): TraceStore {
  const trace = new TraceStore(atLeast)
  for (let seq = 1; seq <= count; seq += 1) trace.emit(recordAt(seq))
  return trace
}

test('returns the stored events across chunk boundaries', () => {
  const trace = traceOf(10_000)

  expect(trace.length).toBe(10_000)
  expect([1, 4096, 4097, 8192, 10_000].map((seq) => trace.at(seq)?.t)).toEqual([
    10, 40_960, 40_970, 81_920, 100_000,
  ])
  expect([0, 10_001, -1].map((seq) => trace.at(seq))).toEqual([undefined, undefined, undefined])
  expect([...trace].map(({ seq }) => seq)).toEqual(
    Array.from({ length: 10_000 }, (_, index) => index + 1),
  )
  expect([...trace.from(9_998)].map(({ seq }) => seq)).toEqual([9_998, 9_999, 10_000])
})

longTest('discards events with large bodies before the count limit is reached', () => {
  const trace = new TraceStore(1000)
  for (let seq = 1; seq <= 40; seq += 1) {
    const body = `${seq}`.padEnd(4_000_000, 'x')
    const event = { kind: 'client.chunk', id: 'r', body } as const
    trace.emit({ ...recordAt(seq), event })
  }

  expect(trace.first).toBeGreaterThan(10)
  expect(trace.at(40)?.event).toMatchObject({ kind: 'client.chunk' })
})

test('a fork is independent of the original', () => {
  const trace = traceOf(5000)
  const fork = trace.fork()
  const other = { ...recordAt(5001), machine: 'm2' }

  fork.emit(other)
  trace.emit(recordAt(5001))

  expect([fork.at(5001)?.machine, trace.at(5001)?.machine]).toEqual(['m2', 'm1'])
  expect(fork.at(17)).toEqual(trace.at(17))
})

test('asserts that seq has no gaps', () => {
  const trace = traceOf(3)

  expect(trace.length).toBe(3)
  expect(() => trace.emit(recordAt(5))).toThrow('numbered consecutively')
})

test('preserves nested fields when packing a chunk', () => {
  const headers = [
    ['Content-Type', 'text/plain'],
    ['X-Etcd-Index', '7'],
  ] as const
  const action = { kind: 'partition', groups: [['m1', 'm2'], ['m3']] } as const
  const events: readonly TraceRecord['event'][] = [
    { kind: 'client.head', id: 'w', status: 200, headers },
    { kind: 'client.responded', id: 'w', status: 200, headers, body: 'b' },
    { kind: 'client.head', id: 'w', status: 200, headers: [] },
    { kind: 'action.applied', action },
    { kind: 'unit.exited', unit: 'etcd', code: null, signal: 'SIGKILL', restartInUs: 2 ** 40 },
    {
      kind: 'raft.applied',
      name: 'n',
      memberId: 'n',
      clusterId: 'l',
      index: 1,
      term: 2,
      digest: -5,
      store: 7,
    },
  ]
  const recorded = Array.from({ length: 5000 }, (_, index): TraceRecord => {
    const event = events[index % events.length] ?? { kind: 'machine.paused' }
    return { seq: index + 1, t: 2 ** 33 + index, machine: null, cause: index, event }
  })
  const trace = new TraceStore()

  for (const record of recorded) trace.emit(record)

  expect([...trace]).toEqual(recorded)
})

test('returns any event both immediately and later, also across forks', () => {
  fc.assert(
    fc.property(anyRun, fc.nat({ max: 5 }), (records, forkEach) => {
      const trace = new TraceStore()

      const readAtOnce = records.map((recorded) => {
        trace.emit(recorded)
        const last = trace.at(recorded.seq)
        if (forkEach > 0 && recorded.seq % forkEach === 0) trace.fork()
        return last
      })

      expect(readAtOnce).toEqual(records)
      expect([...trace]).toEqual(records)
    }),
  )
})

test('throws TRACE_NOT_RETAINED when reading discarded events', () => {
  const trace = traceOf(10_000, 2000)
  const { first } = trace
  const code = 'TRACE_NOT_RETAINED'

  expect(10_000 - first).toBeGreaterThanOrEqual(1999)
  expect(10_000 - first).toBeLessThan(4000)
  expect([...trace.from(first)].map(({ seq }) => seq)[0]).toBe(first)
  expect(trace.at(10_001)).toBeUndefined()
  expect(() => trace.at(first - 1)).toThrow(code)
  expect(() => [...trace]).toThrow(code)
  expect(() => [...trace.of(new Set(['raft.applied']))]).toThrow(code)
  expect(() => [...trace.unrepeated()]).toThrow(code)
  expect(() => [...trace.fork()]).toThrow(
    'Event 1 has been discarded: the run retains only events from 7169 on.',
  )
})
