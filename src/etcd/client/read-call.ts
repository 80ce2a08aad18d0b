// Reads a v3 call that a client has sent, over gRPC or through the JSON gateway.

import type { GrpcBody } from '../../sim/network/http.ts'
import { completeMessage } from '../api/message-forms.ts'
import { METHOD_BY_GATEWAY_PATH, METHODS, type MethodName } from '../api/methods.ts'
import { parseJsonMessage } from '../api/read-json.ts'
import type { Message, MessageName } from '../api/schema.ts'

/** Returns the RPC of a gRPC request. */
export function grpcMethodOf({ path }: { readonly path: string }): MethodName | undefined {
  const name = path.slice(1)
  return Object.hasOwn(METHODS, name) ? (name as MethodName) : undefined
}

/** Returns the RPC of a gRPC request or of a request to the JSON gateway. */
export function rpcOf({ path }: { readonly path: string }): MethodName | undefined {
  const gatewayPath = /^\/v3(?:beta)?(\/[^?]*)/.exec(path)?.[1] ?? ''
  return grpcMethodOf({ path }) ?? METHOD_BY_GATEWAY_PATH.get(gatewayPath)
}

/** Returns the first message of a gRPC or JSON body, or undefined if the body is invalid. */
export function parseBody<N extends MessageName>(
  name: N,
  body: string | GrpcBody = '',
): Message<N> | undefined {
  if (typeof body !== 'string') return completeMessage(name, body.messages[0] ?? {})
  const parsed = parseJsonMessage(name, body)
  return parsed.kind === 'invalid' ? undefined : parsed.message
}
