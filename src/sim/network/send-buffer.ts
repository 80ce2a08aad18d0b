import type { ExchangeId } from './http.ts'
import type { Packet, PacketKind } from './packet.ts'
import { type Connection, type Network, NO_PACKETS } from './state.ts'

/**
 * Returns the packets that a stalled connection is holding in the sender's buffer.
 *
 * A connection stalls when a packet or its acknowledgement is lost and no round trip is possible. The
 * kernel then retransmits only the oldest packet, with exponential backoff, and sends the others once
 * that one is acknowledged. A write does not end the stall.
 *
 * Source: Linux, net/ipv4/tcp_timer.c, tcp_retransmit_timer; measured with a filter between the hosts.
 */
export function getSendBuffer(
  connection: Connection,
  towards: Packet['towards'],
): readonly Packet[] {
  return towards === 'server' ? connection.unsentToServer : connection.unsentToClient
}

/** Returns true if what a process has sent on an exchange waits for a retransmission to get through. */
export function isStalled(network: Network, id: ExchangeId, process: number): boolean {
  const connection = network.exchanges.get(id)?.connection
  if (connection === undefined) return false
  return getSendBuffer(connection, connection.client === process ? 'server' : 'client').length > 0
}

/** Appends a packet to the send buffer, unless it is already there. */
export function addToSendBuffer(connection: Connection, packet: Packet): void {
  const unsent = getSendBuffer(connection, packet.towards)
  if (unsent.some(({ order }) => order === packet.order)) return
  setSendBuffer(connection, packet.towards, [...unsent, packet])
}

/** Empties the send buffer of one direction and returns its packets. */
export function drainSendBuffer(
  connection: Connection,
  towards: Packet['towards'],
): readonly Packet[] {
  const unsent = getSendBuffer(connection, towards)
  if (unsent.length > 0) setSendBuffer(connection, towards, NO_PACKETS)
  return unsent
}

/**
 * Returns true for packets that carry application data, as opposed to opening or closing a
 * connection.
 */
export function isDataPacket(kind: PacketKind): boolean {
  switch (kind) {
    case 'request':
    case 'head':
    case 'chunk':
    case 'end':
    case 'response':
      return true
    default:
      return false
  }
}

function setSendBuffer(
  connection: Connection,
  towards: Packet['towards'],
  unsent: readonly Packet[],
): void {
  if (towards === 'server') connection.unsentToServer = unsent
  else connection.unsentToClient = unsent
}
