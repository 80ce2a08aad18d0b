import { type Micros, NEVER } from '../../base/time.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import { withGrpcPreview } from '../../sim/network/grpc-preview.ts'
import {
  type Endpoint,
  type ExchangeId,
  type GrpcBody,
  type HttpRequest,
  isGrpcBody,
  type ResponseHead,
} from '../../sim/network/http.ts'
import type { ClientEvent } from './event.ts'

export interface RawRequestOptions {
  /** Identifies the request in trace events and in a later `disconnect`. */
  readonly id: string
  readonly to: Endpoint
  readonly request: HttpRequest
  /** Timeout of the whole request. Default: none. */
  readonly timeoutUs?: Micros
  /** Dial timeout. Default: none. */
  readonly connectTimeoutUs?: Micros
}

/** The process state of `rawRequestProgram`. */
export interface RawRequestState {
  readonly id: string
  readonly exchange: ExchangeId
  head: ResponseHead | null
  body: string
  /** The first part of a gRPC response. */
  firstGrpc: GrpcBody | null
}

/** Limit on the body buffered for `client.responded`, since a stream may never end. */
const MAX_BUFFERED_BYTES = 1_048_576

/**
 * Forwards an external client's request unchanged and emits the response chunk by chunk. Killing
 * the process closes the connection.
 */
export const rawRequestProgram: Program<RawRequestState, RawRequestOptions> = {
  name: 'relay',
  timers: [],
  start(system, { id, to, request, connectTimeoutUs: dial = NEVER, timeoutUs: total = NEVER }) {
    const { method, path, body } = request
    const url = `http://${to.host}:${to.port}${path}`
    emit(
      system,
      withGrpcPreview(
        {
          kind: 'client.requested',
          id,
          method,
          url,
          body: typeof body === 'string' ? body : '',
        },
        body,
      ),
    )
    return {
      id,
      exchange: system.request(to, request, { dial, header: NEVER, total }),
      head: null,
      body: '',
      firstGrpc: null,
    }
  },
  handle(state, input, system) {
    const { id } = state
    if (!('exchange' in input) || input.exchange !== state.exchange) return
    if (input.kind === 'head') {
      state.head = input.head
      emit(system, { kind: 'client.head', id, ...input.head })
    } else if (input.kind === 'chunk' && typeof input.body === 'string') {
      if (state.body.length < MAX_BUFFERED_BYTES) state.body += input.body
      emit(system, { kind: 'client.chunk', id, body: input.body })
    } else if (input.kind === 'chunk' && isGrpcBody(input.body)) {
      state.firstGrpc ??= input.body
      emit(system, { kind: 'client.chunk', id, body: '', grpc: input.body })
    } else if (input.kind === 'ended') {
      const { status, headers } = state.head ?? { status: 0, headers: [] }
      emit(
        system,
        withGrpcPreview(
          { kind: 'client.responded', id, status, headers, body: state.body },
          state.firstGrpc,
        ),
      )
      system.exit(0)
    } else if (input.kind === 'failed') {
      emit(system, { kind: 'client.failed', id, failure: input.failure })
      system.exit(1)
    }
  },
  clone: (state) => ({ ...state }),
}

function emit(system: System, event: ClientEvent): void {
  system.emit(event)
}
