import type { NetworkEnv } from './environment.ts'
import type { Body, ExchangeId, ResponseHead } from './http.ts'
import type { PacketKind } from './packet.ts'
import { type Connection, type Exchange, type Network, removeConnection } from './state.ts'
import { isConnectionSevered, NO_PAYLOAD, sendToClient } from './transmit.ts'

export function sendResponseHead(
  network: Network,
  env: NetworkEnv,
  id: ExchangeId,
  head: ResponseHead,
): void {
  send(network, env, id, 'head', head, null)
}

export function sendResponseChunk(
  network: Network,
  env: NetworkEnv,
  id: ExchangeId,
  body: Body,
): void {
  send(network, env, id, 'chunk', null, body)
}

export function endResponse(network: Network, env: NetworkEnv, id: ExchangeId): void {
  send(network, env, id, 'end', null, null)
}

/** Sends a complete response in one packet. */
export function sendFullResponse(
  network: Network,
  env: NetworkEnv,
  id: ExchangeId,
  head: ResponseHead,
  body: Body,
): void {
  send(network, env, id, 'response', head, body)
}

/** Closes the server's end of an exchange's connection without responding. */
export function closeWithoutResponse(network: Network, env: NetworkEnv, id: ExchangeId): void {
  const exchange = network.exchanges.get(id)
  if (exchange === undefined) return
  const { connection } = exchange
  exchange.serving = 'done'
  connection.serving = 0
  closeAsServer(network, env, connection)
}

/** Closes the server's end of a connection. The client sees a reset. */
export function closeAsServer(network: Network, env: NetworkEnv, connection: Connection): void {
  if (!connection.serverOpen) return
  connection.serverOpen = false
  if (connection.clientOpen) sendToClient(network, env, connection, 'reset', NO_PAYLOAD, 0)
  else removeConnection(network, connection)
}

function send(
  network: Network,
  env: NetworkEnv,
  id: ExchangeId,
  kind: PacketKind,
  head: ResponseHead | null,
  body: Body | null,
): void {
  const exchange = network.exchanges.get(id)
  if (exchange === undefined) {
    writeToClosedClient(network, env, id)
    return
  }
  const { connection } = exchange
  if (exchange.serving === 'done' || !connection.serverOpen) return
  const delay = head === null ? 0 : drawDelay(network, env, connection, exchange)
  if (delay < 0) {
    closeWithoutResponse(network, env, id)
    return
  }
  const isComplete = kind === 'response' || kind === 'end'
  exchange.serving = isComplete ? 'done' : 'responding'
  if (isComplete) connection.serving = 0
  sendToClient(network, env, connection, kind, { exchange: id, request: null, head, body }, delay)
}

/**
 * Handles a write after the client gave up during a partition, unnoticed by the server. The write
 * reaches a closed socket, which resets the connection. One packet is enough to trigger that.
 */
function writeToClosedClient(network: Network, env: NetworkEnv, id: ExchangeId): void {
  for (const connection of network.connections.all()) {
    if (connection.serving !== id || !connection.serverOpen || connection.clientOpen) continue
    if (isConnectionSevered(network, connection)) return
    sendToClient(network, env, connection, 'chunk', { ...NO_PAYLOAD, exchange: id }, 0)
    return
  }
}

/**
 * Draws the service time of a response and adds any injected delay. Returns -1 if the response is
 * to be dropped.
 */
function drawDelay(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
): number {
  const { responseFault } = exchange
  if (responseFault?.effect.kind === 'lost') return -1
  const { from, to } = network.ranges.serviceTime
  const stream = network.hosts[connection.serverHost]?.serviceStream ?? 0
  const service = env.prng.between(stream, from, to)
  return service + (responseFault?.effect.kind === 'delayed' ? responseFault.effect.byUs : 0)
}
