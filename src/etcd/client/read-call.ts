// Reads a v3 call that a client has sent, over gRPC or through the JSON gateway.

import type { GrpcBody } from '../../sim/network/http.ts'
import { completeMessage } from '../api/message-forms.ts'
import { parseJsonMessage } from '../api/read-json.ts'
import type { Message, MessageName } from '../api/schema.ts'

/** Returns the first message of a gRPC or JSON body, or undefined if the body is invalid. */
export function parseBody<N extends MessageName>(
  name: N,
  body: string | GrpcBody = '',
): Message<N> | undefined {
  if (typeof body !== 'string') return completeMessage(name, body.messages[0] ?? {})
  const parsed = parseJsonMessage(name, body)
  return parsed.kind === 'invalid' ? undefined : parsed.message
}
