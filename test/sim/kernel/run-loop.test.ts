import { describe, expect, test } from 'vitest'
import { eventRank, PACKET_EVENT, STOP_EVENT } from '../../../src/sim/kernel/event-priority.ts'
import { EventQueue } from '../../../src/sim/kernel/event-queue.ts'
import { runLoop, type StepResult } from '../../../src/sim/kernel/run-loop.ts'

/** A world with a given number of events, ten microseconds apart. */
class TickingWorld {
  now = 0
  readonly handled: number[] = []
  readonly queue = new EventQueue<number>()
  private left: number

  constructor(times: number) {
    this.left = times
    if (times > 0) this.queue.push(10, eventRank(PACKET_EVENT, 1), 0, 1, 0)
  }

  stopAt(at: number): void {
    this.queue.push(at, eventRank(STOP_EVENT, 0), 0, 0, 0)
  }

  step(): StepResult {
    if (!this.queue.pop()) return 'idle'
    this.now = this.queue.at
    if (this.queue.rank === eventRank(STOP_EVENT, 0)) return 'stopped'
    this.handled.push(this.now)
    this.left -= 1
    if (this.left > 0) this.queue.push(this.now + 10, eventRank(PACKET_EVENT, 1), 0, 1, 0)
    return 'handled'
  }
}

describe('runLoop', () => {
  test('stops as idle when no event is pending', () => {
    const world = new TickingWorld(3)

    expect(runLoop(world, { maxEvents: 100 })).toEqual({ kind: 'idle', at: 30, events: 3 })
  })

  test('handles all events up to and including the stop time, and can resume', () => {
    const world = new TickingWorld(5)
    world.stopAt(20)

    expect(runLoop(world, { maxEvents: 100 })).toEqual({ kind: 'time-reached', at: 20, events: 2 })
    world.stopAt(35)
    expect(runLoop(world, { maxEvents: 100 })).toEqual({ kind: 'time-reached', at: 35, events: 1 })
    expect(world.handled).toEqual([10, 20, 30])
  })

  test('stops as soon as the condition holds', () => {
    const world = new TickingWorld(5)

    const end = runLoop(world, { maxEvents: 100 }, () => world.handled.length === 2)

    expect(end).toEqual({ kind: 'condition-met', at: 20, events: 2 })
  })

  test('handles no events if the condition already holds', () => {
    const world = new TickingWorld(5)

    const end = runLoop(world, { maxEvents: 100 }, () => true)

    expect(end).toEqual({ kind: 'condition-met', at: 0, events: 0 })
    expect(world.handled).toEqual([])
  })

  test('handles at most maxEvents events', () => {
    const world = new TickingWorld(5)

    expect(runLoop(world, { maxEvents: 2 })).toEqual({ kind: 'max-events', at: 20, events: 2 })
    expect(runLoop(world, { maxEvents: 0 })).toEqual({ kind: 'max-events', at: 20, events: 0 })
    expect(runLoop(world, { maxEvents: 9 })).toEqual({ kind: 'idle', at: 50, events: 3 })
  })
})
