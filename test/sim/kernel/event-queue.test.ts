import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { NEVER } from '../../../src/base/time.ts'
import { EventQueue } from '../../../src/sim/kernel/event-queue.ts'
import { longTest, propertyRuns } from '../../support/long-suite.ts'
import { compareEvents, type NaiveEvent, NaiveQueue } from './naive-queue.ts'

const MAX_INT32 = 2 ** 31 - 1

type Action =
  | {
      readonly kind: 'push'
      readonly after: number
      readonly rank: number
      readonly serial: number
    }
  | { readonly kind: 'cancel'; readonly which: number }
  | { readonly kind: 'pop' }
  | { readonly kind: 'clone' }

/** Generates many ties, and delays of every magnitude. */
const delay = fc.oneof(
  fc.nat({ max: 3 }),
  fc.nat({ max: 600 }),
  fc.nat({ max: 1e6 }),
  fc.nat({ max: 40 }).map((bits) => 2 ** bits),
  fc.nat({ max: 1e15 }),
)
const number = fc.oneof({ weight: 9, arbitrary: fc.nat({ max: 4 }) }, fc.constant(MAX_INT32))
const push = fc.record({
  kind: fc.constant('push' as const),
  after: delay,
  rank: number,
  serial: number,
})
const pop = fc.constant({ kind: 'pop' as const })
const cancel = fc.record({ kind: fc.constant('cancel' as const), which: fc.nat() })
const clone = fc.constant({ kind: 'clone' as const })
const actions = (weights: { readonly push: number; readonly pop: number }) =>
  fc.array(
    fc.oneof(
      { weight: weights.push, arbitrary: push },
      { weight: weights.pop, arbitrary: pop },
      { weight: 3, arbitrary: cancel },
      { weight: 1, arbitrary: clone },
    ),
    { minLength: 1, maxLength: 300, size: 'max' },
  )

interface Pair {
  queue: EventQueue<string>
  readonly naive: NaiveQueue
  readonly handles: Map<NaiveEvent, number>
}

function lastPopped(queue: EventQueue<string>): NaiveEvent {
  const { at, rank, serial, payload, cause } = queue
  return { at, rank, serial, payload, cause }
}

function act(pair: Pair, action: Action, step: number): void {
  const { queue, naive, handles } = pair
  switch (action.kind) {
    case 'push': {
      const { rank, serial } = action
      const at = naive.at + action.after
      if (at > Number.MAX_SAFE_INTEGER || naive.has(at, rank, serial)) return
      const event = { at, rank, serial, payload: `p${step}`, cause: step }
      naive.push(event)
      handles.set(event, queue.push(at, rank, serial, event.payload, step))
      return
    }
    case 'cancel': {
      const event = naive.pending[action.which % Math.max(1, naive.pending.length)]
      if (event === undefined) return
      naive.cancel(event)
      queue.cancel(handles.get(event) ?? -1)
      return
    }
    case 'pop': {
      const event = naive.pop()
      expect(queue.pop()).toBe(event !== undefined)
      if (event !== undefined) expect(lastPopped(queue)).toEqual(event)
      return
    }
    case 'clone':
      pair.queue = queue.clone()
  }
}

function checkAgainstModel(script: readonly Action[]): void {
  const pair: Pair = { queue: new EventQueue(), naive: new NaiveQueue(), handles: new Map() }
  for (const [step, action] of script.entries()) {
    act(pair, action, step)
    expect(pair.queue.size).toBe(pair.naive.pending.length)
    expect(pair.queue.nextAt()).toBe(pair.naive.nextAt())
  }
  while (pair.naive.pending.length > 0) act(pair, { kind: 'pop' }, -1)
  expect(pair.queue.pop()).toBe(false)
}

function popAll(queue: EventQueue<string>): NaiveEvent[] {
  const popped: NaiveEvent[] = []
  while (queue.pop()) popped.push(lastPopped(queue))
  return popped
}

function fill(events: readonly NaiveEvent[]): EventQueue<string> {
  const queue = new EventQueue<string>()
  for (const { at, rank, serial, payload, cause } of events) {
    queue.push(at, rank, serial, payload, cause)
  }
  return queue
}

