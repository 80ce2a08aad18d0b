// What happens to packets for a paused host once its kernel can buffer no more of them.

import type { NetworkEnv } from './environment.ts'
import type { Packet } from './packet.ts'
import { closeAsServer } from './server.ts'
import type { Network } from './state.ts'
import { dropPacket } from './transmit.ts'

/**
 * Drops a packet that finds the receive buffer full. Returns false if the packet must be kept.
 *
 * Only dials and the streams between peers are dropped, because an idle cluster produces them
 * without end. A dial goes unanswered, as with a full listen backlog. A peer's write times out, so
 * the peer closes its stream. All other packets, such as the events of a watch, are kept: TCP's flow
 * control would make their sender wait, and lose nothing.
 *
 * Departure: the write fails at once, not after etcd's write timeout.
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
