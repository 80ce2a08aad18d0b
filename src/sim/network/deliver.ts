import { NEVER } from '../../base/time.ts'
import { reportFailedHandshake } from './blocked-dial.ts'
import type { NetworkEnv } from './environment.ts'
import {
  armNextTimeout,
  closeAsClient,
  failExchange,
  removeExchange,
  restartKeepAlive,
  returnToPool,
  transmitRequest,
} from './exchange.ts'
import { beginHandshake, isWithdrawn } from './grpc-handshake.ts'
import { withGrpcPreview } from './grpc-preview.ts'
import { labelOf } from './http.ts'
import type { Packet } from './packet.ts'
import {
  type Connection,
  type Exchange,
  type Network,
  NO_PACKETS,
  type ResponseFault,
  removeConnection,
} from './state.ts'
import { checkHandshake } from './tls.ts'
import { admitPacket, firewallActionFor, NO_PAYLOAD, sendReset, sendToClient } from './transmit.ts'

const MAX_TRACED_BODY_LENGTH = 65_536

/** Handles the arrival of a packet: drops it, buffers it if it is out of order, or delivers it. */
export function handlePacketArrival(network: Network, env: NetworkEnv, packet: Packet): void {
  if (admitPacket(network, env, packet)) deliverPacket(network, env, packet)
}

/** Passes a packet that has reached its host to its connection. */
export function deliverPacket(network: Network, env: NetworkEnv, packet: Packet): void {
  const connection = network.connections.get(packet.connection)
  if (connection === undefined) {
    if (packet.kind === 'request' || packet.kind === 'chunk') sendReset(network, env, packet)
    return
  }
  if (packet.order < 0) {
    receive(network, env, connection, packet)
    return
  }
  const isToServer = packet.towards === 'server'
  const expected = isToServer ? connection.expectedByServer : connection.expectedByClient
  if (packet.order < expected) return
  if (packet.order > expected) {
    if (packet.kind === 'fin' || packet.kind === 'reset') skipTo(connection, packet)
    else {
      bufferPacket(connection, packet)
      return
    }
  }
  deliverInOrder(network, env, connection, packet)
}

/**
 * Skips the missing packets before a FIN or reset. A closed endpoint does not retransmit data, so
 * they will never arrive.
 */
function skipTo(connection: Connection, packet: Packet): void {
  if (packet.towards === 'server') {
    connection.expectedByServer = packet.order
    connection.outOfOrderAtServer = NO_PACKETS
  } else {
    connection.expectedByClient = packet.order
    connection.outOfOrderAtClient = NO_PACKETS
  }
}

/** Delivers the expected packet, followed by any buffered packets that are now in order. */
function deliverInOrder(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  packet: Packet,
): void {
  const { towards } = packet
  let next: Packet | undefined = packet
  while (next !== undefined) {
    if (towards === 'server') connection.expectedByServer += 1
    else connection.expectedByClient += 1
    receive(network, env, connection, next)
    next =
      reorderBuffer(connection, towards).length > 0
        ? takeNextBuffered(connection, towards)
        : undefined
  }
}

function reorderBuffer(connection: Connection, towards: Packet['towards']): readonly Packet[] {
  return towards === 'server' ? connection.outOfOrderAtServer : connection.outOfOrderAtClient
}

function bufferPacket(connection: Connection, packet: Packet): void {
  const buffered = reorderBuffer(connection, packet.towards)
  if (buffered.some((other) => other.order === packet.order)) return
  if (packet.towards === 'server') connection.outOfOrderAtServer = [...buffered, packet]
  else connection.outOfOrderAtClient = [...buffered, packet]
}

function takeNextBuffered(connection: Connection, towards: Packet['towards']): Packet | undefined {
  const buffered = reorderBuffer(connection, towards)
  const expected = towards === 'server' ? connection.expectedByServer : connection.expectedByClient
  const next = buffered.find((packet) => packet.order === expected)
  if (next === undefined) return undefined
  const rest = buffered.filter((packet) => packet !== next)
  if (towards === 'server') connection.outOfOrderAtServer = rest
  else connection.outOfOrderAtClient = rest
  return next
}

