/**
 * Raw bytes, one character per byte (0..255): immutable, shared by reference, never copied.
 * Text goes in as UTF-8: see `bytesFromText`.
 */
export type Bytes = string

/** The bytes of a text in UTF-8. Half a surrogate pair becomes the replacement character. */
export function bytesFromText(text: string): Bytes {
  if (!/[\x80-\uffff]/.test(text)) return text
  let bytes = ''
  for (const byte of new TextEncoder().encode(text)) bytes += String.fromCharCode(byte)
  return bytes
}

/** The text that bytes hold in UTF-8. What is no UTF-8 becomes the replacement character. */
export function textFromBytes(bytes: Bytes): string {
  if (!/[\x80-\uffff]/.test(bytes)) return bytes
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  return decoder.decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)))
}

/** A Raft message between peers, carried as it is: an opaque immutable value, never serialised. */
export interface PeerCall {
  readonly kind: 'peer-call'
  readonly message: object
}

/** What a request or an answer carries. */
export type Body = Bytes | PeerCall

/** Header names in their usual spelling ("Content-Type"), in sending order. */
export type Headers = readonly (readonly [name: string, value: string])[]

export const NO_HEADERS: Headers = []

/** An HTTP method, also one that nobody has standardized. */
export type Method =
  | ('GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE' | 'OPTIONS' | 'PATCH' | 'TRACE')
  | OtherMethod

declare const OTHER_METHOD: unique symbol

/** A method that HTTP allows and nobody here knows; see `methodOf`. */
export type OtherMethod = string & { readonly [OTHER_METHOD]: true }

/** Any word is a method; undefined for what is none, such as a text with blanks. Capitals count. */
export function methodOf(text: string): Method | undefined {
  return /^[!#$%&'*+\-.^_`|~0-9A-Za-z]+$/.test(text) ? (text as OtherMethod) : undefined
}

/** One request as it stands on the wire. `path` includes the query: `/v2/keys/a?wait=true`. */
export interface HttpRequest {
  readonly method: Method
  readonly path: string
  readonly headers: Headers
  readonly body: Body
  /** More of its body will follow. */
  readonly isOpen?: boolean
}

/** Status and headers of an answer; its body follows as chunks. */
export interface Head {
  readonly status: number
  readonly headers: Headers
}

/** Where a connection goes: a name or an IPv4 address in dotted form, and a port. */
export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** Limits of one exchange; `NEVER` for none. */
export interface Timeouts {
  /** Until the connection stands; a kept-alive connection needs none. */
  readonly dial: number
  /** From the request on the wire to the head of the answer. */
  readonly header: number
  /** From the call of `request` to the end of the answer. */
  readonly total: number
  /** Which of the process's clients asks: each keeps idle connections of its own. 0 if not given. */
  readonly client?: 0 | 1
}

/** Number of an exchange, unique within a run. Counted from 1. */
export type ExchangeId = number

/**
 * Why an exchange failed, as the client's operating system or HTTP library sees it.
 *
 * - `refused`: the host is up, the port is closed (definite: the request was not executed).
 * - `dial-timeout`: nobody answered the dial in time (definite).
 * - `no-route`: no host has the address, as a router or the own system found out (definite).
 * - `unknown-host`: the name does not resolve (definite).
 * - `header-timeout`, `total-timeout`: no answer in time (indefinite: it may have been executed).
 * - `reset`: the server's process or host died, or closed without an answer (indefinite).
 */
export type ConnectionFailure =
  | 'refused'
  | 'dial-timeout'
  | 'no-route'
  | 'unknown-host'
  | 'header-timeout'
  | 'total-timeout'
  | 'reset'

/** First value of a header, compared without regard to case; undefined when absent. */
export function headerOf(headers: Headers, name: string): string | undefined {
  const wanted = name.toLowerCase()
  for (const [key, value] of headers) {
    // Names are ASCII: most are told apart by their length, which is no work.
    if (key.length === wanted.length && key.toLowerCase() === wanted) return value
  }
  return undefined
}

/**
 * Whether a request says `Connection: close`: it dials for itself, and nothing follows it on its
 * connection.
 */
export function isAlone(request: HttpRequest): boolean {
  const { headers } = request
  return headers.length > 0 && headerOf(headers, 'Connection') === 'close'
}
