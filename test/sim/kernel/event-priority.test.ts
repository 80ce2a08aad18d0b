import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  entityOf,
  eventClassOf,
  eventRank,
  PACKET_EVENT,
  PROCESS_EVENT,
  STEP_EVENT,
  STOP_EVENT,
  TIMER_EVENT,
  WRITE_EVENT,
} from '../../../src/sim/kernel/event-priority.ts'

test('a rank round-trips its class and entity, and fits in 31 bits', () => {
  const entity = fc.integer({ min: 0, max: 2 ** 27 - 1 })

  fc.assert(
    fc.property(fc.integer({ min: 0, max: 15 }), entity, (eventClass, id) => {
      const rank = eventRank(eventClass, id)

      expect([eventClassOf(rank), entityOf(rank)]).toEqual([eventClass, id])
      expect(rank).toBeLessThan(2 ** 31)
      expect(rank).toBeGreaterThanOrEqual(0)
    }),
  )
})

test('orders steps, packets, timers, writes, processes and then the stop event', () => {
  const last = 2 ** 27 - 1
  const ranks = [
    STEP_EVENT,
    PACKET_EVENT,
    TIMER_EVENT,
    WRITE_EVENT,
    PROCESS_EVENT,
    STOP_EVENT,
  ].flatMap((eventClass) => [eventRank(eventClass, 0), eventRank(eventClass, last)])

  expect([...ranks].sort((a, b) => a - b)).toEqual(ranks)
})

test('asserts that the class and entity are in range', () => {
  for (const [eventClass, entity] of [
    [16, 0],
    [-1, 0],
    [1, 2 ** 27],
    [1, -1],
  ] as const) {
    expect(() => eventRank(eventClass, entity)).toThrow('Assertion failed')
  }
})
