import {
  maxMessageBytesOn,
  type RequestChunk,
  type Upstream,
  type UpstreamRequest,
} from '../wire/upstream.ts'
import type { SimulatedPort } from './listeners.ts'
import { withRealUrls } from './real-urls.ts'
import type { Session } from './session.ts'

/** A request from a real client that is in flight in the simulation. */
export interface ExternalRequest {
  readonly id: string
  readonly path: string
  /** True for a watch or stream, which is not expected to complete. */
  readonly isWatch: boolean
}

/** The bridge's hooks for the lifecycle of external requests. */
export interface BridgeContext {
  readonly session: Session
  /** Called with each new request, before it is submitted. */
  readonly onCall?: ((from: string, request: UpstreamRequest) => void) | undefined
  /**
   * Advances virtual time to the present, before a new request or another chunk of one is
   * submitted.
   */
  readonly catchUp: (input: 'new' | 'more') => void
  /** Replaces the simulated client URLs in a response from the host `sender` with real URLs. */
  readonly translateUrls: (sender: string, text: string) => string
  /** Called after an action was scheduled for the request: its start, a chunk or a disconnect. */
  readonly onScheduled: (request: ExternalRequest) => void
}

/** Creates the `Upstream` that submits requests from a host to a simulated port. */
export function createUpstream(
  context: BridgeContext,
  from: string,
  endpoint: SimulatedPort,
): Upstream {
  const translate = (text: string): string => context.translateUrls(endpoint.host, text)
  return {
    submit(request) {
      context.catchUp('new')
      context.onCall?.(from, request)
      const external = submitRequest(context, from, endpoint, withRealUrls(request, translate))
      return {
        send: (body) => sendChunk(context, external, body),
        cancel: () => cancelRequest(context, external),
      }
    },
    maxMessageBytes: () => maxMessageBytesOn(context.session.run, endpoint.host),
  }
}

function submitRequest(
  { session, onScheduled }: BridgeContext,
  from: string,
  { address, port }: SimulatedPort,
  { isWatch, request, onEvent, reset }: UpstreamRequest,
): ExternalRequest {
  const id = session.openRequest({
    onEvent(event) {
      try {
        if (onEvent(event) === 'all') session.closeRequest(id)
      } catch {
        // Node rejects some headers that a simulated server can send.
        session.closeRequest(id)
        reset()
      }
    },
    onReset: reset,
  })
  const external = { id, path: request.path, isWatch }
  const to = { host: address, port }
  session.apply({ kind: 'raw-request', id, from, to, ...request })
  onScheduled(external)
  return external
}

function sendChunk(context: BridgeContext, external: ExternalRequest, body: RequestChunk): void {
  if (!context.session.isOpen(external.id)) return
  context.catchUp('more')
  context.session.apply({ kind: 'send', id: external.id, body })
  context.onScheduled(external)
}

/** Handles a client disconnect. Does nothing if the response is already complete. */
function cancelRequest({ session, onScheduled }: BridgeContext, external: ExternalRequest): void {
  if (!session.isOpen(external.id)) return
  session.closeRequest(external.id)
  session.apply({ kind: 'disconnect', id: external.id })
  onScheduled(external)
}
