import { NEVER, type SimTime } from '../../base/time.ts'
import type { NetworkEnv } from './environment.ts'
import { evaluateFirewall, type FirewallAction } from './firewall.ts'
import type { Body, ExchangeId, HttpRequest, ResponseHead } from './http.ts'
import {
  checkLinkDrop,
  drawTransitTime,
  dropsEverything,
  endsDropPeriod,
  type Link,
  MIN_RTO_US,
  recordDrop,
  retransmitDelay,
  shouldDuplicate,
} from './link.ts'
import { type DropReason, isHandshake, type Packet, type PacketKind } from './packet.ts'
import { addToSendBuffer, drainSendBuffer, getSendBuffer, isDataPacket } from './send-buffer.ts'
import {
  type Connection,
  findLink,
  getOrCreateLink,
  type HostMode,
  type Network,
  removeConnection,
} from './state.ts'

export interface PacketPayload {
  readonly exchange: ExchangeId
  readonly request: HttpRequest | null
  readonly head: ResponseHead | null
  readonly body: Body | null
}

/** The payload of packets that only open or close a connection. */
export const NO_PAYLOAD: PacketPayload = { exchange: 0, request: null, head: null, body: null }

export function sendToServer(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  kind: PacketKind,
  payload: PacketPayload,
): void {
  const link = getOrCreateLink(network, env.prng, connection.clientHost, connection.serverHost)
  const order = connection.sentToServer
  connection.sentToServer += 1
  const packet = createPacket('server', kind, connection, link, order, env.now, payload)
  if (bufferIfStalled(network, env, connection, packet)) return
  const at = Math.max(env.now + drawTransitTime(link, env.prng), connection.minArrivalAtServer)
  connection.minArrivalAtServer = at
  transmit(link, env, packet, at)
}

/** Sends a packet to the client after a service time of `delayUs`. */
export function sendToClient(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  kind: PacketKind,
  payload: PacketPayload,
  delayUs: number,
): void {
  const link = getOrCreateLink(network, env.prng, connection.serverHost, connection.clientHost)
  const order = connection.sentToClient
  connection.sentToClient += 1
  const packet = createPacket('client', kind, connection, link, order, env.now, payload)
  if (bufferIfStalled(network, env, connection, packet)) return
  const transitUs = drawTransitTime(link, env.prng)
  const at = Math.max(env.now + delayUs + transitUs, connection.minArrivalAtClient)
  connection.minArrivalAtClient = at
  transmit(link, env, packet, at)
}

/**
 * Keeps a new data packet if its direction of the connection is stalled. Returns false if the caller
 * should send the packet.
 *
 * Departure: a FIN or reset discards the buffer. Linux would still deliver it before a FIN.
 * See `close-of-stalled-connection` in docs/fidelity.md.
 */
function bufferIfStalled(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  packet: Packet,
): boolean {
  if (getSendBuffer(connection, packet.towards).length === 0) return false
  if (!isDataPacket(packet.kind)) {
    drainSendBuffer(connection, packet.towards)
    return false
  }
  if (network.ranges.filtersAtSender === true && !isConnectionSevered(network, connection)) {
    flushSendBuffer(network, env, packet)
    return false
  }
  addToSendBuffer(connection, packet)
  return true
}

/** Returns true if no packet of a connection can make a round trip. */
export function isConnectionSevered(network: Network, connection: Connection): boolean {
  const { id, clientHost, serverHost } = connection
  const links = [
    findLink(network, clientHost, serverHost),
    findLink(network, serverHost, clientHost),
  ]
  return (
    [clientHost, serverHost].some((host) => network.hosts[host]?.powered !== true) ||
    isForgotten(network, id) ||
    links.some((link) => link !== undefined && isPartitioned(network, link))
  )
}

function isPartitioned(network: Network, link: Link): boolean {
  const { hosts } = network
  return (
    dropsEverything(link) ||
    dropsAllPackets(hosts[link.from]?.mode) ||
    dropsAllPackets(hosts[link.to]?.mode)
  )
}

