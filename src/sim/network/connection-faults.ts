// Faults of established connections, as opposed to links: they leave the network working, so a
// client that notices the fault can reconnect at once.
//
// Departure: a server learns of the end of its connection immediately, even if it is paused.
// See `reset-of-paused-server` in docs/fidelity.md.

import { type SimTime, seconds } from '../../base/time.ts'
import type { NetworkEnv } from './environment.ts'
import { closeAsServer } from './server.ts'
import { type Connection, type Network, removeConnection } from './state.ts'
import { NO_PAYLOAD, sendToClient } from './transmit.ts'

/** An `idle-drop` fault affects the connections that have carried nothing for this long. */
export const MIN_IDLE_US = seconds(1)

/** Resets the connections from and to a host, including those that are half-open. */
export function resetConnections(network: Network, env: NetworkEnv, host: number): void {
  for (const connection of halfOpenConnectionsOf(network, host))
    sendToClient(network, env, connection, 'reset', NO_PAYLOAD, 0)
  for (const connection of connectionsOf(network, host)) {
    closeAsServer(network, env, connection)
    abortServing(env, connection)
  }
}

/** Closes the server's end of every connection from or to a host, without telling the clients. */
export function halfOpenConnections(network: Network, env: NetworkEnv, host: number): void {
  for (const connection of connectionsOf(network, host)) closeSilently(network, env, connection)
}

/**
 * Starts an `idle-drop` fault: the host's idle connections are forgotten, as by a NAT gateway, so
 * that their packets are dropped.
 */
export function forgetIdleConnections(
  network: Network,
  env: NetworkEnv,
  host: number,
  fault: number,
): void {
  const idle = idleConnectionsOf(network, env.now, host)
  network.forgotten = [...network.forgotten, ...idle.map(({ id }) => ({ fault, connection: id }))]
}

/** Ends an `idle-drop` fault. From now on, a client that uses a forgotten connection gets a reset. */
export function rejectForgottenConnections(network: Network, env: NetworkEnv, fault: number): void {
  const ended = network.forgotten.filter((entry) => entry.fault === fault)
  network.forgotten = network.forgotten.filter((entry) => entry.fault !== fault)
  for (const entry of ended) {
    const connection = network.connections.get(entry.connection)
    if (connection?.serverOpen === true) closeSilently(network, env, connection)
  }
}

/** Returns a host's connections without keep-alive that have carried nothing for `MIN_IDLE_US`. */
export function idleConnectionsOf(
  network: Network,
  now: SimTime,
  host: number,
): readonly Connection[] {
  return connectionsOf(network, host).filter(
    ({ minArrivalAtServer, minArrivalAtClient, exchange }) =>
      network.exchanges.get(exchange)?.timeouts.hasKeepAlive !== true &&
      now - Math.max(minArrivalAtServer, minArrivalAtClient) >= MIN_IDLE_US,
  )
}

/** Returns the established connections from and to a host. */
export const connectionsOf = (network: Network, host: number): readonly Connection[] =>
  establishedOn(network, host).filter(({ serverOpen }) => serverOpen)

/**
 * Returns the connections from and to a host that the server has closed without the client knowing.
 */
export const halfOpenConnectionsOf = (network: Network, host: number): readonly Connection[] =>
  establishedOn(network, host).filter(({ serverOpen, clientOpen }) => clientOpen && !serverOpen)

function establishedOn({ connections, exchanges }: Network, host: number): readonly Connection[] {
  return connections.matching(
    ({ clientHost, serverHost, established, exchange }) =>
      (clientHost === host || serverHost === host) &&
      established &&
      exchanges.get(exchange)?.request.isRelayed !== true,
  )
}

function closeSilently(network: Network, env: NetworkEnv, connection: Connection): void {
  connection.serverOpen = false
  if (!connection.clientOpen) removeConnection(network, connection)
  abortServing(env, connection)
}

/** Tells the server that it can no longer respond on a connection. */
function abortServing(env: NetworkEnv, connection: Connection): void {
  const { serving, server } = connection
  connection.serving = 0
  if (serving !== 0) env.deliver(server, { kind: 'aborted', exchange: serving, isReset: true })
}
