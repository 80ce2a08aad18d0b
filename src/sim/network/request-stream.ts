import type { NetworkEnv } from './environment.ts'
import type { Body, ExchangeId } from './http.ts'
import type { Network } from './state.ts'
import { sendToServer } from './transmit.ts'

/**
 * Sends a body chunk of a streaming request, or ends the body if `body` is null. Does nothing if
 * the exchange has finished.
 *
 * An empty chunk may follow any request and acts as a keep-alive probe: a host that does not know
 * the connection resets it.
 */
export function writeRequestChunk(
  network: Network,
  env: NetworkEnv,
  id: ExchangeId,
  body: Body | null,
): void {
  const exchange = network.exchanges.get(id)
  if (exchange === undefined || (exchange.request.isOpen !== true && body !== '')) return
  if (exchange.phase === 'dialing') {
    const { request } = exchange
    const isText = typeof request.body === 'string' && typeof body === 'string'
    exchange.request = isText
      ? { ...request, body: `${request.body}${body}` }
      : { ...request, isOpen: false }
    return
  }
  const payload = { exchange: id, request: null, head: null, body }
  sendToServer(network, env, exchange.connection, body === null ? 'end' : 'chunk', payload)
}