describe('order', () => {
  longTest('matches the reference queue while small', () => {
    fc.assert(fc.property(actions({ push: 5, pop: 4 }), checkAgainstModel), {
      numRuns: propertyRuns(300),
    })
  })

  longTest('matches the reference queue while it grows and shrinks', () => {
    const script = fc
      .tuple(actions({ push: 12, pop: 2 }), actions({ push: 2, pop: 8 }))
      .map(([up, down]) => [...up, ...down])

    fc.assert(fc.property(script, checkAgainstModel), { numRuns: propertyRuns(300) })
  })

  longTest('pops simultaneous events by rank and serial, regardless of insertion order', () => {
    const event = fc.record({
      at: fc.nat({ max: 3 }),
      rank: fc.nat({ max: 9 }),
      serial: fc.nat({ max: 9 }),
      payload: fc.constant('x'),
      cause: fc.constant(0),
    })
    const events = fc.uniqueArray(event, {
      selector: ({ at, rank, serial }) => `${at}/${rank}/${serial}`,
      maxLength: 120,
      size: 'max',
    })
    const shuffled = events.chain((list) =>
      fc.tuple(fc.constant(list), fc.shuffledSubarray(list, { minLength: list.length })),
    )

    fc.assert(
      fc.property(shuffled, ([original, reordered]) => {
        const expected = [...original].sort(compareEvents)

        expect(popAll(fill(original))).toEqual(expected)
        expect(popAll(fill(reordered))).toEqual(expected)
      }),
    )
  })

  test('orders an event pushed at the current time among the pending ones', () => {
    for (const others of [0, 100]) {
      const queue = new EventQueue<string>()
      for (let serial = 0; serial < others; serial += 1) queue.push(900, 9, serial, 'other', 0)
      queue.push(5, 1, 0, 'first', 0)
      queue.push(5, 3, 0, 'third', 0)
      queue.pop()
      queue.push(5, 4, 0, 'fourth', 0)
      queue.push(5, 2, 0, 'second', 0)
      queue.push(5, 1, 0, 'again', 0)

      const names = popAll(queue).map((event) => event.payload)

      expect(names.slice(0, 4)).toEqual(['again', 'second', 'third', 'fourth'])
    }
  })

  longTest('pops 100,000 simultaneous events in order', () => {
    const count = 100_000
    const queue = new EventQueue<number>()
    for (let position = 0; position < count; position += 1) {
      const serial = (position * 7919) % count
      queue.push(77, 1, serial, serial, 0)
    }

    let inOrder = 0
    for (let serial = 0; serial < count; serial += 1) {
      if (queue.pop() && queue.serial === serial && queue.payload === serial) inOrder += 1
    }

    expect(inOrder).toBe(count)
    expect(queue.size).toBe(0)
  })

  test('handles an event at Number.MAX_SAFE_INTEGER', () => {
    for (const others of [0, 50]) {
      const queue = new EventQueue<string>()
      queue.push(Number.MAX_SAFE_INTEGER, 0, 0, 'end', 0)
      for (let serial = 0; serial < others; serial += 1) queue.push(2 ** serial, 1, serial, '', 0)

      const times = popAll(queue).map((event) => event.at)

      expect(times.at(-1)).toBe(Number.MAX_SAFE_INTEGER)
    }
  })
})

