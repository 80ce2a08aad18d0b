import { textFromBytes } from '../../sim/network/http.ts'
import type { Failure } from './errors.ts'
import { fieldsOf, type PlannedField } from './field-descriptors.ts'
import { METHODS, type MethodName } from './methods.ts'
import type { MessageName } from './schema.ts'

/**
 * A message in the form of the JSON gateway: names of `fieldsOf`, 64-bit numbers as texts, bytes in base64. Texts are
 * bytes, too, one character each, so that its JSON is what travels.
 */
export type JsonMessage = Readonly<Record<string, unknown>>

/**
 * A binary request as the line that simulated members read.
 *
 * @returns Undefined when the bytes are no message.
 */
export function lineFromWire(method: MethodName, bytes: string): string | undefined {
  const message = fromWire(METHODS[method][0], bytes)
  return message === undefined ? undefined : `${JSON.stringify(message)}\n`
}

/** What one line of an answer says: a binary message, or why the call has failed. */
export type AnswerLine =
  | { readonly kind: 'message'; readonly bytes: string }
  | ({ readonly kind: 'failed' } & Failure)

/** Reads a line of an answer as simulated members write it. */
export function wireFromLine(method: MethodName | undefined, line: string): AnswerLine {
  const { result, error } = JSON.parse(line) as {
    readonly result?: JsonMessage
    readonly error?: { readonly grpc_code: number; readonly message: string }
  }
  if (error !== undefined) {
    return { kind: 'failed', code: error.grpc_code, text: textFromBytes(error.message) }
  }
  // Whoever knows no method has only failures to tell.
  const bytes = method === undefined ? '' : toWire(METHODS[method][1], result ?? {})
  return { kind: 'message', bytes }
}

/** How messages end before they should. */
class CutShort extends Error {}

/** Messages within messages; each holds a transaction at most. */
const MOST_DEPTH = 200

/** Where reading has come to. */
interface Reader {
  readonly bytes: string
  at: number
}

/**
 * Reads a binary message. Unknown fields are passed over.
 *
 * @param bytes One character each.
 * @returns Undefined when the bytes are no message.
 *
 * Source: protobuf's encoding, https://protobuf.dev/programming-guides/encoding/.
 */
export function fromWire(name: MessageName, bytes: string): JsonMessage | undefined {
  try {
    return readFields(name, bytes, 0)
  } catch (thrown) {
    if (thrown instanceof CutShort) return undefined
    throw thrown
  }
}

function readFields(name: MessageName, bytes: string, depth: number): JsonMessage {
  if (depth > MOST_DEPTH) throw new CutShort()
  const message: Record<string, unknown> = {}
  const reader: Reader = { bytes, at: 0 }
  while (reader.at < bytes.length) {
    const tag = Number(readVarint(reader))
    const kind = tag % 8
    const number = Math.floor(tag / 8)
    const field = fieldsOf(name).find((known) => known.number === number)
    if (number === 0) throw new CutShort()
    if (kind === 0) {
      const value = readVarint(reader)
      if (field !== undefined && !isDelimited(field)) put(message, field, [numberOf(field, value)])
    } else if (kind === 2) {
      const piece = take(reader, Number(readVarint(reader)))
      if (field !== undefined) put(message, field, readPiece(field, piece, depth))
    } else if (kind === 1 || kind === 5) take(reader, kind === 1 ? 8 : 4)
    else throw new CutShort()
  }
  return message
}

function put(message: Record<string, unknown>, field: PlannedField, items: readonly unknown[]) {
  const { name, isList } = field
  if (!isList) message[name] = items[0]
  else message[name] = [...((message[name] as readonly unknown[] | undefined) ?? []), ...items]
}

const isDelimited = ({ message, type }: PlannedField): boolean =>
  message !== undefined || type === 'bytes' || type === 'string'

