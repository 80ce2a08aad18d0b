import { nameEnums } from '../../../etcd/api/message-forms.ts'
import { METHODS } from '../../../etcd/api/methods.ts'
import { grpcMethodOf } from '../../../etcd/api/route.ts'
import { parseV3Response } from '../../../etcd/client/v3-call.ts'
import type { GrpcBody } from '../../../sim/network/http.ts'
import type { Call } from './calls.ts'
import type { AnswerKind } from './contacts.ts'

const MAX_BODY_LENGTH = 200
const MAX_REQUEST_LENGTH = 60
const OMITTED_FIELDS: ReadonlySet<string> = new Set(['header', 'password', 'token'])
/** Matches the `header` field of a JSON gateway response, which would fill a whole timeline row. */
const JSON_HEADER = /"header":\s*\{[^{}]*\},?/g

/** Returns true for the path of a v3 method whose response is a stream. */
export function isStreamingRpc(path: string): boolean {
  const rpc = grpcMethodOf({ path })
  return rpc !== undefined && METHODS[rpc][2] === 'stream'
}

/** Shortens the path of a gRPC method: `KV/Put`. Any other path is unchanged. */
export const describePath = (path: string): string =>
  grpcMethodOf({ path })?.replace(/^\w+\./, '') ?? path

/** Describes a request for the timeline: `m1 KV/Put {key: "a", value: "1"}`. */
export function describeCall(call: Call, body: string | GrpcBody): string {
  const rpc = grpcMethodOf(call)
  if (rpc === undefined || typeof body === 'string')
    return `${call.callee} ${call.method} ${call.path} ${clip(shorten(body), MAX_REQUEST_LENGTH)}`.trimEnd()
  const messages = body.messages.map((message) =>
    clip(formatFields(nameEnums(METHODS[rpc][0], message)), MAX_REQUEST_LENGTH),
  )
  return [call.callee, describePath(call.path), ...messages].join(' ')
}

/** Describes the messages that a client sends on a watch stream, which give its keys and revision. */
export function describeWatchRequests(call: Call, { messages }: GrpcBody): readonly string[] {
  if (grpcMethodOf(call) !== 'etcdserverpb.Watch/Watch') return []
  return messages.map(
    (message) => `${call.callee} ${describePath(call.path)} ${formatFields(message)}`,
  )
}

/** Describes a response or one chunk of it, and reports whether the call failed. */
export function describeResponse(
  call: Call,
  status: number,
  { body, grpc }: { readonly body: string; readonly grpc?: GrpcBody },
) {
  const rpc = grpcMethodOf(call)
  if (rpc === undefined || status >= 400)
    return { text: `${status} ${shorten(body.replace(JSON_HEADER, ''))}`, isFailure: status >= 400 }
  const { messages, failure } = parseV3Response(rpc, grpc)
  if (failure !== undefined)
    return { text: `${failure.text} (code ${failure.code})`, isFailure: true }
  const isRenewal = rpc === 'etcdserverpb.Lease/LeaseKeepAlive'
  const expired = messages.find((message) => isRenewal && 'ttl' in message && message.ttl === 0)
  if (expired !== undefined && 'id' in expired) {
    return { text: `lease ${expired.id} has expired`, isFailure: true }
  }
  const isFailure = messages.some(
    (message) => 'compactRevision' in message && message.compactRevision !== 0,
  )
  return {
    text: messages.map((message) => formatFields(nameEnums(METHODS[rpc][1], message))).join(' '),
    isFailure,
  }
}

/** The body of a v2 response that is a result, not a failure: no such key, or a failed comparison. */
const V2_RESULT = /"errorCode":(100|101|105)\b/
const GRPC_UNIMPLEMENTED = 12

/** Classifies a response, or one chunk of it. */
export function classifyAnswer(
  call: Call,
  status: number,
  { body, grpc }: { readonly body: string; readonly grpc?: GrpcBody },
): AnswerKind {
  const rpc = grpcMethodOf(call)
  if (rpc === undefined) {
    if (status < 400 || V2_RESULT.test(body)) return 'success'
    return status === 404 || status === 405 ? 'misdirected' : 'error'
  }
  const { failure } = parseV3Response(rpc, grpc)
  if (grpc === undefined || failure?.code === GRPC_UNIMPLEMENTED) return 'misdirected'
  return failure === undefined ? 'success' : 'error'
}

const clip = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length)}…` : text

const shorten = (body: string | GrpcBody): string =>
  (typeof body === 'string' ? body : '').slice(0, MAX_BODY_LENGTH).trim().replace(/\s+/g, ' ')

/** In any other field, "0" is a 64-bit zero. */
const BYTES_FIELDS = /^(key|value|rangeEnd|name)$/

/** Formats a message without the fields that have their default value, except for a Txn's result. */
function formatFields(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, MAX_BODY_LENGTH))
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return `[${value.slice(0, 5).map(formatFields).join(', ')}]`
  const fields = Object.entries(value).filter(
    ([name, field]) =>
      name === 'succeeded' ||
      (field &&
        (field !== '0' || BYTES_FIELDS.test(name)) &&
        field.length !== 0 &&
        !OMITTED_FIELDS.has(name)),
  )
  return `{${fields.map(([name, field]) => `${name}: ${formatFields(field)}`).join(', ')}}`
}