/** Sends the other buffered packets, once a packet in their direction gets through. */
function flushSendBuffer(network: Network, env: NetworkEnv, delivered: Packet): void {
  const connection = network.connections.get(delivered.connection)
  if (connection === undefined) return
  const link = getOrCreateLink(network, env.prng, delivered.from, delivered.to)
  let at = env.now
  for (const packet of drainSendBuffer(connection, delivered.towards)) {
    if (packet.order === delivered.order) continue
    at = Math.max(at, env.now + drawTransitTime(link, env.prng))
    if (packet.towards === 'server') connection.minArrivalAtServer = at
    else connection.minArrivalAtClient = at
    // Only a timeout lengthens the backoff. A lossy link can flush a packet many times in a moment.
    const resent = packet.attempt > 0 ? packet : toRetransmission(packet, connection, link)
    transmit(link, env, resent, at)
  }
}

/** Sends an unordered reset in reply to a packet for an unknown connection. */
export function sendReset(network: Network, env: NetworkEnv, cause: Packet): void {
  const link = getOrCreateLink(network, env.prng, cause.to, cause.from)
  const packet: Packet = {
    kind: 'reset',
    towards: cause.towards === 'server' ? 'client' : 'server',
    connection: cause.connection,
    exchange: cause.exchange,
    from: cause.to,
    to: cause.from,
    order: -1,
    sentAt: env.now,
    attempt: 0,
    request: null,
    head: null,
    body: null,
  }
  transmit(link, env, packet, env.now + drawTransitTime(link, env.prng))
}

function createPacket(
  towards: 'server' | 'client',
  kind: PacketKind,
  connection: Connection,
  link: Link,
  order: number,
  sentAt: number,
  payload: PacketPayload,
  attempt = 0,
): Packet {
  return {
    kind,
    towards,
    connection: connection.id,
    exchange: payload.exchange,
    from: link.from,
    to: link.to,
    order,
    sentAt,
    attempt,
    request: payload.request,
    head: payload.head,
    body: payload.body,
  }
}

function toRetransmission(packet: Packet, connection: Connection, link: Link): Packet {
  const { towards, kind, order, sentAt, attempt } = packet
  return createPacket(towards, kind, connection, link, order, sentAt, packet, attempt + 1)
}

function transmit(link: Link, env: NetworkEnv, packet: Packet, at: number): void {
  env.schedulePacket(at, link.rank, nextSerial(link), packet)
  if (link.duplicatePerMillion > 0 && shouldDuplicate(link, env.prng)) {
    const copyAt = at + drawTransitTime(link, env.prng)
    env.schedulePacket(copyAt, link.rank, nextSerial(link), packet)
  }
}

export function nextSerial(link: Link): number {
  const serial = link.sent
  link.sent = serial === 0x7fffffff ? 0 : serial + 1
  return serial
}

/**
 * Returns true if an arriving packet is delivered. A dropped packet is scheduled for
 * retransmission, as in TCP. Consecutive drops produce a single trace event.
 */
export function admitPacket(network: Network, env: NetworkEnv, packet: Packet): boolean {
  if (packet.attempt > 0 && hasSenderLostPower(network, packet)) {
    // A retransmission is scheduled in advance, so this one was never sent.
    const connection = network.connections.get(packet.connection)
    if (connection !== undefined) removeIfOrphaned(network, connection)
    return false
  }
  if (packet.attempt > 0 && enforceUserTimeout(network, env, packet)) return false
  const link = getOrCreateLink(network, env.prng, packet.from, packet.to)
  if (network.forgotten.length > 0 && isForgotten(network, packet.connection)) {
    // Only this connection's packets are dropped, so do not record the link as dropping packets.
    env.recordPacket(packet, 'blocked')
    retransmit(network, env, packet, link)
    return false
  }
  const reason = checkDrop(network, env, packet, link)
  if (reason !== undefined) {
    dropPacket(network, env, packet, reason)
    return false
  }
  const returnLink = findLink(network, packet.to, packet.from)
  const isAcknowledged = returnLink === undefined || !dropsEverything(returnLink)
  if (!isAcknowledged && isBehindUnsentData(network, packet)) {
    retransmit(network, env, packet, link)
    return false
  }
  if (link.dropped > 0 && endsDropPeriod(link, env.now)) endDropPeriod(network, env, link)
  env.recordPacket(packet, 'delivered')
  if (isAcknowledged) {
    if (packet.attempt > 0) flushSendBuffer(network, env, packet)
  } else if (isDataPacket(packet.kind)) retransmitUnacknowledged(network, env, packet, link)
  return true
}

