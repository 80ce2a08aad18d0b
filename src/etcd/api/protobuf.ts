// Converts between binary protobuf, which real gRPC clients use, and the JSON form in which v3
// messages travel inside the simulation. Only the gRPC front ends import this module, so other

// commands do not pay for loading @bufbuild/protobuf.
//
// Binary data is a string with one character per byte.

import { fromBinary, fromJson, type JsonObject, toBinary, toJson } from '@bufbuild/protobuf'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import { assert } from '../../base/assert.ts'
import { decodeUtf8, encodeUtf8 } from '../../sim/network/http.ts'
import type { RpcStatus } from './errors.ts'
import { fieldsOf } from './field-descriptors.ts'
import { METHODS, type MethodName } from './methods.ts'
import { descriptorOf } from './protobuf-descriptors.ts'
import { parseJsonMessage } from './read-json.ts'
import type { Message, MessageInit } from './schema.ts'
import { MAX_MESSAGE_DEPTH, type MessageName } from './schema.ts'
import { encodeTypedMessage, typedMessage } from './typed-message.ts'

/** A message in the JSON gateway's form: 64-bit integers are strings, and bytes are base64. */
export type JsonMessage = Readonly<Record<string, unknown>>

/** Converts a binary request to the JSON line that members read; undefined if it is malformed. */
export function lineFromWire(method: MethodName, bytes: string): string | undefined {
  const message = fromWire(METHODS[method][0], bytes)
  return message === undefined ? undefined : encodeUtf8(`${JSON.stringify(message)}\n`)
}

/** One line of a response: a binary message, or the error that ended the call. */
export type ResponseLine =
  | { readonly kind: 'message'; readonly bytes: string }
  | ({ readonly kind: 'failed' } & RpcStatus)

/** Converts a JSON line written by a member. A call to an unknown method can only fail. */
export function wireFromLine(method: MethodName | undefined, line: string): ResponseLine {
  const { result, error } = JSON.parse(decodeUtf8(line)) as {
    readonly result?: JsonMessage
    readonly error?: { readonly grpc_code: number; readonly message: string }
  }
  if (error !== undefined) return { kind: 'failed', code: error.grpc_code, text: error.message }
  const bytes = method === undefined ? '' : toWire(METHODS[method][1], result ?? {})
  return { kind: 'message', bytes }
}

/** Decodes a binary message, skipping unknown fields. Returns undefined if it is malformed. */
export function fromWire(name: MessageName, bytes: string): JsonMessage | undefined {
  const descriptor = descriptorOf(name)
  const buffer = new Uint8Array(bytes.length).map((_, offset) => bytes.charCodeAt(offset))
  try {
    checkFraming(name, new BinaryReader(buffer), buffer.length, 1)
  } catch {
    return undefined
  }
  const options = { readUnknownFields: false, recursionLimit: MAX_MESSAGE_DEPTH }
  return toJson(descriptor, fromBinary(descriptor, buffer, options)) as JsonObject
}

/** Encodes a message. Throws if `json` does not match the schema. */
export function toWire(name: MessageName, json: JsonMessage): string {
  const descriptor = descriptorOf(name)
  // The depth of a response is already bounded by that of its request.
  const message = fromJson(descriptor, json as JsonObject, { recursionLimit: Infinity })
  let bytes = ''
  for (const byte of toBinary(descriptor, message)) bytes += String.fromCharCode(byte)
  return bytes
}

/**
 * Throws unless every field has the wire type that the schema gives it and ends within its parent.
 * etcd rejects a message that breaks either rule, but `fromBinary` checks neither and would decode
 * it as a different request.
 */
function checkFraming(name: MessageName, reader: BinaryReader, end: number, depth: number): void {
  if (depth > MAX_MESSAGE_DEPTH) throw new Error('message is nested too deeply')
  while (reader.pos < end) {
    const [number, wireType] = reader.tag()
    const field = fieldsOf(name).find((candidate) => candidate.number === number)
    const isDelimited =
      field?.message !== undefined || field?.type === 'bytes' || field?.type === 'string'
    if (wireType === WireType.Varint && !isDelimited) reader.uint64()
    else if (wireType === WireType.LengthDelimited && (isDelimited || field?.isList !== false)) {
      // Read as 64 bits: `uint32()` would silently truncate an oversized length.
      const fieldEnd = Number(reader.uint64()) + reader.pos
      if (field?.message !== undefined) checkFraming(field.message, reader, fieldEnd, depth + 1)
      else if (field !== undefined && !isDelimited) checkPacked(reader, fieldEnd)
      else reader.pos = fieldEnd
    } else if (field === undefined && wireType !== WireType.StartGroup) reader.skip(wireType)
    else throw new Error('unexpected wire type')
  }
  if (reader.pos > end) throw new Error('field extends past its message')
}

function checkPacked(reader: BinaryReader, end: number): void {
  while (reader.pos < end) reader.uint64()
  if (reader.pos > end) throw new Error('value extends past its list')
}

/** Encodes a message in the binary format, as a byte string. */
export function messageToWire<N extends MessageName>(name: N, fields: MessageInit<N>): string {
  return toWire(name, JSON.parse(decodeUtf8(encodeTypedMessage(typedMessage(name, fields)))))
}

/** Decodes a well-formed binary message. */
export function messageFromWire<N extends MessageName>(name: N, bytes: string): Message<N> {
  const parsed = parseJsonMessage(name, encodeUtf8(JSON.stringify(fromWire(name, bytes))))
  assert(parsed.kind === 'message', 'the message must be well-formed')
  return parsed.message
}
