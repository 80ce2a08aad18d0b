import type { NetworkPort } from './environment.ts'
import type { Body, ExchangeId } from './http.ts'
import type { Network } from './state.ts'
import { sendToServer } from './transmit.ts'

/**
 * Sends a further piece of an open request's body; null: its end. An empty piece can follow any request: it asks
 * whether the connection still stands, and a host that knows nothing of it resets it. Nothing happens when the
 * exchange is over.
 */
export function sendFurther(
  network: Network,
  port: NetworkPort,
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
  const cargo = { exchange: id, request: null, head: null, body }
  sendToServer(network, port, exchange.connection, body === null ? 'end' : 'chunk', cargo)
}
