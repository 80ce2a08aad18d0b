import type { Packet, PacketKind } from './packet.ts'
import { type Connection, NO_PACKETS } from './state.ts'

/**
 * Returns the packets that a partition is holding in the sender's buffer.
 *
 * A partition is modelled as a packet filter on the sending machine, so its kernel does not count
 * these packets as sent. It retries with exponential backoff, and immediately when the program
 * writes again. The whole buffer is then sent at once.
 *
 * A connection with `Timeouts.hasKeepAlive` outlives long outages, so its packets are instead
 * modelled as lost in transit, also when the receiver is powered off. Only the next retransmission
 * ends such a stall, and a write does not.
 *
 * Source: Linux, net/ipv4/tcp_output.c, tcp_write_xmit; measured with a filter on both machines: a
 * 7.35 s stall ended with the next write, not with the next retry.
 */
export function getSendBuffer(
  connection: Connection,
  towards: Packet['towards'],
): readonly Packet[] {
  return towards === 'server' ? connection.unsentToServer : connection.unsentToClient
}

/** Appends a packet to the send buffer. Returns false if it is already there. */
export function addToSendBuffer(connection: Connection, packet: Packet): boolean {
  const unsent = getSendBuffer(connection, packet.towards)
  if (unsent.some(({ order }) => order === packet.order)) return false
  setSendBuffer(connection, packet.towards, [...unsent, packet])
  return true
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
