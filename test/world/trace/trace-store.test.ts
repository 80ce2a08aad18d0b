import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Recorded } from '../../../src/world/trace/event.ts'
import { Chronicle } from '../../../src/world/trace/trace-store.ts'
import { anyRun } from './arbitrary-event.ts'

const recordedAt = (seq: number): Recorded => ({
  seq,
  t: seq * 10,
  machine: 'm1',
  cause: seq - 1,
  event: { kind: 'machine.paused' },
})

function chronicleOf(count: number, atLeast?: number): Chronicle {
  const chronicle = new Chronicle(atLeast)
  for (let seq = 1; seq <= count; seq += 1) chronicle.emit(recordedAt(seq))
  return chronicle
}

test('a chronicle gives back what it was handed, across chunks', () => {
  const chronicle = chronicleOf(10_000)

  expect(chronicle.length).toBe(10_000)
  expect([1, 4096, 4097, 8192, 10_000].map((seq) => chronicle.at(seq)?.t)).toEqual([
    10, 40_960, 40_970, 81_920, 100_000,
  ])
  expect([0, 10_001, -1].map((seq) => chronicle.at(seq))).toEqual([undefined, undefined, undefined])
  expect([...chronicle].map(({ seq }) => seq)).toEqual(
    Array.from({ length: 10_000 }, (_, position) => position + 1),
  )
  expect([...chronicle.from(9_998)].map(({ seq }) => seq)).toEqual([9_998, 9_999, 10_000])
})

test('large values give way before their number is reached', () => {
  const chronicle = new Chronicle(1000)
  for (let seq = 1; seq <= 40; seq += 1) {
    const body = `${seq}`.padEnd(4_000_000, 'x')
    const event = { kind: 'client.chunk', id: 'r', body } as const
    chronicle.emit({ ...recordedAt(seq), event })
  }

  expect(chronicle.first).toBeGreaterThan(10)
  expect(chronicle.at(40)?.event).toMatchObject({ kind: 'client.chunk' })
})

test('a fork goes on by itself', () => {
  const chronicle = chronicleOf(5000)
  const fork = chronicle.fork()
  const other = { ...recordedAt(5001), machine: 'm2' }

  fork.emit(other)
  chronicle.emit(recordedAt(5001))

  expect([fork.at(5001)?.machine, chronicle.at(5001)?.machine]).toEqual(['m2', 'm1'])
  expect(fork.at(17)).toEqual(chronicle.at(17))
})

test('routine events and packets leave no trace, and a gap in the numbers is a defect', () => {
  const chronicle = chronicleOf(3)

  chronicle.routine(recordedAt(3))
  chronicle.packet()

  expect(chronicle.length).toBe(3)
  expect(() => chronicle.emit(recordedAt(5))).toThrow('numbered densely')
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
    { kind: 'raft.applied', name: 'n', lineage: 'l', index: 1, term: 2, digest: -5, store: 7 },
  ]
  const recorded = Array.from({ length: 5000 }, (_, position): Recorded => {
    const event = events[position % events.length] ?? { kind: 'machine.paused' }
    return { seq: position + 1, t: 2 ** 33 + position, machine: null, cause: position, event }
  })
  const chronicle = new Chronicle()

  for (const one of recorded) chronicle.emit(one)

  expect([...chronicle]).toEqual(recorded)
})

test('whatever is told is read back, at once and later, also when forks were made in between', () => {
  fc.assert(
    fc.property(anyRun, fc.nat({ max: 5 }), (told, forkEach) => {
      const chronicle = new Chronicle()

      const readAtOnce = told.map((recorded) => {
        chronicle.emit(recorded)
        const last = chronicle.at(recorded.seq)
        if (forkEach > 0 && recorded.seq % forkEach === 0) chronicle.fork()
        return last
      })

      expect(readAtOnce).toEqual(told)
      expect([...chronicle]).toEqual(told)
    }),
  )
})

test('a chronicle that keeps its last events refuses whoever needs others', () => {
  const chronicle = chronicleOf(10_000, 2000)
  const { first } = chronicle
  const refusal = 'TRACE_NOT_RETAINED'

  expect(10_000 - first).toBeGreaterThanOrEqual(1999)
  expect(10_000 - first).toBeLessThan(4000)
  expect([...chronicle.from(first)].map(({ seq }) => seq)[0]).toBe(first)
  expect(chronicle.at(10_001)).toBeUndefined()
  expect(() => chronicle.at(first - 1)).toThrow(refusal)
  expect(() => [...chronicle]).toThrow(refusal)
  expect(() => [...chronicle.of(new Set(['raft.applied']))]).toThrow(refusal)
  expect(() => [...chronicle.unrepeated()]).toThrow(refusal)
  expect(() => [...chronicle.fork()]).toThrow(
    'Event 1 is needed here, but the run has kept only those from number 7169 on.',
  )
})
