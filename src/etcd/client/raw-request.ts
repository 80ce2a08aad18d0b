import { type Micros, NEVER } from '../../base/time.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type { Endpoint, ExchangeId, Head, HttpRequest } from '../../sim/network/http.ts'
import type { ClientEvent } from './event.ts'

/** What a relay is started with. */
export interface RelayOptions {
  /** Names the answer in events, and the request for whoever hangs up. */
  readonly id: string
  readonly to: Endpoint
  readonly request: HttpRequest
  /** Limit of the dial; none without. */
  readonly connectTimeoutUs?: Micros
}

/** State of one request that is passed on. */
export interface Relay {
  readonly id: string
  readonly exchange: ExchangeId
  head: Head | null
  body: string
}

/** The client outside has its own patience. */
const NO_LIMITS = { header: NEVER, total: NEVER }
/** How much of an answer is told once more at its end: a stream may have none. */
const MAX_KEPT = 1_048_576

/**
 * Passes on one request of a client outside of the world, word for word, and tells the answer piece by
 * piece as it comes. To hang up is to end this process.
 */
export const relay: Program<Relay, RelayOptions> = {
  name: 'relay',
  timers: [],
  start(system, { id, to, request, connectTimeoutUs: dial = NEVER }) {
    const { method, path, body } = request
    const url = `http://${to.host}:${to.port}${path}`
    emit(system, {
      kind: 'client.requested',
      id,
      method,
      url,
      body: typeof body === 'string' ? body : '',
    })
    return {
      id,
      exchange: system.request(to, request, { ...NO_LIMITS, dial }),
      head: null,
      body: '',
    }
  },
  handle(relay, input, system) {
    const { id } = relay
    if (!('exchange' in input) || input.exchange !== relay.exchange) return
    if (input.kind === 'head') {
      relay.head = input.head
      emit(system, { kind: 'client.head', id, ...input.head })
    } else if (input.kind === 'chunk' && typeof input.body === 'string') {
      if (relay.body.length < MAX_KEPT) relay.body += input.body
      emit(system, { kind: 'client.chunk', id, body: input.body })
    } else if (input.kind === 'ended') {
      const { status, headers } = relay.head ?? { status: 0, headers: [] }
      emit(system, { kind: 'client.responded', id, status, headers, body: relay.body })
      system.exit(0)
    } else if (input.kind === 'failed') {
      emit(system, { kind: 'client.failed', id, failure: input.failure })
      system.exit(1)
    }
  },
  clone: (relay) => ({ ...relay }),
}

function emit(system: System, event: ClientEvent): void {
  system.emit(event)
}
