import type { SimTime } from '../../base/time.ts'
import type { Body, ExchangeId, HttpRequest, ResponseHead } from './http.ts'

export type PacketKind =
  | 'syn'
  | 'accept'
  | 'refuse'
  | 'request'
  | 'response'
  | 'head'
  | 'chunk'
  | 'end'
  | 'fin'
  | 'reset'

/** One TCP segment. Immutable; a retransmission is a copy with `attempt` incremented. */
export interface Packet {
  readonly kind: PacketKind
  readonly towards: 'server' | 'client'
  readonly connection: number
  readonly exchange: ExchangeId
  /** Host indexes. */
  readonly from: number
  readonly to: number
  /**
   * Sequence number within this direction of the connection, from 0; -1 for an unordered packet.
   */
  readonly order: number
  /** Time of the first transmission. */
  readonly sentAt: SimTime
  /** 0 for the first transmission. */
  readonly attempt: number
  readonly request: HttpRequest | null
  readonly head: ResponseHead | null
  readonly body: Body | null
  /** Set on the copy in a paused host's receive buffer, which faults of the link no longer affect. */
  readonly isReceived?: true
}

/** Whether a packet was delivered, or why it was dropped. */
export type PacketFate = 'delivered' | DropReason

export type DropReason = 'partition' | 'blocked' | 'host-down' | 'lost' | 'buffer-full'

/** Returns the numeric code under which `world/trace/packets.ts` stores a packet kind. */
export function packetKindCode(kind: PacketKind): number {
  switch (kind) {
    case 'syn':
      return 0
    case 'accept':
      return 1
    case 'refuse':
      return 2
    case 'request':
      return 3
    case 'response':
      return 4
    case 'head':
      return 5
    case 'chunk':
      return 6
    case 'end':
      return 7
    case 'fin':
      return 8
    case 'reset':
      return 9
  }
}

/** Returns the numeric code under which `world/trace/packets.ts` stores a packet's fate. */
export function packetFateCode(fate: PacketFate): number {
  switch (fate) {
    case 'delivered':
      return 0
    case 'partition':
      return 1
    case 'blocked':
      return 2
    case 'host-down':
      return 3
    case 'lost':
      return 4
    case 'buffer-full':
      return 5
  }
}

/** Returns the length of a packet's body in bytes; 0 if it has none or is passed by reference. */
export function packetBodySize(packet: Packet): number {
  const body = packet.request === null ? packet.body : packet.request.body
  return typeof body === 'string' ? body.length : 0
}

/** Returns true for a SYN or the reply to one. */
export const isHandshake = (kind: PacketKind): boolean =>
  kind === 'syn' || kind === 'accept' || kind === 'refuse'
