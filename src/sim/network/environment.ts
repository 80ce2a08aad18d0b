import type { SimTime } from '../../base/time.ts'
import type { Prng } from '../kernel/prng.ts'
import type { NetworkEvent } from './event.ts'
import type { Body, ConnectionFailure, ExchangeId, Head, HttpRequest } from './http.ts'
import type { DropReason, Packet } from './packet.ts'

/** What the network tells a process. Exactly one of `ended`, `answered` and `failed` ends an own request. */
export type NetworkInput =
  | {
      readonly kind: 'request'
      readonly exchange: ExchangeId
      readonly request: HttpRequest
      readonly port: number
      /** Address of who asks, as the server's operating system sees it. */
      readonly client: string
    }
  /** More of the body of a request that was open; then the client's half of the connection is closed. */
  | { readonly kind: 'further'; readonly exchange: ExchangeId; readonly body: Body }
  | { readonly kind: 'half-closed'; readonly exchange: ExchangeId }
  /** The client of an exchange that this process serves went away; by a reset, writes fail at once. */
  | { readonly kind: 'aborted'; readonly exchange: ExchangeId; readonly isReset?: boolean }
  | { readonly kind: 'head'; readonly exchange: ExchangeId; readonly head: Head }
  | { readonly kind: 'chunk'; readonly exchange: ExchangeId; readonly body: Body }
  | { readonly kind: 'ended'; readonly exchange: ExchangeId }
  /** A whole answer in one packet to a call between peers; for such calls it takes the place of the three above. */
  | {
      readonly kind: 'answered'
      readonly exchange: ExchangeId
      readonly status: number
      readonly body: Body
    }
  | { readonly kind: 'failed'; readonly exchange: ExchangeId; readonly failure: ConnectionFailure }

/** What the network needs of the world around it. */
export interface NetworkPort {
  readonly now: SimTime
  readonly chance: Prng
  /** Queues the arrival of a packet; `rank` is its link's, `serial` its number there. */
  launch(at: SimTime, rank: number, serial: number, packet: Packet): void
  /** Hands an input to a process; nothing happens when it has ended. */
  deliver(process: number, input: NetworkInput): void
  /** Process that listens on a port of one of a host's addresses; 0 for none. */
  listener(host: number, port: number, address: string): number
  /** Arms or overwrites the one limit of a connection's client. */
  armLimit(process: number, connection: number, at: SimTime): void
  disarmLimit(process: number, connection: number): void
  /** Disarms a limit that the next request will arm again. */
  restLimit(process: number, connection: number): void
  /** Tells the trace; `host` is whose view it is, null for the network as a whole. */
  emit(host: number | null, event: NetworkEvent): void
  emitTransient(host: number, event: NetworkEvent): void
  recordPacket(packet: Packet, fate: 'delivered' | DropReason): void
}
