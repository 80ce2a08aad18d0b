import { assertDefined } from '../../base/assert.ts'
import type { Endpoint, GrpcBody, Headers } from '../../sim/network/http.ts'
import type { RpcStatus } from '../api/errors.ts'
import { compactMessage, completeMessage } from '../api/message-forms.ts'
import { METHODS, type MethodName, type RequestOf, type ResponseOf } from '../api/methods.ts'
import type { Message, MessageInit } from '../api/schema.ts'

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
  const body = toRequestBody(method, messages)
  const headers: Headers = [GRPC_MARKER_HEADER, ...metadata]
  const request = { method: 'POST', path: `/${method}`, headers, body } as const
  return { kind: 'raw-request', id, from, to, ...request, ...(isOpen ? { isOpen } : {}) } as const
}

/** Encodes request messages as the body of a gRPC call, or as one chunk of a stream. */
export function toRequestBody<M extends MethodName>(
  method: M,
  messages: readonly MessageInit<RequestOf<M>>[],
): GrpcBody {
  const [name] = METHODS[method]
  return { kind: 'grpc', messages: messages.map((message) => compactMessage(name, message)) }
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
    body: message === undefined ? null : toRequestBody(method, [message]),
  } as const
}

/** The response messages of a call received so far. */
export interface V3Response<M extends MethodName> {
  readonly messages: readonly Message<ResponseOf<M>>[]
  /** The gRPC error, if the call has failed. */
  readonly failure: RpcStatus | undefined
}

/**
 * Reads a response or a part of one.
 * @param body The `grpc` field of a `client.chunk` event.
 */
export function parseV3Response<M extends MethodName>(
  method: M,
  body: GrpcBody | undefined,
): V3Response<M> {
  const name: ResponseOf<M> = METHODS[method][1]
  const messages = (body?.messages ?? []).map((message) =>
    assertDefined(completeMessage(name, message), 'a member sends well-typed messages'),
  )
  return { messages, failure: body?.error }
}
