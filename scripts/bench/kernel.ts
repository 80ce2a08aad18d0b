import type { SimTime } from '../../src/base/time.ts'
import { eventRank, PACKET_EVENT } from '../../src/sim/kernel/event-priority.ts'
import { EventQueue } from '../../src/sim/kernel/event-queue.ts'
import { Fingerprint } from '../../src/sim/kernel/fingerprint.ts'
import { Prng } from '../../src/sim/kernel/prng.ts'
import { runLoop, type StepResult } from '../../src/sim/kernel/run-loop.ts'
import { budgetBenchmark, NO_BUDGET, type Result } from './budget.ts'
import { calibrate, holdDelays } from './calibration.ts'
import { operationsPerSecond } from './measure.ts'

const NODES = 5
const EVENTS = 1_500_000
const LOWEST_LATENCY = 300
const HIGHEST_LATENCY = 1300

interface Message {
  readonly kind: 'append' | 'append-reply' | 'heartbeat' | 'heartbeat-reply'
  readonly from: number
  readonly to: number
  readonly term: number
  readonly index: number
  readonly logTerm: number
  readonly commit: number
  readonly isRejected: boolean
  readonly entries: readonly string[]
}

const NO_ENTRIES: readonly string[] = []

/** Five nodes that reply to every message, to load the kernel with almost no protocol work. */
class PingPongWorld {
  now: SimTime = 0
  readonly tally = new Float64Array(4)
  readonly fingerprint = new Fingerprint()
  private readonly queue = new EventQueue<Message>()
  private readonly prng = new Prng('bench')
  private readonly streams = new Int32Array(NODES * NODES)
  private readonly ranks = new Int32Array(NODES * NODES)
  private readonly serials = new Int32Array(NODES * NODES)
  /** Arrival time of the last packet on each link, to keep links FIFO. */
  private readonly arrivals = new Float64Array(NODES * NODES)

  constructor(pending: number) {
    for (let link = 0; link < NODES * NODES; link += 1) {
      this.streams[link] = this.prng.stream(`latency ${link}`)
      this.ranks[link] = eventRank(PACKET_EVENT, link)
    }
    const kinds = ['append', 'append-reply', 'heartbeat', 'heartbeat-reply'] as const
    for (let position = 0; position < pending; position += 1) {
      const kind = kinds[position % 4] ?? 'append'
      this.send(kind, position % NODES, (position + 1) % NODES, position)
    }
  }

  step(): StepResult {
    const { queue } = this
    if (!queue.pop()) return 'idle'
    this.now = queue.at
    const message = queue.payload
    const { rank, serial } = queue
    this.fingerprint.fold(this.now, rank, message.index & 3, serial, this.prng.draws)
    this.handle(message)
    return 'handled'
  }

  private handle(message: Message): void {
    const { tally } = this
    let reply: Message['kind'] = 'append'
    switch (message.kind) {
      case 'append':
        tally[0] = (tally[0] ?? 0) + message.term + message.commit
        reply = 'append-reply'
        break
      case 'append-reply':
        tally[1] = (tally[1] ?? 0) + message.term
        reply = 'heartbeat'
        break
      case 'heartbeat':
        tally[2] = (tally[2] ?? 0) + message.commit
        reply = 'heartbeat-reply'
        break
      case 'heartbeat-reply':
        tally[3] = (tally[3] ?? 0) + message.index
    }
    this.send(reply, message.to, message.from, message.index + 1)
  }

  private send(kind: Message['kind'], from: number, to: number, index: number): void {
    const link = from * NODES + to
    const stream = this.streams[link] ?? 0
    const latency = this.prng.between(stream, LOWEST_LATENCY, HIGHEST_LATENCY)
    const soonest = this.now + latency
    // A branch-free Math.max; the branch would be unpredictable.
    const late = ((this.arrivals[link] ?? 0) - soonest) | 0
    const at = soonest + (late & ~(late >> 31))
    this.arrivals[link] = at
    const serial = ((this.serials[link] ?? 0) + 1) & 0x7fffffff
    this.serials[link] = serial
    const message: Message = {
      kind,
      from,
      to,
      term: 5,
      index: index & 0x3fffffff,
      logTerm: 5,
      commit: 7,
      isRejected: false,
      entries: NO_ENTRIES,
    }
    this.queue.push(at, this.ranks[link] ?? 0, serial, message, 0)
  }
}

function measurePingPong(pending: number): Result {
  const world = new PingPongWorld(pending)
  const events = operationsPerSecond(EVENTS, () => {
    runLoop(world, { maxEvents: EVENTS })
    return world.tally[0] ?? 0
  })
  return { unit: 'events', perSecond: events, calibration: calibrate() }
}

/** Measures the event queue alone, with the same pop-and-push loop as the calibration. */
function measureQueue(pending: number): Result {
  const queue = new EventQueue<object>()
  const payload = {}
  const delays = holdDelays()
  for (let position = 0; position < pending; position += 1) {
    queue.push(delays[position] ?? 0, position & 31, position, payload, 0)
  }
  let next = pending
  const perSecond = operationsPerSecond(EVENTS, () => {
    for (let operation = 0; operation < EVENTS; operation += 1) {
      queue.pop()
      const at = queue.at + (delays[next & (delays.length - 1)] ?? 0)
      queue.push(at, queue.rank, next & 0x7fffffff, queue.payload, 0)
      next += 1
    }
    return queue.at
  })
  return { unit: 'holds', perSecond, calibration: calibrate() }
}

const BUDGET = { ...NO_BUDGET, minPerSecond: 8_000_000, minRatio: 1.8 }

/**
 * Measures the kernel alone: ordering, latency draws, dispatch and fingerprinting, without a trace.
 */
export const kernelBenchmark = budgetBenchmark({
  name: 'kernel',
  calibration: '4-ary heap, hold 1k',
  cases: new Map([
    ['8 pending', { measure: () => measurePingPong(8), ...BUDGET }],
    ['100 pending', { measure: () => measurePingPong(100), ...BUDGET }],
    ['1000 pending', { measure: () => measurePingPong(1000), ...BUDGET }],
    ['queue, 8', { measure: () => measureQueue(8), ...NO_BUDGET }],
    ['queue, 100', { measure: () => measureQueue(100), ...NO_BUDGET }],
    ['queue, 1000', { measure: () => measureQueue(1000), ...NO_BUDGET }],
  ]),
})
