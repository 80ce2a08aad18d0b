import type { Simulation } from '../../harness/engine/simulation.ts'
import type { Action } from '../../world/actions/action.ts'
import type { TraceEvent } from '../../world/trace-record.ts'

/**
 * A simulated port to which the wire server forwards requests. `serve` and the test library
 * each implement this interface.
 */
export interface Upstream {
  /** Sends a request into the simulation. */
  submit(request: UpstreamRequest): Exchange
  /** Returns the size of the largest gRPC message that the port accepts. */
  maxMessageBytes(): number
}

/** The gRPC message limit of a member with the default `--max-request-bytes`. */
const DEFAULT_MAX_MESSAGE_BYTES = 2 * 1024 * 1024

/** Implements `Upstream.maxMessageBytes` for the member on a machine. */
export function maxMessageBytesOn(run: Simulation, machine: string): number {
  const member = run.members().find((candidate) => candidate.machine === machine)
  return member?.view.maxMessageBytes ?? DEFAULT_MAX_MESSAGE_BYTES
}

/** How much of a response has arrived. `all` is also the state after a failure or disconnect. */
export type ResponseProgress = 'none' | 'head' | 'all'

type RawRequestAction = Extract<Action, { readonly kind: 'raw-request' }>

export type RequestChunk = Extract<Action, { readonly kind: 'send' }>['body']

/** A request to submit, with the callbacks for its response. */
export interface UpstreamRequest {
  /** True for a watch or stream, which is not expected to complete. */
  readonly isWatch: boolean
  /** The `user-agent` header of a gRPC call. */
  readonly userAgent?: string | undefined
  readonly request: Pick<RawRequestAction, 'method' | 'path' | 'headers' | 'body' | 'isOpen'>
  /**
   * Handles a `client.*` event of the request. May throw, because Node rejects some headers that a
   * simulated server can send; the upstream then calls `reset`.
   */
  readonly onEvent: (event: TraceEvent) => ResponseProgress
  /** Resets the client's connection. */
  readonly reset: () => void
}

/** A request in flight. Both methods do nothing once the response is complete. */
export interface Exchange {
  /**
   * Sends a flow-control signal, or the next chunk of a request that has `isOpen` set. Null ends
   * the request.
   */
  send(body: RequestChunk): void
  /** Reports that the client has disconnected. */
  cancel(): void
}
