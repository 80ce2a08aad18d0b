import type { RpcErrorName } from './errors.ts'
import type { MessageInit, MessageName } from './schema.ts'
import { encodeJsonMessage } from './write-json.ts'

/** A message of any type, tagged with its type name. */
export interface TypedMessage {
  readonly name: MessageName
  readonly fields: Readonly<Record<string, unknown>>
}

/** The result of a v3 request: a response message or an error. */
export type RpcResult = TypedMessage | { readonly error: RpcErrorName }

export function typedMessage<N extends MessageName>(
  name: N,
  message: MessageInit<N>,
): TypedMessage {
  return { name, fields: message as TypedMessage['fields'] }
}

/** Encodes a message as JSON, in a byte string. */
export function encodeTypedMessage({ name, fields }: TypedMessage): string {
  return encodeJsonMessage(name, fields)
}
