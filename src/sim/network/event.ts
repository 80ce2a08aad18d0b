import type { GrpcPreview } from './grpc-preview.ts'
import type { ConnectionFailure, ExchangeId, Headers, Method, RequestLabel } from './http.ts'
import type { DropReason } from './packet.ts'
import type { HandshakeFailure } from './tls.ts'

/** Trace events for HTTP requests and links. */
export type NetworkEvent =
  | HttpRequested
  | HttpResponded
  | HttpFailed
  | LinkDropping
  | LinkDelivering
  | DialBlocked
  /**
   * A host dialled `address` (`ip:port`, on the host `to`) with `scheme`, and the TLS handshake
   * failed. Repetitions of the same failure are not recorded.
   */
  | {
      readonly kind: 'dial.tls-failed'
      readonly to: string
      readonly address: string
      readonly scheme: 'http' | 'https'
      readonly failure: HandshakeFailure
    }

/** A client sent a request. Raft messages between peers are not recorded. */
export interface HttpRequested extends GrpcPreview, RequestLabel {
  readonly kind: 'http.requested'
  readonly exchange: ExchangeId
  /** The server's machine name, or the dialled address if no machine has it. */
  readonly to: string
  readonly port: number
  readonly method: Method
  readonly path: string
  readonly headers: Headers
  /** At most the first 4096 characters. */
  readonly body: string
}

/** A client received a complete response, or the headers and first chunk of a streamed one. */
export interface HttpResponded extends GrpcPreview, RequestLabel {
  readonly kind: 'http.responded'
  readonly exchange: ExchangeId
  readonly from: string
  readonly status: number
  readonly headers: Headers
  /** The complete body or the first chunk, truncated to 65536 characters. */
  readonly body: string
}

/** A request failed at the connection level or timed out. */
export interface HttpFailed extends RequestLabel {
  readonly kind: 'http.failed'
  readonly exchange: ExchangeId
  readonly to: string
  readonly port: number
  readonly failure: ConnectionFailure
}

/**
 * A link started dropping packets, or started dropping them for another reason. The drop period
 * ends with `link.delivering`. Random packet loss counts as one period.
 */
export interface LinkDropping {
  readonly kind: 'link.dropping'
  readonly from: string
  readonly to: string
  readonly reason: DropReason
}

/** A link delivered a packet, ending a drop period. */
export interface LinkDelivering {
  readonly kind: 'link.delivering'
  readonly from: string
  readonly to: string
  readonly dropped: number
}

/**
 * A host dialled an address that is blocked by a firewall or has no route. Emitted for the first
 * such dial, and again after a firewall rule is added. The simulated programs are not told why the
 * dial failed.
 */
export interface DialBlocked {
  readonly kind: 'dial.blocked'
  /** The host that has the address. */
  readonly to: string
  /** The dialled `host:port`. */
  readonly address: string
  readonly reason: BlockReason
}

/**
 * `no-route`: a private address in another region. `firewall`: a firewall rule.
 */
export type BlockReason = 'no-route' | 'firewall'