/** Returns when the client's kernel gives up a packet that has not been acknowledged. */
const findUserDeadline = (connection: Connection, packet: Packet): SimTime =>
  packet.towards === 'server' && isDataPacket(packet.kind)
    ? packet.sentAt + connection.userTimeoutUs
    : NEVER

/**
 * Returns true if a retransmission comes too late to be sent, and then aborts the connection unless
 * another copy of the packet has been acknowledged.
 *
 * Source: Linux, net/ipv4/tcp_timer.c, tcp_write_timeout and tcp_clamp_rto_to_user_timeout.
 */
function enforceUserTimeout(network: Network, env: NetworkEnv, packet: Packet): boolean {
  const connection = network.connections.get(packet.connection)
  if (connection === undefined || env.now < findUserDeadline(connection, packet)) return false
  const isUnacknowledged =
    packet.order >= connection.expectedByServer ||
    connection.unsentToServer.some(({ order }) => order === packet.order)
  if (isUnacknowledged && connection.clientOpen) abortAfterRetries(network, env, connection, packet)
  return true
}

/** Returns true for a FIN or reset that follows data which a stalled connection has never sent. */
function isBehindUnsentData({ connections }: Network, packet: Packet): boolean {
  const connection = connections.get(packet.connection)
  if (connection === undefined || !isClosingPacket(packet.kind)) return false
  const { expectedByServer, expectedByClient } = connection
  return packet.order > (packet.towards === 'server' ? expectedByServer : expectedByClient)
}

/**
 * Handles a packet that has arrived, but whose acknowledgement is lost. The sender goes on writing
 * until the first retransmission is due, and then stalls as if the packet had been dropped.
 *
 * Source: measured on Linux. Writes got through for 200 ms after the first one that was not acknowledged.
 */
function retransmitUnacknowledged(
  network: Network,
  env: NetworkEnv,
  packet: Packet,
  link: Link,
): void {
  const connection = network.connections.get(packet.connection)
  if (connection === undefined) return
  if (packet.attempt > 0) retransmit(network, env, packet, link)
  else transmit(link, env, toRetransmission(packet, connection, link), env.now + MIN_RTO_US)
}

/** Returns true if the sender has been off at any time since it first sent the packet. */
function hasSenderLostPower({ hosts }: Network, { from, sentAt }: Packet): boolean {
  const host = hosts[from]
  return host?.powered !== true || host.poweredAt > sentAt
}

/** Records that a packet was dropped, and schedules its retransmission. */
export function dropPacket(
  network: Network,
  env: NetworkEnv,
  packet: Packet,
  reason: DropReason,
): void {
  const link = getOrCreateLink(network, env.prng, packet.from, packet.to)
  env.recordPacket(packet, reason)
  if (recordDrop(link, reason, env.now)) {
    const from = network.hosts[link.from]?.name ?? ''
    const to = network.hosts[link.to]?.name ?? ''
    env.emit(null, { kind: 'link.dropping', from, to, reason })
  }
  retransmit(network, env, packet, link)
}

const isForgotten = ({ forgotten }: Network, id: number): boolean =>
  forgotten.some(({ connection }) => connection === id)

function endDropPeriod(network: Network, env: NetworkEnv, link: Link): void {
  const from = network.hosts[link.from]?.name ?? ''
  const to = network.hosts[link.to]?.name ?? ''
  env.emit(null, { kind: 'link.delivering', from, to, dropped: link.dropped })
  link.dropped = 0
  link.dropReasons = 0
}

