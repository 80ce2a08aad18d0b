import type { Endpoint, Headers } from '../../sim/network/http.ts'
import type { RpcStatus } from '../api/errors.ts'
import { METHODS, type MethodName, type RequestOf, type ResponseOf } from '../api/methods.ts'
import { parseJsonMessage, parseJsonMessages } from '../api/read-json.ts'
import type { Message, MessageInit } from '../api/schema.ts'
import { encodeTypedMessage, typedMessage } from '../api/typed-message.ts'

/** A gRPC call to the v3 API. */
export interface V3Call<M extends MethodName> {
  /** Identifies the call in trace events and in later `send` or `disconnect` actions. */
  readonly id: string
  /** The host that makes the call. */
  readonly from: string
  /** Client address of the member to call. */
  readonly to: Endpoint
  readonly method: M
  /** The initial request messages; may be empty for a stream. */
  readonly messages: readonly MessageInit<RequestOf<M>>[]
  /** gRPC metadata, such as `token` or `hasleader`. */
  readonly metadata?: Headers
  /** Keep the request stream open for `v3Send`. Default: false. */
  readonly isOpen?: boolean
}

/**
 * The gRPC metadata keys that members read: credentials, the require-leader flag and the deadline.
 */
export const GRPC_METADATA_KEYS = ['token', 'authorization', 'hasleader', 'grpc-timeout'] as const

/** Marks a request as gRPC. Must be its first header. */
export const GRPC_MARKER_HEADER = [':scheme', 'http'] as const

/**
 * Builds the action for a call: `run.apply(v3Call({...}))`. The response arrives as `client.*`
 * events.
 */
export function v3Call<M extends MethodName>(call: V3Call<M>) {
  const { id, from, to, method, messages, metadata = [], isOpen = false } = call
  const body = messages.map((message) => encodeV3Request(method, message)).join('')
  const headers: Headers = [GRPC_MARKER_HEADER, ...metadata]
  const request = { method: 'POST', path: `/${method}`, headers, body } as const
  return { kind: 'raw-request', id, from, to, ...request, ...(isOpen ? { isOpen } : {}) } as const
}

/** Encodes a request message as one line of the request body. */
export function encodeV3Request<M extends MethodName>(
  method: M,
  message: MessageInit<RequestOf<M>>,
): string {
  const name: RequestOf<M> = METHODS[method][0]
  return `${encodeTypedMessage(typedMessage(name, message))}\n`
}

/**
 * Builds the action that sends another message on an open call. Without a message, it closes the
 * request stream.
 */
export function v3Send<M extends MethodName>(
  { id, method }: Pick<V3Call<M>, 'id' | 'method'>,
  message?: MessageInit<RequestOf<M>>,
) {
  return {
    kind: 'send',
    id,
    body: message === undefined ? null : encodeV3Request(method, message),
  } as const
}

/** Splits a streamed response body into lines. */
export class LineSplitter {
  private rest = ''

  /** Returns the lines that this chunk completes. */
  take(chunk: string): readonly string[] {
    const lines = `${this.rest}${chunk}`.split('\n')
    this.rest = lines.pop() ?? ''
    return lines
  }

  /** Returns the last line if it has no trailing newline. */
  end(): readonly string[] {
    return this.rest === '' ? [] : [this.rest]
  }
}

/** The response messages of a call received so far. */
export interface V3Response<M extends MethodName> {
  readonly messages: readonly Message<ResponseOf<M>>[]
  /** The gRPC error, if the call has failed. */
  readonly failure: RpcStatus | undefined
}

const RESULT_PREFIX = '{"result":'

/** Parses the messages of a request body. */
export function parseV3Request<M extends MethodName>(
  method: M,
  body: string,
): readonly Message<RequestOf<M>>[] {
  const name: RequestOf<M> = METHODS[method][0]
  return parseJsonMessages(name, body).messages
}

/** Parses a complete or partial response body. */
export function parseV3Response<M extends MethodName>(method: M, body: string): V3Response<M> {
  const name: ResponseOf<M> = METHODS[method][1]
  const messages: Message<ResponseOf<M>>[] = []
  for (const line of body.split('\n')) {
    if (line.startsWith(RESULT_PREFIX)) {
      const parsed = parseJsonMessage(name, line.slice(RESULT_PREFIX.length, -1))
      if (parsed.kind === 'message') messages.push(parsed.message)
    } else if (line !== '') {
      const { error } = JSON.parse(line)
      return { messages, failure: { code: error.grpc_code, text: error.message } }
    }
  }
  return { messages, failure: undefined }
}
