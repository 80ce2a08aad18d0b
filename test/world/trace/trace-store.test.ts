import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Recorded } from '../../../src/world/trace/event.ts'
import { TraceStore } from '../../../src/world/trace/trace-store.ts'
import { anyRun } from './arbitrary-event.ts'

const recordedAt = (seq: number): Recorded => ({
  seq,
  t: seq * 10,
  machine: 'm1',
  cause: seq - 1,
  event: { kind: 'machine.paused' },
})

function traceOf(count: number, atLeast?: number): TraceStore {
  const trace = new TraceStore(atLeast)
  for (let seq = 1; seq <= count; seq += 1) trace.emit(recordedAt(seq))
  return trace
}

test('a chronicle gives back what it was handed, across chunks', () => {
  const trace = traceOf(10_000)

  expect(trace.length).toBe(10_000)
  expect([1, 4096, 4097, 8192, 10_000].map((seq) => trace.at(seq)?.t)).toEqual([
    10, 40_960, 40_970, 81_920, 100_000,
  ])
  expect([0, 10_001, -1].map((seq) => trace.at(seq))).toEqual([undefined, undefined, undefined])
  expect([...trace].map(({ seq }) => seq)).toEqual(
    Array.from({ length: 10_000 }, (_, position) => position + 1),
  )
  expect([...trace.from(9_998)].map(({ seq }) => seq)).toEqual([9_998, 9_999, 10_000])
})

test('large values give way before their number is reached', () => {
  const trace = new TraceStore(1000)
  for (let seq = 1; seq <= 40; seq += 1) {
    const body = `${seq}`.padEnd(4_000_000, 'x')
    const event = { kind: 'client.chunk', id: 'r', body } as const
    trace.emit({ ...recordedAt(seq), event })
  }

  expect(trace.first).toBeGreaterThan(10)
  expect(trace.at(40)?.event).toMatchObject({ kind: 'client.chunk' })
})

test('a fork goes on by itself', () => {
  const trace = traceOf(5000)
  const fork = trace.fork()
  const other = { ...recordedAt(5001), machine: 'm2' }

  fork.emit(other)
  trace.emit(recordedAt(5001))

  expect([fork.at(5001)?.machine, trace.at(5001)?.machine]).toEqual(['m2', 'm1'])
  expect(fork.at(17)).toEqual(trace.at(17))
})

test('routine events and packets leave no trace, and a gap in the numbers is a defect', () => {
  const trace = traceOf(3)

  trace.routine(recordedAt(3))
  trace.packet()

  expect(trace.length).toBe(3)
  expect(() => trace.emit(recordedAt(5))).toThrow('numbered densely')
})

test('a full chunk gives back events with all that their fields hold', () => {
  const headers = [
    ['Content-Type', 'text/plain'],
    ['X-Etcd-Index', '7'],
  ] as const
  const does = { kind: 'partition', groups: [['m1', 'm2'], ['m3']] } as const
  const events: readonly Recorded['event'][] = [
    { kind: 'client.head', id: 'w', status: 200, headers },
    { kind: 'client.responded', id: 'w', status: 200, headers, body: 'b' },
    { kind: 'client.head', id: 'w', status: 200, headers: [] },
    { kind: 'action.applied', does },
    { kind: 'unit.exited', unit: 'etcd', code: null, signal: 'SIGKILL', restartInUs: 2 ** 40 },
    { kind: 'raft.applied', name: 'n', clusterId: 'l', index: 1, term: 2, digest: -5, store: 7 },
  ]
  const recorded = Array.from({ length: 5000 }, (_, position): Recorded => {
    const event = events[position % events.length] ?? { kind: 'machine.paused' }
    return { seq: position + 1, t: 2 ** 33 + position, machine: null, cause: position, event }
  })
  const trace = new TraceStore()

  for (const one of recorded) trace.emit(one)

  expect([...trace]).toEqual(recorded)
})

test('whatever is told is read back, at once and later, also when forks were made in between', () => {
  fc.assert(
    fc.property(anyRun, fc.nat({ max: 5 }), (told, forkEach) => {
      const trace = new TraceStore()

      const readAtOnce = told.map((recorded) => {
        trace.emit(recorded)
        const last = trace.at(recorded.seq)
        if (forkEach > 0 && recorded.seq % forkEach === 0) trace.fork()
        return last
      })

      expect(readAtOnce).toEqual(told)
      expect([...trace]).toEqual(told)
    }),
  )
})

test('a chronicle that keeps its last events refuses whoever needs others', () => {
  const trace = traceOf(10_000, 2000)
  const { first } = trace
  const refusal = 'TRACE_NOT_RETAINED'

  expect(10_000 - first).toBeGreaterThanOrEqual(1999)
  expect(10_000 - first).toBeLessThan(4000)
  expect([...trace.from(first)].map(({ seq }) => seq)[0]).toBe(first)
  expect(trace.at(10_001)).toBeUndefined()
  expect(() => trace.at(first - 1)).toThrow(refusal)
  expect(() => [...trace]).toThrow(refusal)
  expect(() => [...trace.of(new Set(['raft.applied']))]).toThrow(refusal)
  expect(() => [...trace.unrepeated()]).toThrow(refusal)
  expect(() => [...trace.fork()]).toThrow(
    'Event 1 is needed here, but the run has kept only those from number 7169 on.',
  )
})
