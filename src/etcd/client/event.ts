import type { GrpcPreview } from '../../sim/network/grpc-preview.ts'
import type { ConnectionFailure, GrpcBody, Headers } from '../../sim/network/http.ts'

/** Trace events of a client request made by a scenario step, a test or `serve`. */
export type ClientEvent =
  | ({
      readonly kind: 'client.requested'
      readonly id: string
      readonly method: string
      readonly url: string
      readonly body: string
    } & GrpcPreview)
  /** The status and headers of a streamed response. */
  | {
      readonly kind: 'client.head'
      readonly id: string
      readonly status: number
      readonly headers: Headers
    }
  /**
   * A chunk of a response: a byte string in `body`, or gRPC messages in `grpc`. The
   * `client.responded` event repeats the bytes, but not the gRPC messages.
   */
  | {
      readonly kind: 'client.chunk'
      readonly id: string
      readonly body: string
      readonly grpc?: GrpcBody
    }
  | ClientResponded
  | { readonly kind: 'client.failed'; readonly id: string; readonly failure: ConnectionFailure }

/** A client received the complete response to its request. */
export interface ClientResponded extends GrpcPreview {
  readonly kind: 'client.responded'
  readonly id: string
  readonly status: number
  readonly headers: Headers
  readonly body: string
}
