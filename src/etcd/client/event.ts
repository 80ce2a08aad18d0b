import type { ConnectionFailure, Headers } from '../../sim/network/http.ts'

/** What one client call of the outside (a scenario step, a test, the gateway) came to. */
export type ClientEvent =
  | {
      readonly kind: 'client.requested'
      readonly id: string
      readonly method: string
      readonly url: string
      readonly body: string
    }
  /** Status and headers of an answer that is told as it comes. */
  | {
      readonly kind: 'client.head'
      readonly id: string
      readonly status: number
      readonly headers: Headers
    }
  /** A piece of its body, as bytes. */
  | { readonly kind: 'client.chunk'; readonly id: string; readonly body: string }
  | ClientAnswered
  | { readonly kind: 'client.failed'; readonly id: string; readonly failure: ConnectionFailure }

/** A client's request has its whole answer. */
export interface ClientAnswered {
  readonly kind: 'client.responded'
  readonly id: string
  readonly status: number
  readonly headers: Headers
  readonly body: string
}
