import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Deadlines } from '../../../src/sim/kernel/deadlines.ts'
import { EventQueue } from '../../../src/sim/kernel/event-queue.ts'
import { longTest, propertyRuns } from '../../support/long-suite.ts'
import { compareEvents, type NaiveEvent, NaiveQueue } from './naive-queue.ts'

/** A minimal event loop that fires deadlines. */
class Loop {
  queue: EventQueue<string>
  deadlines: Deadlines<string>

  constructor(from?: Loop) {
    this.queue = from?.queue.clone() ?? new EventQueue()
    this.deadlines = from?.deadlines.clone(this.queue) ?? new Deadlines(this.queue, 'due')
  }

  /** Fires the next deadline; undefined if none is armed. */
  next(): NaiveEvent | undefined {
    const now = this.queue.at
    while (this.queue.pop()) {
      const { at, rank, serial, payload } = this.queue
      if (!this.deadlines.isDue(rank, serial)) continue
      return { at, rank, serial, payload, cause: this.deadlines.cause }
    }
    this.queue.rewind(now)
    return undefined
  }

  all(): NaiveEvent[] {
    const due: NaiveEvent[] = []
    for (let next = this.next(); next !== undefined; next = this.next()) due.push(next)
    return due
  }
}

type Action =
  | { readonly kind: 'arm'; readonly rank: number; readonly serial: number; readonly after: number }
  | { readonly kind: 'disarm' | 'suspend'; readonly rank: number; readonly serial: number }
  | { readonly kind: 'drop' | 'rearm'; readonly rank: number }
  | { readonly kind: 'next' }

const rank = fc.nat({ max: 3 })
const serial = fc.nat({ max: 30 })
const after = fc.oneof(fc.nat({ max: 3 }), fc.nat({ max: 9000 }), fc.nat({ max: 1e9 }))
const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 8, arbitrary: fc.record({ kind: fc.constant('arm' as const), rank, serial, after }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('disarm', 'suspend'), rank, serial }) },
  { weight: 4, arbitrary: fc.constant({ kind: 'next' as const }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('drop', 'rearm'), rank }) },
)
const script = fc.array(action, { maxLength: 250, size: 'max' })

function later(now: number, at: number): number {
  return now + 2 * (at - now)
}

function applyToModel(naive: NaiveQueue, action: Action, step: number): NaiveEvent | undefined {
  switch (action.kind) {
    case 'arm': {
      const { rank, serial } = action
      naive.pending = naive.pending.filter((e) => e.rank !== rank || e.serial !== serial)
      naive.push({ at: naive.at + action.after, rank, serial, payload: 'due', cause: step })
      return undefined
    }
    case 'disarm':
    case 'suspend':
      naive.pending = naive.pending.filter(
        (e) => e.rank !== action.rank || e.serial !== action.serial,
      )
      return undefined
    case 'drop':
      naive.pending = naive.pending.filter((e) => e.rank !== action.rank)
      return undefined
    case 'rearm':
      naive.pending = naive.pending.map((e) =>
        e.rank === action.rank ? { ...e, at: later(naive.at, e.at) } : e,
      )
      return undefined
    case 'next':
      return naive.pop()
  }
}

function applyToLoop(
  loop: Loop,
  action: Action,
  step: number,
  now: number,
): NaiveEvent | undefined {
  const { deadlines } = loop
  switch (action.kind) {
    case 'arm':
      deadlines.arm(action.rank, action.serial, now + action.after, step)
      return undefined
    case 'disarm':
      deadlines.disarm(action.rank, action.serial)
      return undefined
    case 'suspend':
      deadlines.suspend(action.rank, action.serial)
      return undefined
    case 'drop':
      deadlines.disarmAll(action.rank)
      return undefined
    case 'rearm':
      deadlines.rearm(action.rank, (at) => later(now, at))
      return undefined
    case 'next':
      return loop.next()
  }
}

