// The kernel of a paused host keeps running, as after SIGSTOP. It answers dials, and keeps other
// packets for its processes until its buffer is full.

import { deliverPacket } from './deliver.ts'
import type { NetworkEnv } from './environment.ts'
import { isGrpcBody } from './http.ts'
import type { Packet } from './packet.ts'
import { closeAsServer } from './server.ts'
import type { Network } from './state.ts'
import { checkHandshake } from './tls.ts'
import { admitPacket, dropPacket } from './transmit.ts'

/** Handles the arrival of a packet at a paused host. Returns true if the host has to keep it. */
export function receiveWhilePaused(network: Network, env: NetworkEnv, packet: Packet): boolean {
  if (!admitPacket(network, env, packet)) return false
  if (packet.kind !== 'syn' || dialNeedsProcess(network, env, packet)) return true
  deliverPacket(network, env, packet)
  return false
}

/** A simulated dial includes the handshakes of TLS and HTTP/2, which only the process can answer. */
function dialNeedsProcess(network: Network, env: NetworkEnv, syn: Packet): boolean {
  const connection = network.connections.get(syn.connection)
  if (connection === undefined) return false
  const { serverHost, port, serverAddress, tls, exchange } = connection
  const listener = env.listener(serverHost, port, serverAddress)
  if (listener === undefined) return false
  return (
    (tls ?? 'off') !== 'off' ||
    checkHandshake(tls, listener.tls) !== undefined ||
    isGrpcBody(network.exchanges.get(exchange)?.request.body ?? '')
  )
}

/**
 * Drops a packet that finds the receive buffer full. Returns false if the packet must be kept.
 *
 * Only dials and the streams between peers are dropped, because an idle cluster produces them
 * without end. A dial goes unanswered, as with a full listen backlog. A peer's write times out, so
 * the peer closes its stream. All other packets, such as the events of a watch, are kept: TCP's flow
 * control would make their sender wait, and lose nothing.
 *
 * Departure: the write fails at once, not after etcd's write timeout.
 * See `stream-to-paused-peer` in docs/fidelity.md.
 */
export function dropOnOverflow(network: Network, env: NetworkEnv, packet: Packet): boolean {
  const isPeerStream =
    packet.kind === 'chunk' &&
    packet.towards === 'client' &&
    network.exchanges.get(packet.exchange)?.traffic === 'peer-call'
  if (isPeerStream) failWrite(network, env, packet)
  else if (packet.kind !== 'syn') return false
  dropPacket(network, env, packet, 'buffer-full')
  return true
}

function failWrite(network: Network, env: NetworkEnv, packet: Packet): void {
  const connection = network.connections.get(packet.connection)
  if (connection?.serverOpen !== true) return
  const { serving } = connection
  connection.serving = 0
  closeAsServer(network, env, connection)
  if (serving !== 0) env.deliver(connection.server, { kind: 'aborted', exchange: serving })
}
