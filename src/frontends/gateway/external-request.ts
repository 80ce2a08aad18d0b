import type { Action } from '../../world/runtime/action.ts'
import type { TraceEvent } from '../../world/runtime/trace-record.ts'
import type { ExposedPort } from './ports.ts'
import type { Session } from './session.ts'

/** A request from a real client that is in flight in the simulation. */
export interface ExternalRequest {
  readonly id: string
  /** True for a watch or stream, which is not expected to complete. */
  readonly isWatch: boolean
  /** How much of the response has arrived. `all` is also set after a failure or disconnect. */
  received: 'none' | 'head' | 'all'
  /** Resets the client's connection, for example because the simulation was reset. */
  readonly abort: () => void
}

/** The gateway's hooks for the lifecycle of external requests. */
export interface BridgeContext {
  readonly session: Session
  /**
   * Advances virtual time to the present, before a new request or another chunk of one is
   * submitted.
   */
  readonly catchUp: (input: 'new' | 'more') => void
  /** Called after an action was scheduled for the request: its start, a chunk or a disconnect. */
  readonly onScheduled: (request: ExternalRequest) => void
  /** Called when the response is complete or has failed. */
  readonly onComplete: (request: ExternalRequest) => void
}

type RawRequestAction = Extract<Action, { readonly kind: 'raw-request' }>

/** An external request to submit, with the callbacks for its response. */
export interface SubmitOptions {
  readonly isWatch: boolean
  readonly request: Pick<RawRequestAction, 'method' | 'path' | 'headers' | 'body' | 'isOpen'>
  /**
   * Handles a `client.*` event of the request, and returns how much of the response has arrived.
   */
  readonly onEvent: (event: TraceEvent) => ExternalRequest['received']
  /** Resets the client's connection. */
  readonly reset: () => void
}

/** Sends an external request into the simulation, from the host `operator`. */
export function submitRequest(
  { session, onScheduled, onComplete }: BridgeContext,
  { address, port }: ExposedPort,
  { isWatch, request, onEvent, reset }: SubmitOptions,
): ExternalRequest {
  const id = session.nextId()
  const abort = (): void => {
    external.received = 'all'
    reset()
  }
  const external: ExternalRequest = { id, isWatch, received: 'none', abort }
  session.subscribe(id, ({ event }) => {
    try {
      external.received = onEvent(event)
    } catch {
      // Node rejects some headers that a simulated server can send.
      external.abort()
    }
    if (external.received !== 'all') return
    session.unsubscribe(id)
    onComplete(external)
  })
  const to = { host: address, port }
  session.apply({ kind: 'raw-request', id, from: 'operator', to, ...request })
  onScheduled(external)
  return external
}

/** Handles a client disconnect. Does nothing if the response is already complete. */
export function cancelRequest(
  { session, onScheduled }: BridgeContext,
  external: ExternalRequest,
): void {
  if (external.received === 'all') return
  external.received = 'all'
  session.unsubscribe(external.id)
  session.apply({ kind: 'disconnect', id: external.id })
  onScheduled(external)
}
