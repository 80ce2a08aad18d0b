import type { Packet, PacketKind } from './packet.ts'
import { type Connection, NOTHING_HELD } from './state.ts'

/**
 * What a cut keeps at its sender. A packet filter stands on the sender's own machine, so its
 * operating system counts nothing as sent: it tries again by itself ever more rarely, and at once
 * when the program writes more. Then everything leaves together.
 *
 * Source: Linux, net/ipv4/tcp_output.c, tcp_write_xmit; measured with a filter on both machines:
 * 7.35 s of silence ended with the next write, not with the next try.
 */
export function unsentOf(connection: Connection, towards: Packet['towards']): readonly Packet[] {
  return towards === 'server' ? connection.unsentToServer : connection.unsentToClient
}

/** Remembers a packet that a cut has kept, behind those before it; false when it is known. */
export function keepUnsent(connection: Connection, packet: Packet): boolean {
  const unsent = unsentOf(connection, packet.towards)
  if (unsent.some(({ order }) => order === packet.order)) return false
  set(connection, packet.towards, [...unsent, packet])
  return true
}

/** Takes out everything that waits in one direction. */
export function takeUnsent(connection: Connection, towards: Packet['towards']): readonly Packet[] {
  const unsent = unsentOf(connection, towards)
  if (unsent.length > 0) set(connection, towards, NOTHING_HELD)
  return unsent
}

/** Whether a packet carries what a program wrote: no dial, and no end of a connection. */
export function isWritten(kind: PacketKind): boolean {
  switch (kind) {
    case 'request':
    case 'head':
    case 'chunk':
    case 'end':
    case 'answer':
      return true
    default:
      return false
  }
}

function set(connection: Connection, towards: Packet['towards'], unsent: readonly Packet[]): void {
  if (towards === 'server') connection.unsentToServer = unsent
  else connection.unsentToClient = unsent
}
