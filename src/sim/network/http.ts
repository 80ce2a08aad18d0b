import type { ClientTls, HandshakeFailure } from './tls.ts'

/** A byte string with one character per byte (0 to 255). Use `encodeUtf8` to convert text. */
export type Bytes = string

/** A Raft message between peers. It is immutable and passed by reference, never serialized. */
export interface PeerCall {
  readonly kind: 'peer-call'
  readonly message: object
}

/** A protobuf message as an object. Fields that have their default value may be absent. */
export type GrpcMessage = Readonly<Record<string, unknown>>

/** Messages of a gRPC call. They are immutable and passed by reference, never serialized. */
export interface GrpcBody {
  readonly kind: 'grpc'
  /** The messages in this part of the call, in order. May be empty. */
  readonly messages: readonly GrpcMessage[]
  /** In a response: the status code and message of the error that ends the call. */
  readonly error?: { readonly code: number; readonly text: string }
}

/**
 * Tells a server that the client has stopped reading a streamed response, or reads again. It stands
 * in for the windows of TCP and HTTP/2.
 */
export interface FlowControl {
  readonly kind: 'flow-control'
  /** True if the client has stopped reading, and false if it has resumed. */
  readonly isPaused: boolean
}

/** The body of a request or response, or a chunk of one. */
export type Body = Bytes | PeerCall | GrpcBody | FlowControl

/** Returns the message of a peer call, or undefined for any other body. */
export const peerMessageOf = (body: Body): object | undefined =>
  typeof body !== 'string' && body.kind === 'peer-call' ? body.message : undefined

/** Returns true if a body consists of gRPC messages. */
export const isGrpcBody = (body: Body): body is GrpcBody =>
  typeof body !== 'string' && body.kind === 'grpc'

/** Returns true for a chunk that pauses or resumes a response. */
export const isFlowControl = (body: Body): body is FlowControl =>
  typeof body !== 'string' && body.kind === 'flow-control'

/** Joins two consecutive parts of a gRPC request or response. */
export const joinGrpcBodies = (first: GrpcBody | undefined, second: GrpcBody): GrpcBody =>
  first === undefined ? second : { ...second, messages: [...first.messages, ...second.messages] }

/** HTTP headers in wire order, with names in canonical case ("Content-Type"). */
export type Headers = readonly (readonly [name: string, value: string])[]

export const NO_HEADERS: Headers = []

/** A standard or extension HTTP method. */
export type Method =
  | ('GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE' | 'OPTIONS' | 'PATCH' | 'TRACE')
  | ExtensionMethod

declare const EXTENSION_METHOD: unique symbol

/** A non-standard HTTP method; see `parseHttpMethod`. */
export type ExtensionMethod = string & { readonly [EXTENSION_METHOD]: true }

