import { ms, NEVER } from '../../../src/base/time.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { ConnectionFailure, ExchangeId } from '../../../src/sim/network/http.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { DEFAULT_NETWORK, type WorldConfig } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { RecordingSink, toyMachine } from '../../world/toy.ts'

/** The outcome and duration of one request. */
export interface RequestResult {
  readonly kind: 'toy.request-finished'
  readonly outcome: 'ok' | ConnectionFailure
  readonly tookUs: number
}

interface ClientState {
  readonly target: string
  readonly hasNoTimeout: boolean
  readonly startTimes: Map<ExchangeId, number>
}

/**
 * Sends a request to the host in its first argument every 100 ms, with a 1 s dial timeout and a 350
 * ms header timeout. If the second argument is "no-timeout", sends one request without timeouts.
 */
const client: Program<ClientState> = {
  name: 'test-client',
  timers: ['request'],
  start(system, { args }) {
    system.setTimer('request', 0, ms(100))
    return { target: args[0] ?? '', hasNoTimeout: args[1] === 'no-timeout', startTimes: new Map() }
  },
  handle(state, input, system) {
    if (input.kind === 'timer') {
      if (!state.hasNoTimeout) system.setTimer('request', 0, ms(100))
      const request = { method: 'GET', path: '/', headers: [], body: '' } as const
      const timeouts = state.hasNoTimeout
        ? { dial: NEVER, header: NEVER, total: NEVER }
        : { dial: ms(1000), header: ms(350), total: NEVER }
      const id = system.request({ host: state.target, port: 9000 }, request, timeouts)
      state.startTimes.set(id, system.monotonic())
    } else if (input.kind === 'ended' || input.kind === 'failed') {
      const tookUs = system.monotonic() - (state.startTimes.get(input.exchange) ?? 0)
      const outcome = input.kind === 'ended' ? 'ok' : input.failure
      system.emit({ kind: 'toy.request-finished', outcome, tookUs } satisfies RequestResult)
      state.startTimes.delete(input.exchange)
    }
  },
  clone: (state) => ({ ...state, startTimes: new Map(state.startTimes) }),
}

/**
 * How the server responds: immediately, never, or with an endless stream of one chunk every 50 ms.
 */
export type ServerMode = 'immediate' | 'hanging' | 'streaming'

const server: Program<{ readonly mode: string | undefined }> = {
  name: 'test-server',
  timers: ['chunk'],
  start(system, { args }) {
    system.listen(9000)
    return { mode: args[0] }
  },
  handle({ mode }, input, system) {
    if (input.kind === 'aborted') {
      system.emit({ kind: 'toy.aborted' })
      system.clearTimer('chunk', input.exchange)
    } else if (input.kind === 'timer') {
      system.write(input.key, 'ok')
      system.setTimer('chunk', input.key, ms(50))
    } else if (input.kind === 'request') {
      system.emit({ kind: 'toy.request-received' })
      if (mode === 'immediate')
        system.sendResponse(input.exchange, { status: 200, headers: [] }, 'ok')
      if (mode !== 'streaming') return
      system.writeHead(input.exchange, { status: 200, headers: [] })
      system.setTimer('chunk', input.exchange, ms(50))
    }
  },
  clone: (state) => state,
}

/**
 * A world with a server machine `a` and a client machine `b`. Both are up, with no processes yet.
 */
export class RequestWorld {
  readonly tape = new RecordingSink()
  readonly world: SimulatedWorld

  constructor(seed = 'asking') {
    const worldConfig: WorldConfig = {
      etcdVersion: '0.4',
      seed,
      startUs: 0,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: [toyMachine('a', '10.0.0.1'), toyMachine('b', '10.0.0.2')],
      steps: [],
      bugs: [],
    }
    const programs = [eraseProgramTypes(client), eraseProgramTypes(server)]
    this.world = SimulatedWorld.create(worldConfig, this.tape, { programs })
  }

  do(...actions: readonly Action[]): this {
    for (const action of actions) this.world.apply(action)
    return this
  }

  startServer(mode: ServerMode = 'immediate'): this {
    const args = [mode]
    return this.do({ kind: 'start', machine: 'a', program: 'test-server', env: {}, args })
  }

  startClient(target = '10.0.0.1', timeout: 'no-timeout' | '' = ''): this {
    const args = [target, timeout]
    return this.do({ kind: 'start', machine: 'b', program: 'test-client', env: {}, args })
  }

  /** Counts the events of a kind emitted so far. */
  count(kind: string): number {
    return this.tape.events.filter(({ event }) => event.kind === kind).length
  }

  /** Advances time by `us` and returns the requests that finished meanwhile. */
  run(us: number): readonly RequestResult[] {
    const before = this.results().length
    this.world.runUntil(this.world.now + us)
    return this.results().slice(before)
  }

  private results(): readonly RequestResult[] {
    return this.tape.events.flatMap(({ event }) => (isRequestResult(event) ? [event] : []))
  }
}

function isRequestResult(event: { readonly kind: string }): event is RequestResult {
  return event.kind === 'toy.request-finished'
}
