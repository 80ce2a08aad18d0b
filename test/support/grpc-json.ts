// Recordings of real etcd have gRPC messages in the JSON gateway's form, one per line. These
// functions convert between that form and the simulation's.

import { METHODS, type MethodName } from '../../src/etcd/api/methods.ts'
import { parseJsonMessages } from '../../src/etcd/api/read-json.ts'
import { encodeJsonMessage } from '../../src/etcd/api/write-json.ts'
import { toRequestBody } from '../../src/etcd/client/v3-call.ts'
import { quoteJson } from '../../src/etcd/v2store/go-json-quote.ts'
import type { GrpcBody } from '../../src/sim/network/http.ts'

const methodOf = (path: string): MethodName | undefined =>
  Object.hasOwn(METHODS, path.slice(1)) ? (path.slice(1) as MethodName) : undefined

/** Converts the body of a request. That of any other than a gRPC method is returned unchanged. */
export function fromJsonLines(path: string, lines: string): GrpcBody | string {
  const method = methodOf(path)
  if (method === undefined) return lines
  const { messages, error } = parseJsonMessages(METHODS[method][0], lines)
  if (error !== undefined) throw new Error(`Invalid request to ${path}: ${error}`)
  return toRequestBody(method, messages)
}

/** Converts the `grpc` field of a client event. */
export function toJsonLines(path: string, body: GrpcBody | undefined): string {
  const method = methodOf(path)
  const name = method === undefined ? 'EmptyRequest' : METHODS[method][1]
  const lines = (body?.messages ?? []).map(
    (message) => `{"result":${encodeJsonMessage(name, message)}}\n`,
  )
  if (body?.error === undefined) return lines.join('')
  const { code, text } = body.error
  return `${lines.join('')}{"error":{"grpc_code":${code},"message":${quoteJson(text)}}}`
}
