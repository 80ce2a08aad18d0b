import type { NetworkEnv } from './environment.ts'
import { closeAsClient } from './exchange.ts'
import { isGrpcBody } from './http.ts'
import { closeAsServer } from './server.ts'
import { type Network, removeConnection } from './state.ts'
import { NO_PAYLOAD, sendToClient } from './transmit.ts'

/**
 * Closes the connections of a process that has exited: with a FIN where it is the client, and a
 * reset where it is the server. Packets already in flight still arrive.
 *
 * @param isServer Whether the process ever listened. If not, the scan for inbound connections is
 *   skipped.
 */
export function closeProcessConnections(
  network: Network,
  env: NetworkEnv,
  process: number,
  isServer: boolean,
): void {
  const owned = isServer
    ? network.connections.matching(({ client, server }) => client === process || server === process)
    : outboundConnections(network, process)
  for (const connection of owned) {
    if (connection.client === process && connection.clientOpen) {
      network.exchanges.delete(connection.exchange)
      closeAsClient(network, env, connection)
    }
    if (connection.server === process) closeAsServer(network, env, connection)
  }
  network.pools.delete(process)
}

/**
 * Rejects the gRPC calls that wait for a process which exits before it has served clients. Their
 * HTTP/2 handshake was never answered, so the clients have sent nothing and can safely try again.
 */
export function rejectWaitingCalls(network: Network, env: NetworkEnv, process: number): void {
  for (const connection of network.connections.matching(({ server }) => server === process)) {
    const exchange = network.exchanges.get(connection.serving)
    if (exchange?.serving !== 'seen' || !isGrpcBody(exchange.request.body)) continue
    if (!connection.serverOpen || !connection.clientOpen || exchange.request.isRelayed) continue
    connection.serverOpen = false
    sendToClient(network, env, connection, 'refuse', NO_PAYLOAD, 0)
  }
}

/** Resets the connections that a process has accepted on a port. */
export function closeAcceptedConnections(
  network: Network,
  env: NetworkEnv,
  process: number,
  port: number,
): void {
  const accepted = acceptedConnections(network, process, port)
  for (const connection of accepted) closeAsServer(network, env, connection)
}

/**
 * Resets the idle connections that a process has accepted on a port. Returns true if one of the
 * others has a request or a stream whose response has not ended.
 */
export function drainAcceptedConnections(
  network: Network,
  env: NetworkEnv,
  process: number,
  port: number,
): boolean {
  const accepted = acceptedConnections(network, process, port)
  for (const connection of accepted) {
    if (connection.serving === 0) closeAsServer(network, env, connection)
  }
  return accepted.some(({ serving }) => serving !== 0)
}

const acceptedConnections = ({ connections }: Network, process: number, port: number) =>
  connections.matching((each) => each.server === process && each.port === port)

/** Returns a process's active and idle outbound connections, in ID order. */
function outboundConnections({ connections, exchanges, pools }: Network, process: number) {
  const inUse = exchanges.matching(({ client }) => client === process)
  const owned = inUse.map(({ connection }) => connection)
  for (const id of pools.get(process) ?? []) {
    const connection = connections.get(id)
    if (connection !== undefined) owned.push(connection)
  }
  return owned.length < 2 ? owned : owned.sort((a, b) => a.id - b.id)
}

/**
 * Discards a host's ends of all connections without sending anything. Peers find out through a
 * timeout, or through a reset once the host is back up.
 */
export function dropHostConnections(network: Network, env: NetworkEnv, host: number): void {
  const own = network.connections.matching(
    ({ clientHost, serverHost }) => clientHost === host || serverHost === host,
  )
  for (const connection of own) {
    if (connection.clientHost === host && connection.clientOpen) {
      env.disarmTimeout(connection.client, connection.id)
      connection.clientOpen = false
      network.pools.delete(connection.client)
    }
    if (connection.serverHost === host) connection.serverOpen = false
    // An idle connection has no traffic that would ever notify the other end, so it is removed now.
    // One on which the server still responds is not idle, even if the client has given up: the
    // server has yet to receive the FIN, or a reset in reply to its next write.
    const isIdle = connection.exchange === 0 && connection.serving === 0
    if (!connection.clientOpen && (isIdle || !connection.serverOpen))
      removeConnection(network, connection)
  }
}

/**
 * Resets the connections whose requests a host left unread while it was hanging. Otherwise a client
 * without a timeout would wait for ever, although the host has recovered.
 */
export function resetUnreadConnections(network: Network, env: NetworkEnv, host: number): void {
  const unread = network.connections.matching(
    ({ serverHost, hasUnreadRequest }) => serverHost === host && hasUnreadRequest,
  )
  for (const connection of unread) closeAsServer(network, env, connection)
}