function receive(network: Network, env: NetworkEnv, connection: Connection, packet: Packet): void {
  if (packet.towards === 'server') receiveAsServer(network, env, connection, packet)
  else receiveAsClient(network, env, connection, packet)
}

function receiveAsServer(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  packet: Packet,
): void {
  switch (packet.kind) {
    case 'syn':
      receiveSyn(network, env, connection)
      return
    case 'request':
      // The kernel accepted the connection, but the hung process never reads the request.
      if (network.hosts[connection.serverHost]?.mode === 'hanging')
        connection.hasUnreadRequest = true
      else receiveRequest(network, env, connection, packet)
      return
    case 'chunk':
    case 'end': {
      const { exchange, body } = packet
      if (!connection.serverOpen) sendReset(network, env, packet)
      // An empty chunk is a keep-alive probe and is not delivered to the process.
      if (connection.serving !== exchange || !connection.serverOpen || body === '') return
      const chunk = { kind: 'request-chunk', exchange, body: body ?? '' } as const
      const input = packet.kind === 'end' ? ({ kind: 'half-closed', exchange } as const) : chunk
      env.deliver(connection.server, input)
      return
    }
    default:
      handleClientClose(network, env, connection, packet.kind === 'reset')
  }
}

/**
 * Departure: a TLS handshake takes no round trips of its own.
 * See `tls-dial-to-paused-member` in docs/fidelity.md.
 */
function receiveSyn(network: Network, env: NetworkEnv, connection: Connection): void {
  const { serverHost, port, serverAddress } = connection
  const listener = env.listener(serverHost, port, serverAddress)
  const isRejected = firewallActionFor(network, connection) === 'reject'
  if (network.hosts[serverHost]?.mode === 'refusing' || listener === undefined || isRejected) {
    sendToClient(network, env, connection, 'refuse', NO_PAYLOAD, 0)
    return
  }
  const failure = checkHandshake(connection.tls, listener.tls)
  if (failure !== undefined) {
    connection.handshakeFailure = failure
    sendToClient(network, env, connection, 'refuse', NO_PAYLOAD, 0)
    reportFailedHandshake(network, env, connection, failure)
    if (listener.tls === 'off') return
    const details = { connection: connection.id, port, client: connection.clientAddress, failure }
    env.deliver(listener.process, { kind: 'handshake-rejected', ...details })
    return
  }
  connection.server = listener.process
  connection.serverOpen = true
  beginHandshake(network, env, connection)
  sendToClient(network, env, connection, 'accept', NO_PAYLOAD, 0)
}

function receiveRequest(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  packet: Packet,
): void {
  if (!connection.serverOpen) {
    sendReset(network, env, packet)
    return
  }
  const exchange = network.exchanges.get(packet.exchange)
  if (packet.request === null || isWithdrawn(connection)) return
  connection.serving = packet.exchange
  if (exchange !== undefined) {
    exchange.serving = 'seen'
    exchange.responseFault = matchResponseFault(network, env, connection, exchange)
  }
  env.deliver(connection.server, {
    kind: 'request',
    exchange: packet.exchange,
    request: packet.request,
    port: connection.port,
    client: connection.clientAddress,
  })
}

function matchResponseFault(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
): ResponseFault | null {
  const { request } = exchange
  if (network.responseFaults.length === 0 || request.isRelayed || request.isProbe) return null
  let hit: ResponseFault | null = null
  // Every matching fault counts this exchange, even if another one triggers on it.
  for (const fault of network.responseFaults) {
    if (fault.from !== connection.clientHost || fault.remaining === 0) continue
    if (!matchesRequest(request, fault)) continue
    fault.remaining -= 1
    env.countMatch(fault.fault)
    if (fault.remaining === 0) hit ??= { ...fault }
  }
  return hit
}

function normalizePath(path: string): string {
  const query = path.indexOf('?')
  return (query < 0 ? path : path.slice(0, query)).replace(/^\/+/, '/')
}

