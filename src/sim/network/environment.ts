import type { SimTime } from '../../base/time.ts'
import type { Prng } from '../kernel/prng.ts'
import type { NetworkEvent } from './event.ts'
import type { Body, ConnectionFailure, ExchangeId, HttpRequest, ResponseHead } from './http.ts'
import type { DropReason, Packet } from './packet.ts'
import type { HandshakeFailure, ListenerTls } from './tls.ts'

/**
 * An input from the network to a process. Each outgoing request ends with exactly one of `ended`,
 * `response` and `failed`.
 */
export type NetworkInput =
  | {
      readonly kind: 'request'
      readonly exchange: ExchangeId
      readonly request: HttpRequest
      readonly port: number
      /** The client's IP address as seen by the server. */
      readonly client: string
    }
  /** A body chunk of a streaming request. `half-closed` follows the last chunk. */
  | { readonly kind: 'request-chunk'; readonly exchange: ExchangeId; readonly body: Body }
  | { readonly kind: 'half-closed'; readonly exchange: ExchangeId }
  /**
   * The client of a request being served has disconnected. After a reset, writes fail immediately.
   */
  | { readonly kind: 'aborted'; readonly exchange: ExchangeId; readonly isReset?: boolean }
  | { readonly kind: 'head'; readonly exchange: ExchangeId; readonly head: ResponseHead }
  | { readonly kind: 'chunk'; readonly exchange: ExchangeId; readonly body: Body }
  | { readonly kind: 'ended'; readonly exchange: ExchangeId }
  /** A complete single-packet response to a Raft message. Replaces `head`, `chunk` and `ended`. */
  | {
      readonly kind: 'response'
      readonly exchange: ExchangeId
      readonly status: number
      readonly body: Body
    }
  | { readonly kind: 'failed'; readonly exchange: ExchangeId; readonly failure: ConnectionFailure }

/** An input that notifies a TLS listener of a failed handshake with the IP address `client`. */
export interface RejectedHandshake {
  readonly kind: 'handshake-rejected'
  /** The ID of the connection. */
  readonly connection: number
  /** The listener's port. */
  readonly port: number
  /** The client's IP address. */
  readonly client: string
  /** Why the handshake failed. */
  readonly failure: HandshakeFailure
}

/**
 * The process that owns a listening socket, and the socket's TLS mode. If `tls` is undefined,
 * clients with and without TLS are accepted.
 */
export interface SocketOwner {
  readonly process: number
  readonly tls: ListenerTls | undefined
}

/** The services that the network needs from the world: time, randomness, scheduling and tracing. */
export interface NetworkEnv {
  readonly now: SimTime
  readonly prng: Prng
  /**
   * Schedules the arrival of a packet. `rank` identifies its link and `serial` is its sequence
   * number on that link.
   */
  schedulePacket(at: SimTime, rank: number, serial: number, packet: Packet): void
  /** Delivers an input to a process, unless the process has exited. */
  deliver(process: number, input: NetworkInput | RejectedHandshake): void
  /** Returns the listener on the given address and port, if there is one. */
  listener(host: number, port: number, address: string): SocketOwner | undefined
  /** Returns true once a process serves its clients. */
  isReady(process: number): boolean
  /** Sets the client-side timeout of a connection, replacing any previous one. */
  armTimeout(process: number, connection: number, at: SimTime): void
  disarmTimeout(process: number, connection: number): void
  /** Disarms a timeout that the next request will arm again; see `Deadlines.suspend`. */
  suspendTimeout(process: number, connection: number): void
  /** Records a trace event. `host` is null for an event that belongs to no single host. */
  emit(host: number | null, event: NetworkEvent): void
  emitTransient(host: number, event: NetworkEvent): void
  /** Reports that a request or lookup has matched the fault with this ID. */
  countMatch(fault: number): void
  recordPacket(packet: Packet, fate: 'delivered' | DropReason): void
}
