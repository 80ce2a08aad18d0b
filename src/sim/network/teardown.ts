import type { NetworkPort } from './environment.ts'
import { closeAsClient } from './exchange.ts'
import { closeAsServer } from './server.ts'
import { forget, type Network } from './state.ts'

/**
 * A process has ended: its operating system closes its connections, with a FIN as a client and
 * a reset as a server. What was in flight before still arrives.
 *
 * @param isServer Whether it has listened: only then others may be connected to it.
 */
export function processEnded(
  network: Network,
  port: NetworkPort,
  process: number,
  isServer: boolean,
): void {
  const own = isServer
    ? network.connections.matching(({ client, server }) => client === process || server === process)
    : connectionsOf(network, process)
  for (const connection of own) {
    if (connection.client === process && connection.clientOpen) {
      network.exchanges.delete(connection.exchange)
      closeAsClient(network, port, connection)
    }
    if (connection.server === process) closeAsServer(network, port, connection)
  }
  network.pools.delete(process)
}

/** What a process is connected to: each connection is in use, or idle. */
function connectionsOf({ connections, exchanges, pools }: Network, process: number) {
  const inUse = exchanges.matching(({ client }) => client === process)
  const own = inUse.map(({ connection }) => connection)
  for (const id of pools.get(process) ?? []) {
    const connection = connections.get(id)
    if (connection !== undefined) own.push(connection)
  }
  return own.length < 2 ? own : own.sort((a, b) => a.id - b.id)
}

/**
 * A host lost its power: its ends of all connections are gone without a word. The other ends
 * learn of it by silence, or by a reset once the host is up again.
 */
export function hostWentDark(network: Network, port: NetworkPort, host: number): void {
  for (const connection of network.connections.all()) {
    if (connection.clientHost === host && connection.clientOpen) {
      port.disarmLimit(connection.client, connection.id)
      connection.clientOpen = false
      network.pools.delete(connection.client)
    }
    if (connection.serverHost === host) connection.serverOpen = false
    // Nothing is under way on an idle one that could ever tell the other end.
    const isOver = !connection.serverOpen || connection.exchange === 0
    if (!connection.clientOpen && isOver) forget(network, connection)
  }
}