/**
 * Returns true if a request has the method and path that a response fault selects. The request's
 * query is ignored, and a pattern that starts with `*` matches the end of the path.
 */
export function matchesRequest(
  request: { readonly method: string; readonly path: string },
  {
    method = request.method,
    path: pattern,
  }: { readonly method?: string | undefined; readonly path: string },
): boolean {
  if (method !== request.method) return false
  const path = normalizePath(request.path)
  return pattern.startsWith('*') ? path.endsWith(pattern.slice(1)) : path === pattern
}

/** Handles a FIN or reset from the client. */
function handleClientClose(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  isReset: boolean,
): void {
  const { serving } = connection
  connection.serverOpen = false
  connection.serving = 0
  if (!connection.clientOpen) removeConnection(network, connection)
  if (serving === 0) return
  env.deliver(connection.server, { kind: 'aborted', exchange: serving, isReset })
}

function receiveAsClient(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  packet: Packet,
): void {
  if (!connection.clientOpen) {
    if (connection.serverOpen) sendReset(network, env, packet)
    else removeConnection(network, connection)
    return
  }
  const exchange = network.exchanges.get(connection.exchange)
  switch (packet.kind) {
    case 'accept':
      connection.established = true
      if (exchange !== undefined) transmitRequest(network, env, connection, exchange)
      return
    case 'refuse':
      if (exchange === undefined) return
      failExchange(network, env, connection, exchange, connection.handshakeFailure ?? 'refused')
      return
    case 'reset':
    case 'fin':
      connection.serverOpen = false
      if (exchange !== undefined) failExchange(network, env, connection, exchange, 'reset')
      else closeAsClient(network, env, connection)
      return
    default:
      if (exchange !== undefined) receiveResponse(network, env, connection, exchange, packet)
  }
}

function receiveResponse(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
  packet: Packet,
): void {
  const { id, client } = exchange
  if (exchange.traffic === 'peer-call' && packet.kind === 'response') {
    const { head, body } = packet
    removeExchange(network, exchange)
    releaseConnection(network, env, connection, exchange)
    const status = head?.status ?? 0
    env.deliver(client, { kind: 'response', exchange: id, status, body: body ?? '' })
    return
  }
  if (packet.head !== null) {
    exchange.phase = 'responding'
    exchange.head = packet.head
    armNextTimeout(env, connection, exchange, NEVER)
    env.deliver(client, { kind: 'head', exchange: id, head: packet.head })
  } else if (exchange.armedTimeout === 'keep-alive') restartKeepAlive(env, exchange)
  const isComplete = packet.kind === 'response' || packet.kind === 'end'
  if (
    exchange.traffic === 'recorded' &&
    !exchange.reported &&
    (packet.body !== null || isComplete)
  ) {
    emitResponse(network, env, connection, exchange, packet)
  }
  // The client may have aborted the exchange while handling the `head` input.
  const isActive = packet.head === null || network.exchanges.has(id)
  if (packet.body !== null && packet.body !== '' && isActive) {
    env.deliver(client, { kind: 'chunk', exchange: id, body: packet.body })
  }
  if (!isComplete || !network.exchanges.has(id)) return
  removeExchange(network, exchange)
  releaseConnection(network, env, connection, exchange)
  env.deliver(client, { kind: 'ended', exchange: id })
}

/** Returns the connection to the pool after a response, or closes it if it is single-use. */
function releaseConnection(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
): void {
  if (exchange.isSingleUse) closeAsClient(network, env, connection)
  else returnToPool(network, env, connection)
}

function emitResponse(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
  packet: Packet,
): void {
  exchange.reported = true
  env.emit(
    connection.clientHost,
    withGrpcPreview(
      {
        kind: 'http.responded',
        exchange: exchange.id,
        from: network.hosts[connection.serverHost]?.name ?? exchange.target,
        status: exchange.head?.status ?? 0,
        headers: exchange.head?.headers ?? [],
        body: typeof packet.body === 'string' ? packet.body.slice(0, MAX_TRACED_BODY_LENGTH) : '',
        ...labelOf(exchange.request),
      },
      packet.body,
    ),
  )
}