function checkDrop(
  network: Network,
  env: NetworkEnv,
  packet: Packet,
  link: Link,
): DropReason | undefined {
  const target = network.hosts[packet.to]
  if (target === undefined || !target.powered) return 'host-down'
  if (packet.from === packet.to) return undefined
  if (dropsAllPackets(target.mode) || dropsAllPackets(network.hosts[packet.from]?.mode))
    return 'partition'
  if (packet.kind === 'syn') {
    const connection = network.connections.get(packet.connection)
    if (firewallActionFor(network, connection) === 'drop') return 'blocked'
  }
  return checkLinkDrop(link, env.prng)
}

function dropsAllPackets(mode: HostMode | undefined): boolean {
  return mode === 'silent' || mode === 'absent'
}

/** Evaluates the firewall rules for a connection's SYN. */
export function firewallActionFor(
  network: Network,
  connection: Connection | undefined,
): FirewallAction {
  if (connection === undefined || network.firewall.length === 0) return 'accept'
  const { clientHost, serverHost, port } = connection
  const from = network.hosts[clientHost]?.name ?? ''
  const to = network.hosts[serverHost]?.name ?? ''
  return evaluateFirewall(network.firewall, { from, to, port })
}

/**
 * Schedules the retransmission of a dropped packet, unless the sender is down or has closed the
 * connection.
 */
function retransmit(network: Network, env: NetworkEnv, packet: Packet, link: Link): void {
  const connection = network.connections.get(packet.connection)
  if (connection === undefined) return
  if (hasSenderLostPower(network, packet)) {
    removeIfOrphaned(network, connection)
    return
  }
  const isOpen = packet.towards === 'server' ? connection.clientOpen : connection.serverOpen
  if (!isOpen && !isClosingPacket(packet.kind)) return
  if (isDataPacket(packet.kind) && isConnectionSevered(network, connection)) {
    addToSendBuffer(connection, packet)
    // Only the oldest buffered packet is retransmitted; the rest follow when it arrives.
    if (getSendBuffer(connection, packet.towards)[0]?.order !== packet.order) return
  }
  const after = retransmitDelay(
    isHandshake(packet.kind),
    packet.attempt,
    network.ranges.linearSynRetries,
  )
  if (after === undefined) {
    abortAfterRetries(network, env, connection, packet)
    return
  }
  const sendAt = Math.max(env.now, packet.sentAt + after)
  const deadline = Math.max(env.now, findUserDeadline(connection, packet))
  const at = Math.min(sendAt + drawTransitTime(link, env.prng), deadline)
  if (packet.towards === 'server')
    connection.minArrivalAtServer = Math.max(connection.minArrivalAtServer, at)
  else connection.minArrivalAtClient = Math.max(connection.minArrivalAtClient, at)
  env.schedulePacket(at, link.rank, nextSerial(link), toRetransmission(packet, connection, link))
}

/** Returns true for packets that are retransmitted even after the sender has closed its end. */
const isClosingPacket = (kind: PacketKind): boolean =>
  kind === 'fin' || kind === 'reset' || kind === 'refuse'

/** Aborts the connection on the sender's side after the last retransmission. */
function abortAfterRetries(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  packet: Packet,
): void {
  if (packet.towards === 'server' && connection.clientOpen) {
    // Fire the client's timeout now, so that the exchange fails even if it has no timeout
    // configured.
    const exchange = network.exchanges.get(connection.exchange)
    if (exchange !== undefined) exchange.armedTimeout = 'phase'
    env.armTimeout(connection.client, connection.id, env.now)
    return
  }
  if (packet.towards === 'server') {
    removeIfOrphaned(network, connection)
    return
  }
  const { serving } = connection
  connection.serverOpen = false
  connection.serving = 0
  if (!connection.clientOpen) removeConnection(network, connection)
  if (serving !== 0) env.deliver(connection.server, { kind: 'aborted', exchange: serving })
}

/**
 * Removes a connection whose client is gone and cannot notify the server. If the server is still
 * responding, the connection is kept, and the server finds out on its next write.
 */
function removeIfOrphaned(network: Network, connection: Connection): void {
  if (!connection.clientOpen && connection.serving === 0) removeConnection(network, connection)
}
