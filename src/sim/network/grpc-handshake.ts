// gRPC calls to a process that listens, but does not serve clients yet.
//
// The kernel accepts such a connection, but only the process can answer the HTTP/2 handshake, and a
// real client sends no call before that answer. The simulated call travels at once and waits at the
// server, which saves a round trip on every connection. The two are equivalent as long as a call that
// its client gives up during the wait is never executed.

import type { NetworkEnv } from './environment.ts'
import { type ExchangeId, isGrpcBody } from './http.ts'
import type { Connection, Network } from './state.ts'

/** Notes whether a connection that has just been accepted has to wait for its process. */
export function beginHandshake(network: Network, env: NetworkEnv, connection: Connection): void {
  const request = network.exchanges.get(connection.exchange)?.request
  connection.awaitsHandshake =
    request !== undefined && isGrpcBody(request.body) && !env.isReady(connection.server)
}

/** Answers the handshakes of the clients that still wait for a process, which has become ready. */
export function completeHandshakes({ connections }: Network, process: number): void {
  for (const connection of connections.matching(({ server }) => server === process)) {
    if (connection.clientOpen) connection.awaitsHandshake = false
  }
}

/** Returns true if a real client would not have sent the gRPC call of an exchange yet. */
export function awaitsHandshake({ exchanges }: Network, id: ExchangeId): boolean {
  const exchange = exchanges.get(id)
  if (exchange === undefined || exchange.phase === 'responding') return false
  return exchange.phase === 'dialing' || exchange.connection.awaitsHandshake
}

/** Returns true if the client has closed a connection before its handshake was answered. */
export const isWithdrawn = ({ awaitsHandshake, clientOpen }: Connection): boolean =>
  awaitsHandshake && !clientOpen
