import { ms, seconds } from '../../src/base/time.ts'
import type { DomainEvent } from '../../src/sim/host/event.ts'
import type { Program, ProgramInput } from '../../src/sim/host/program.ts'
import type { System } from '../../src/sim/host/system.ts'
import type { ExchangeId } from '../../src/sim/network/http.ts'
import { DEFAULT_NETWORK, type MachineConfig, type WorldConfig } from '../../src/world/config.ts'
import { eraseProgramTypes } from '../../src/world/processes/programs.ts'
import type { TraceRecord, WorldSink } from '../../src/world/trace-record.ts'
import { SimulatedWorld } from '../../src/world/world.ts'

/** A sink that stores all events and counts packets. */
export class RecordingSink implements WorldSink {
  readonly events: TraceRecord<DomainEvent>[] = []
  packets = 0
  /** Total size of all packet bodies. */
  bytes = 0
  emit(event: TraceRecord<DomainEvent>): void {
    this.events.push(event)
  }
  packet(...packet: Parameters<Required<WorldSink>['packet']>): void {
    this.packets += 1
    this.bytes += packet[6]
  }
}

/** A sink that discards everything. */
export const NULL_SINK: WorldSink = { emit() {} }

interface Echo {
  readonly streams: Map<ExchangeId, { readonly text: string; position: number }>
}

/** Responds to each request by streaming its body back, one character every 5 ms. */
const echo: Program<Echo> = {
  name: 'echo',
  timers: ['next'],
  start(system) {
    system.listen(9000)
    return { streams: new Map() }
  },
  handle(state, input, system) {
    if (input.kind === 'request') {
      const text = String(input.request.body)
      system.writeHead(input.exchange, {
        status: 200,
        headers: [['X-Length', String(text.length)]],
      })
      state.streams.set(input.exchange, { text, position: 0 })
      system.setTimer('next', input.exchange, ms(5))
    } else if (input.kind === 'aborted') {
      state.streams.delete(input.exchange)
    } else if (input.kind === 'timer') {
      sendNext(state, input.key, system)
    }
  },
  clone: (state) => ({
    streams: new Map([...state.streams].map(([id, stream]) => [id, { ...stream }])),
  }),
}

function sendNext(state: Echo, exchange: ExchangeId, system: System): void {
  const stream = state.streams.get(exchange)
  if (stream === undefined) return
  if (stream.position === stream.text.length) {
    system.end(exchange)
    state.streams.delete(exchange)
    return
  }
  system.write(exchange, stream.text.charAt(stream.position))
  stream.position += 1
  system.setTimer('next', exchange, ms(5))
}

interface Pinger {
  sent: number
  received: string
  exchange: ExchangeId
}

/** Sends a counter to the echo server at 10.0.0.1 and emits each response. */
const pinger: Program<Pinger> = {
  name: 'pinger',
  timers: ['ping'],
  start(system) {
    system.setTimer('ping', 0, system.randomInt('first-ping', 1, 1000))
    return { sent: 0, received: '', exchange: 0 }
  },
  handle(state, input, system) {
    handlePing(state, input, system)
  },
  clone: (state) => ({ ...state }),
}

function handlePing(state: Pinger, input: ProgramInput, system: System): void {
  switch (input.kind) {
    case 'timer': {
      state.sent += 1
      state.received = ''
      const request = { method: 'POST', path: '/', headers: [], body: `n${state.sent}` } as const
      const timeouts = { dial: seconds(1), header: seconds(1), total: seconds(2) }
      state.exchange = system.request({ host: '10.0.0.1', port: 9000 }, request, timeouts)
      return
    }
    case 'chunk':
      state.received += String(input.body)
      return
    case 'ended':
      system.emit({ kind: 'toy.echoed', received: state.received })
      system.setTimer('ping', 0, ms(100))
      return
    case 'failed':
      system.emit({ kind: 'toy.failed', failure: input.failure })
      system.setTimer('ping', 0, ms(100))
      return
    default:
  }
}

interface Counter {
  count: number
  durable: number
}

/** Appends a record every 10 ms. At start-up, emits the records that are on disk. */
const counter: Program<Counter> = {
  name: 'counter',
  timers: ['count'],
  start(system) {
    const records = system.disk.records('counts')
    system.emit({ kind: 'toy.counter-started', records })
    system.setTimer('count', 0, ms(10))
    return { count: records.length, durable: records.length }
  },
  handle(state, input, system) {
    if (input.kind === 'synced') {
      state.durable = Math.max(state.durable, input.upTo)
      system.emit({ kind: 'toy.counted', upTo: input.upTo, wall: system.wallClock() })
    } else if (input.kind === 'timer') {
      state.count += 1
      system.disk.append('counts', { count: state.count })
      system.emit({ kind: 'toy.written', id: system.disk.sync() })
      system.setTimer('count', 0, ms(10))
    }
  },
  clone: (state) => ({ ...state }),
}

/** A non-deterministic program, whose timer delays come from outside the simulation. */
export const leaky = (readOutside: () => number): Program<{ readonly leaks: true }> => ({
  name: 'leaky',
  timers: ['leak'],
  start(system) {
    system.setTimer('leak', 0, 1 + (readOutside() % 1000))
    return { leaks: true }
  },
  handle(_, __, system) {
    system.setTimer('leak', 0, 1 + (readOutside() % 1000))
  },
  clone: (state) => state,
})

export const TOYS = [eraseProgramTypes(echo), eraseProgramTypes(pinger), eraseProgramTypes(counter)]

export function toyMachine(name: string, ip: string): MachineConfig {
  return {
    name,
    machineId: '0'.repeat(32),
    privateIpv4: ip,
    publicIpv4: null,
    bootAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
}

/** Three hosts: an echo server, a pinger on a flaky link, and a counter. */
export function toyWorldConfig(seed: string): WorldConfig {
  const start = (machine: string, program: string) =>
    ({ at: 0, action: { kind: 'start', machine, program, env: {}, args: [] } }) as const
  return {
    etcdVersion: '0.4',
    seed,
    startUs: 1_407_628_800_000_000,
    network: DEFAULT_NETWORK,
    discovery: null,
    machines: [
      toyMachine('a', '10.0.0.1'),
      toyMachine('b', '10.0.0.2'),
      toyMachine('c', '10.0.0.3'),
    ],
    steps: [
      start('a', 'echo'),
      start('b', 'pinger'),
      start('c', 'counter'),
      { at: seconds(1), action: { kind: 'packet-loss', from: 'b', to: 'a', perMillion: 200_000 } },
      { at: seconds(1), action: { kind: 'duplicate', from: 'a', to: 'b', perMillion: 200_000 } },
      {
        at: seconds(1),
        action: { kind: 'reorder', from: 'a', to: 'b', perMillion: 300_000, byUs: ms(20) },
      },
      { at: seconds(4), action: { kind: 'heal' } },
    ],
    bugs: [],
  }
}

export function toyWorld(
  seed: string,
  sink: WorldSink,
  extra: readonly Program<never>[] = [],
): SimulatedWorld {
  return SimulatedWorld.create(toyWorldConfig(seed), sink, {
    programs: [...TOYS, ...extra.map(eraseProgramTypes)],
  })
}

/** Returns the recorded events of one kind. */
export function eventsOfKind(tape: RecordingSink, kind: string): readonly object[] {
  return tape.events.filter(({ event }) => event.kind === kind).map(({ event }) => event)
}