/** Accepts any HTTP token as a method (case-sensitive). Returns undefined for other strings. */
export function parseHttpMethod(text: string): Method | undefined {
  return /^[!#$%&'*+\-.^_`|~0-9A-Za-z]+$/.test(text) ? (text as ExtensionMethod) : undefined
}

/** The label of a request, which the trace events of its exchange repeat. */
export interface RequestLabel {
  /** The step of its protocol for which a program sends the request. No server reads it. */
  readonly purpose?: string
}

export const labelOf = ({ purpose }: RequestLabel): RequestLabel | undefined =>
  purpose === undefined ? undefined : { purpose }

/** An HTTP request. `path` includes the query: `/v2/keys/a?wait=true`. */
export interface HttpRequest extends RequestLabel {
  /** The request method, such as `GET`. */
  readonly method: Method
  /** The request target as it is sent, with percent escapes and the query. */
  readonly path: string
  /** Name and value pairs, in the order in which they are sent. */
  readonly headers: Headers
  /** The body, or its first chunk if `isOpen` is set. An empty string for none. */
  readonly body: Body
  /** True for a streaming request: more body chunks will follow. */
  readonly isOpen?: boolean
  /**
   * True if the request comes from the application under test, and is relayed from the server's own
   * host. The test library has already applied faults to the application's own connection, so the
   * network must not apply them to the relayed request again.
   */
  readonly isRelayed?: boolean
  /**
   * True for the probe of an outage. It is not recorded, and no `tamper-response` counts it.
   *
   * @internal
   */
  readonly isProbe?: true
}

/** The status and headers of a response. */
export interface ResponseHead {
  /** The HTTP status code. */
  readonly status: number
  /** Name and value pairs, in the order in which they are sent. */
  readonly headers: Headers
}

/** A host name or dotted IPv4 address, and a port. */
export interface Endpoint {
  /** A DNS name or a dotted IPv4 address. */
  readonly host: string
  /** The TCP port. */
  readonly port: number
  /** The client's TLS mode. Default: the mode that the listener requires. */
  readonly tls?: ClientTls
}

/** The timeouts of one request in microseconds; `NEVER` disables one. */
export interface Timeouts {
  /** Time to establish the connection. Does not apply to a reused connection. */
  readonly dial: number
  /** Time from sending the request to receiving the response headers. */
  readonly header: number
  /** Time from the call of `request` to the end of the response. */
  readonly total: number
  /**
   * Selects one of the process's two HTTP clients, which have separate connection pools. Default:
   * 0.
   */
  readonly client?: 0 | 1
  /**
   * Whether TCP keep-alive watches the connection while neither `header` nor `total` limits the
   * wait. The request then fails with `header-timeout` once the server's host has been unreachable
   * for 165 s, and with `reset` if that host no longer knows the connection. Default: false.
   */
  readonly hasKeepAlive?: boolean
  /**
   * Time for which data may stay unacknowledged on a connection that this request dials
   * (`TCP_USER_TIMEOUT`). The kernel then discards the data, and the request fails with
   * `header-timeout`. Default: `NEVER`, so that only the number of retransmissions is limited.
   */
  readonly unacknowledged?: number
}

/**
 * The ID of an exchange (an HTTP request with its response). Starts at 1 and is unique within a
 * run.
 */
export type ExchangeId = number

/**
 * The reason that a request failed, as seen by the client.
 *
 * The request was definitely not executed:
 * - `refused`: the host is up, but the port is closed.
 * - `dial-timeout`: the connection was not established in time.
 * - `no-route`: no host has the address (EHOSTUNREACH).
 * - `unknown-host`: the name does not resolve.
 * - `lookup-timeout`: the name server did not answer.
 * - `scheme-mismatch`, `certificate-required`: the TLS handshake failed.
 *
 * The request may have been executed:
 * - `header-timeout`, `total-timeout`: the response did not arrive in time.
 * - `reset`: the server's process or host died, or it closed the connection without responding.
 */
export type ConnectionFailure =
  | 'refused'
  | 'dial-timeout'
  | 'no-route'
  | LookupFailure
  | HandshakeFailure
  | 'header-timeout'
  | 'total-timeout'
  | 'reset'

const NOT_SENT: ReadonlySet<ConnectionFailure> = new Set([
  'refused',
  'no-route',
  'dial-timeout',
  'unknown-host',
  'lookup-timeout',
  'scheme-mismatch',
  'certificate-required',
])

/** Returns false if the connection failed before the request could reach a server. */
export const wasSent = (failure: ConnectionFailure): boolean => !NOT_SENT.has(failure)

/** Returns true if an HTTP status leaves open whether the request takes effect. */
export const isIndeterminateStatus = (status: number): boolean => status >= 500

/** The reason that a DNS lookup failed. */
export type LookupFailure = 'unknown-host' | 'lookup-timeout'

/** Returns the first value of a header, matching its name case-insensitively. */
export function getHeader(headers: Headers, name: string): string | undefined {
  const lowerName = name.toLowerCase()
  for (const [key, value] of headers) {
    // Comparing lengths first avoids most case conversions; header names are ASCII.
    if (key.length === lowerName.length && key.toLowerCase() === lowerName) return value
  }
  return undefined
}

/**
 * Returns true for `Connection: close`. Such a request gets a new connection, which is not reused.
 */
export function hasConnectionClose(request: HttpRequest): boolean {
  const { headers } = request
  return headers.length > 0 && getHeader(headers, 'Connection') === 'close'
}