describe('deadlines', () => {
  longTest('fire in the same order as with eager rescheduling', () => {
    fc.assert(
      fc.property(script, (actions) => {
        const loop = new Loop()
        const naive = new NaiveQueue()

        for (const [step, action] of actions.entries()) {
          const fired = applyToLoop(loop, action, step, naive.at)
          expect(fired).toEqual(applyToModel(naive, action, step))
          expect(loop.queue.size).toBe(loop.deadlines.size)
          // The size also counts suspended deadlines.
          expect(loop.deadlines.size).toBeGreaterThanOrEqual(naive.pending.length)
        }

        expect(loop.all()).toEqual([...naive.pending].sort(compareEvents))
        expect([loop.queue.size, loop.deadlines.size]).toEqual([0, 0])
      }),
      { numRuns: propertyRuns(400) },
    )
  })

  test('are independent in a clone', () => {
    fc.assert(
      fc.property(script, script, (before, rest) => {
        const loop = new Loop()
        const naive = new NaiveQueue()
        for (const [step, action] of before.entries()) {
          applyToLoop(loop, action, step, naive.at)
          applyToModel(naive, action, step)
        }
        const expected = [...naive.pending].sort(compareEvents)

        const copy = new Loop(loop)
        for (const [step, action] of rest.entries()) {
          const now = naive.at
          expect(applyToLoop(copy, action, step, now)).toEqual(applyToModel(naive, action, step))
        }

        expect(loop.all()).toEqual(expected)
        expect(copy.all()).toEqual([...naive.pending].sort(compareEvents))
      }),
      { numRuns: propertyRuns(100) },
    )
  })

  test('keep one queue entry and are requeued once when postponed repeatedly', () => {
    const { queue, deadlines } = new Loop()
    for (let step = 0; step < 1000; step += 1) deadlines.arm(1, 2, 1000 + step, step)

    const entries = queue.size
    const popped: [number, boolean][] = []
    while (queue.pop()) popped.push([queue.at, deadlines.isDue(queue.rank, queue.serial)])

    expect(entries).toBe(1)
    expect(popped).toEqual([
      [1000, false],
      [1999, true],
    ])
    expect(deadlines.cause).toBe(999)
  })

  test('report their latest time through dueAt', () => {
    const { deadlines } = new Loop()
    deadlines.arm(1, 2, 50, 0)
    deadlines.arm(1, 2, 70, 0)

    expect([deadlines.dueAt(1, 2), deadlines.dueAt(2, 1)]).toEqual([70, undefined])
    deadlines.disarm(1, 2)
    expect(deadlines.dueAt(1, 2)).toBeUndefined()
  })

  test('leave no queue entry when disarmed', () => {
    const { queue, deadlines } = new Loop()
    for (let request = 0; request < 5000; request += 1) {
      deadlines.arm(1, request, 1_000_000 + request, 0)
      deadlines.disarm(1, request)
    }

    expect([queue.size, deadlines.size]).toEqual([0, 0])
  })

  test('are removed without firing when suspended', () => {
    const { queue, deadlines } = new Loop()
    deadlines.arm(1, 1, 50, 0)
    deadlines.suspend(1, 1)
    deadlines.arm(1, 1, 80, 0)
    deadlines.suspend(1, 1)

    expect([queue.size, deadlines.dueAt(1, 1)]).toEqual([1, undefined])
    queue.pop()
    expect(deadlines.isDue(1, 1)).toBe(false)
    expect([queue.size, deadlines.size]).toEqual([0, 0])
  })

  test('reject past and non-finite times', () => {
    const { queue, deadlines } = new Loop()
    queue.push(10, 0, 0, 'x', 0)
    queue.pop()
    deadlines.arm(1, 1, 20, 0)

    for (const at of [9, Number.POSITIVE_INFINITY, Number.NaN]) {
      expect(() => deadlines.arm(1, 1, at, 0)).toThrow('Assertion failed')
      expect(() => deadlines.arm(2, 2, at, 0)).toThrow('Assertion failed')
    }
    expect(deadlines.dueAt(1, 1)).toBe(20)
  })
})