/** A piece with a length: one value, or a packed list of numbers. */
function readPiece(field: PlannedField, piece: string, depth: number): readonly unknown[] {
  const { message, type } = field
  if (message !== undefined) return [readFields(message, piece, depth + 1)]
  if (type === 'bytes') return [btoa(piece)]
  if (type === 'string') return [piece]
  const reader: Reader = { bytes: piece, at: 0 }
  const items: unknown[] = []
  while (reader.at < piece.length) items.push(numberOf(field, readVarint(reader)))
  return items
}

function take(reader: Reader, length: number): string {
  const end = reader.at + length
  if (end > reader.bytes.length) throw new CutShort()
  const piece = reader.bytes.slice(reader.at, end)
  reader.at = end
  return piece
}

/** Bytes of a number that JavaScript's own numbers hold exactly. */
const MOST_EXACT_BYTES = 7
const MOST_BYTES = 10

function byteAt(bytes: string, place: number): number {
  if (place >= bytes.length) throw new CutShort()
  return bytes.charCodeAt(place)
}

/** A `bigint` only where it has to be one. */
function readVarint(reader: Reader): number | bigint {
  const { bytes, at } = reader
  let value = 0
  for (let place = 0, unit = 1; place < MOST_EXACT_BYTES; place += 1, unit *= 128) {
    const byte = byteAt(bytes, at + place)
    value += (byte % 128) * unit
    if (byte < 128) {
      reader.at = at + place + 1
      return value
    }
  }
  let large = BigInt(value)
  for (let place = MOST_EXACT_BYTES; place < MOST_BYTES; place += 1) {
    const byte = byteAt(bytes, at + place)
    large += BigInt(byte % 128) << BigInt(7 * place)
    if (byte < 128) {
      reader.at = at + place + 1
      return BigInt.asUintN(64, large)
    }
  }
  throw new CutShort()
}

function numberOf({ values, type }: PlannedField, value: number | bigint): unknown {
  if (values !== undefined) {
    return values.names[Number(value)] ?? Number(BigInt.asIntN(32, BigInt(value)))
  }
  if (type === 'bool') return Number(value) !== 0
  if (type === 'uint32') return Number(value)
  const isSigned = type === 'int64' || type === 'id'
  return String(typeof value === 'bigint' && isSigned ? BigInt.asIntN(64, value) : value)
}

/**
 * Writes a binary message, as bytes with one character each.
 *
 * @param json As the simulated servers write it: nothing in it is wrong.
 */
export function toWire(name: MessageName, json: JsonMessage): string {
  let bytes = ''
  for (const field of fieldsOf(name)) {
    const value = json[field.name]
    if (value === undefined) continue
    const items = field.isList ? (value as readonly unknown[]) : [value]
    for (const item of items) bytes += writeItem(field, item)
  }
  return bytes
}

function writeItem(field: PlannedField, item: unknown): string {
  const { message, values, type, number } = field
  if (isDelimited(field)) {
    const piece =
      message !== undefined
        ? toWire(message, item as JsonMessage)
        : type === 'bytes'
          ? atob(String(item))
          : String(item)
    return `${varint(number * 8 + 2)}${varint(piece.length)}${piece}`
  }
  const value =
    values !== undefined && typeof item === 'string'
      ? (values.names as readonly string[]).indexOf(item)
      : item
  return `${varint(number * 8)}${typeof value === 'string' ? decimal(value) : varint(Number(value))}`
}

function varint(value: number): string {
  let bytes = ''
  let rest = value
  for (; rest >= 128; rest = Math.floor(rest / 128))
    bytes += String.fromCharCode(128 + (rest % 128))
  return bytes + String.fromCharCode(rest)
}

/** Digits of a number that is exact as a number of JavaScript. */
const MOST_EXACT_DIGITS = 15

function decimal(digits: string): string {
  if (digits.length <= MOST_EXACT_DIGITS && !digits.startsWith('-')) return varint(Number(digits))
  let bytes = ''
  let rest = BigInt.asUintN(64, BigInt(digits))
  for (; rest >= 128n; rest >>= 7n) bytes += String.fromCharCode(128 + Number(rest % 128n))
  return bytes + String.fromCharCode(Number(rest))
}