describe('handles and preconditions', () => {
  test('an empty queue returns NEVER from nextAt and false from pop', () => {
    const queue = new EventQueue<string>()

    expect(queue.nextAt()).toBe(NEVER)
    expect(queue.pop()).toBe(false)
    expect(queue.at).toBe(0)
  })

  test('nextAt does not advance time, so earlier events can still be pushed', () => {
    const queue = new EventQueue<string>()
    for (let serial = 0; serial < 60; serial += 1) queue.push(1_000_000 + serial, 1, serial, '', 0)

    expect(queue.nextAt()).toBe(1_000_000)
    queue.push(3, 1, 0, 'early', 0)

    expect(queue.nextAt()).toBe(3)
    queue.pop()
    expect(queue.payload).toBe('early')
  })

  test('rejects invalid times, ranks and serials', () => {
    const queue = new EventQueue<string>()
    queue.push(10, 0, 0, '', 0)
    queue.pop()

    for (const at of [9, 10.5, NEVER, Number.NaN, 2 ** 53]) {
      expect(() => queue.push(at, 0, 0, '', 0)).toThrow('Assertion failed')
    }
    for (const invalid of [-1, 2 ** 31, 0.5]) {
      expect(() => queue.push(10, invalid, 0, '', 0)).toThrow('Assertion failed')
      expect(() => queue.push(10, 0, invalid, '', 0)).toThrow('Assertion failed')
    }
    expect(queue.size).toBe(0)
  })

  test('an event at the current time can be cancelled and pushed again', () => {
    const queue = new EventQueue<string>()
    for (let serial = 0; serial < 50; serial += 1) queue.push(90, 1, serial, '', 0)
    queue.push(1, 0, 0, '', 0)
    queue.pop()
    for (const serial of [1, 2, 3]) queue.push(1, 0, serial, 'early', 0)
    const handle = queue.push(1, 0, 9, 'cancelled', 0)

    queue.cancel(handle)
    queue.push(1, 0, 9, 'again', 0)

    const names = popAll(queue).map((event) => event.payload)
    expect(names.slice(0, 4)).toEqual(['early', 'early', 'early', 'again'])
    expect(names.length).toBe(54)
  })

  test('a handle is invalid after its event is popped or cancelled', () => {
    for (const others of [0, 50]) {
      const queue = new EventQueue<string>()
      for (let serial = 0; serial < others; serial += 1) queue.push(90, 1, serial, '', 0)
      const popped = queue.push(1, 0, 0, '', 0)
      queue.pop()
      const cancelled = queue.push(2, 0, 0, '', 0)
      queue.cancel(cancelled)
      const due = queue.push(1, 0, 1, '', 0)
      queue.cancel(due)

      for (const handle of [popped, cancelled, due]) {
        expect(() => queue.cancel(handle)).toThrow('the handle must refer to a pending event')
      }
      expect(queue.size).toBe(others)
    }
  })

  test('a stale handle does not cancel a later event', () => {
    const queue = new EventQueue<string>()
    const stale = queue.push(1, 0, 0, '', 0)
    queue.pop()
    queue.push(2, 0, 0, 'later', 0)

    expect(() => queue.cancel(stale)).toThrow('the handle must refer to a pending event')
    expect(queue.size).toBe(1)
  })

  longTest('rejects a duplicate anywhere in the queue before either event is popped', () => {
    const distinct = fc.uniqueArray(fc.nat({ max: 200 }), { minLength: 1, size: 'large' })
    fc.assert(
      fc.property(distinct, fc.nat(), (times, which) => {
        const duplicate = times[which % times.length] ?? 0
        const queue = new EventQueue<string>()
        const pushAndPop = () => {
          for (const at of [...times, duplicate]) queue.push(at, 0, 0, '', 0)
          while (queue.nextAt() < duplicate) queue.pop()
        }

        expect(pushAndPop).toThrow('differ in rank or serial')
      }),
    )
  })

  test('rejects two pending events with the same time, rank and serial', () => {
    const queue = new EventQueue<string>()
    queue.push(1, 2, 3, '', 0)

    expect(() => queue.push(1, 2, 3, '', 0)).toThrow('differ in rank or serial')
  })
})

describe('clone', () => {
  test('a clone pops the same events and is independent of the original', () => {
    fc.assert(
      fc.property(actions({ push: 8, pop: 3 }), actions({ push: 4, pop: 4 }), (before, after) => {
        const origin: Pair = {
          queue: new EventQueue(),
          naive: new NaiveQueue(),
          handles: new Map(),
        }
        for (const [step, action] of before.entries()) act(origin, action, step)
        const copy: Pair = {
          queue: origin.queue.clone(),
          naive: new NaiveQueue(),
          handles: new Map(origin.handles),
        }
        copy.naive.at = origin.naive.at
        copy.naive.pending = [...origin.naive.pending]

        for (const [step, action] of after.entries()) act(copy, action, before.length + step)

        const expected = [...origin.naive.pending].sort(compareEvents)
        expect(popAll(origin.queue)).toEqual(expected)
        expect(popAll(copy.queue)).toEqual([...copy.naive.pending].sort(compareEvents))
      }),
      { numRuns: propertyRuns(100) },
    )
  })
})
