import { decodeBase64 } from '../../base/go/base64.ts'
import { nextJsonValue, validateGoJson } from '../../base/go/json-syntax.ts'
import { goQuote } from '../../base/go/quote.ts'
import { isJsonObject } from '../../base/json.ts'
import { decodeUtf8, encodeUtf8 } from '../../base/text/utf8.ts'
import { toRpcStatus } from './errors.ts'
import { type FieldDescriptor, fieldsOf } from './field-descriptors.ts'
import { MAX_MESSAGE_DEPTH, type Message, type MessageName } from './schema.ts'

/** A decoded message, or the error that Go's libraries would report. */
export type ParsedMessage<N extends MessageName> =
  | { readonly kind: 'message'; readonly message: Message<N> }
  | { readonly kind: 'invalid'; readonly error: string }

/**
 * Decodes the first JSON value as a message. Trailing data is ignored, and empty input is an empty
 * message.
 * @param text A byte string.
 * Source: github.com/golang/protobuf v1.3.2, jsonpb/jsonpb.go, unmarshal.
 */
export function parseJsonMessage<N extends MessageName>(name: N, text: string): ParsedMessage<N> {
  const json = decodeUtf8(text)
  const next = firstJsonValue(json)
  if (next.kind === 'failed') return { kind: 'invalid', error: encodeUtf8(next.message) }
  return decodeValue(name, next.kind === 'end' ? null : next.value)
}

/**
 * Decodes a sequence of JSON messages, stopping at the first error. Blank input has no messages.
 */
export function parseJsonMessages<N extends MessageName>(
  name: N,
  text: string,
): { readonly messages: readonly Message<N>[]; readonly error: string | undefined } {
  const json = decodeUtf8(text)
  const messages: Message<N>[] = []
  for (let offset = 0; ; ) {
    const next = nextJsonValue(json, offset)
    if (next.kind === 'end') return { messages, error: undefined }
    if (next.kind === 'failed') return { messages, error: encodeUtf8(next.message) }
    offset = next.to
    const parsed = decodeValue(name, parseMarked(json.slice(next.from, next.to)))
    if (parsed.kind === 'invalid') return { messages, error: parsed.error }
    messages.push(parsed.message)
  }
}

type ScannedValue =
  | { readonly kind: 'value'; readonly value: unknown }
  | Exclude<ReturnType<typeof nextJsonValue>, { kind: 'value' }>

function firstJsonValue(text: string): ScannedValue {
  try {
    return { kind: 'value', value: parseMarked(text) }
  } catch {
    const next = nextJsonValue(text, 0)
    if (next.kind !== 'value') return next
    return { kind: 'value', value: parseMarked(text.slice(next.from, next.to)) }
  }
}

/** Prefix that marks a string as holding the source text of a JSON number. */
const NUMBER_PREFIX = '\0number '
const QUOTED_NUMBER_PREFIX = '"\\u0000number '
const TOKENS = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g

/**
 * Parses JSON, turning numbers into marked strings. This keeps 64-bit precision and distinguishes
 * `1e2` from `100`.
 */
export function parseMarked(text: string): unknown {
  const value: unknown = JSON.parse(text)
  // Fast path: most requests have no unquoted numbers.
  if (!/[:,[\s]-?\d/.test(text) && typeof value !== 'number') return value
  return JSON.parse(
    text.replace(TOKENS, (token) =>
      token[0] === '"' ? token : `${QUOTED_NUMBER_PREFIX}${token}"`,
    ),
  )
}

/** Returns the source text of a number that `parseMarked` has marked. */
export const literalOf = (value: unknown): string | undefined =>
  typeof value === 'string' && value.startsWith(NUMBER_PREFIX)
    ? value.slice(NUMBER_PREFIX.length)
    : undefined

function decodeValue<N extends MessageName>(name: N, value: unknown): ParsedMessage<N> {
  const decoder: Decoder = { error: undefined, depth: 0 }
  const message = decode(decoder, name, value) as Message<N>
  const { error } = decoder
  return error === undefined ? { kind: 'message', message } : { kind: 'invalid', error }
}

/** Decoder state. Only the first error is kept. */
interface Decoder {
  error: string | undefined
  /** Number of messages that enclose the current value. */
  depth: number
}

/**
 * A sentinel, not a Go error message. A null in a list of messages makes the real gateway drop the
 * connection (measured).
 */
export const NULL_ELEMENT_ERROR = 'null element in a list'

const OBJECT = 'map[string]json.RawMessage'
const LIST = '[]json.RawMessage'

function decode(decoder: Decoder, name: MessageName, value: unknown): object {
  const message: Record<string, unknown> = {}
  if (decoder.depth >= MAX_MESSAGE_DEPTH) {
    // etcd decodes such a transaction, and then rejects it with this error.
    recordError(decoder, toRpcStatus('too-many-operations').text)
    return message
  }
  decoder.depth += 1
  const isObject = isJsonObject(value) && !Array.isArray(value)
  if (!isObject && value !== null) recordTypeMismatch(decoder, value, OBJECT)
  for (const field of fieldsOf(name)) {
    const raw = isObject ? (value[field.camelName] ?? value[field.name]) : undefined
    message[field.property] = field.isList
      ? decodeList(decoder, field, raw)
      : decodeItem(decoder, field, raw ?? null)
  }
  decoder.depth -= 1
  return message
}

function decodeList(decoder: Decoder, field: FieldDescriptor, value: unknown): readonly unknown[] {
  if (value === undefined || value === null) return []
  if (Array.isArray(value)) return value.map((item) => decodeItem(decoder, field, item))
  recordTypeMismatch(decoder, value, LIST)
  return []
}

function decodeItem(decoder: Decoder, field: FieldDescriptor, value: unknown): unknown {
  const { message, values, type, isList } = field
  if (message !== undefined) {
    if (value === null && isList) recordError(decoder, NULL_ELEMENT_ERROR)
    return value === null ? undefined : decode(decoder, message, value)
  }
  if (values !== undefined) return decodeEnum(decoder, values, value)
  switch (type) {
    case 'bytes':
      return decodeBytes(decoder, value)
    case 'string':
      if (typeof value === 'string' && literalOf(value) === undefined) return encodeUtf8(value)
      if (value !== null) recordTypeMismatch(decoder, value, 'string')
      return ''
    case 'bool':
      if (value !== null && typeof value !== 'boolean') recordTypeMismatch(decoder, value, 'bool')
      return value === true
    case 'id':
      return decodeInteger(decoder, value, INT64)
    case 'uid':
      return decodeInteger(decoder, value, UINT64)
    default:
      return Number(decodeInteger(decoder, value, type === 'uint64' ? UINT64 : INT64))
  }
}

function recordTypeMismatch(decoder: Decoder, value: unknown, type: string, isNamed = false): void {
  const literal = literalOf(value)
  const kind =
    literal !== undefined
      ? isNamed
        ? `number ${literal}`
        : 'number'
      : typeof value === 'boolean'
        ? 'bool'
        : Array.isArray(value)
          ? 'array'
          : typeof value
  recordError(decoder, `json: cannot unmarshal ${kind} into Go value of type ${type}`)
}

function recordError(decoder: Decoder, error: string): void {
  decoder.error ??= error
}

function decodeBytes(decoder: Decoder, value: unknown): string {
  if (value === null) return ''
  if (typeof value === 'string' && literalOf(value) === undefined) {
    const parsed = decodeBase64(value)
    if (parsed.kind === 'decoded') return parsed.content
    recordError(decoder, parsed.problem)
    return ''
  }
  if (!Array.isArray(value)) {
    recordTypeMismatch(decoder, value, '[]uint8')
    return ''
  }
  const codes = value.map((item) => Number(decodeInteger(decoder, item, UINT8)))
  return codes.map((code) => String.fromCharCode(code)).join('')
}

/** A Go integer type and its range. */
interface IntegerType {
  readonly type: string
  readonly min: bigint
  readonly max: bigint
}

const INT64: IntegerType = { type: 'int64', min: -(2n ** 63n), max: 2n ** 63n - 1n }
const UINT64: IntegerType = { type: 'uint64', min: 0n, max: 2n ** 64n - 1n }
const UINT8: IntegerType = { type: 'uint8', min: 0n, max: 255n }
const INT32 = { min: -(2n ** 31n), max: 2n ** 31n - 1n }

/** Any decimal with this many digits fits in an int64. */
const SAFE_INT64_DIGITS = 18

/**
 * Decodes an integer to a decimal string, with -0 normalized to 0. A quoted number is parsed as
 * JSON, so it gets the JSON scanner's errors.
 */
function decodeInteger(decoder: Decoder, value: unknown, integerType: IntegerType): string {
  if (value === null) return '0'
  const literal = literalOf(value)
  const isText = literal === undefined && typeof value === 'string' && integerType !== UINT8
  const digits = isText ? value.trim() : literal
  if (digits === undefined) {
    recordTypeMismatch(decoder, value, integerType.type)
    return '0'
  }
  if (/^-?(?:0|[1-9]\d*)$/.test(digits)) {
    const isSmall = digits.length <= SAFE_INT64_DIGITS && integerType === INT64
    const number = isSmall ? 0n : BigInt(digits)
    if (number >= integerType.min && number <= integerType.max)
      return digits === '-0' ? '0' : digits
  }
  const error = isText ? validateGoJson(digits) : undefined
  if (error !== undefined) recordError(decoder, error)
  else if (/^[\s-]*\d/.test(digits)) {
    recordTypeMismatch(decoder, `${NUMBER_PREFIX}${digits.trim()}`, integerType.type, true)
  } else if (digits.trim() !== 'null')
    recordTypeMismatch(decoder, JSON.parse(digits), integerType.type)
  return '0'
}

function decodeEnum(
  decoder: Decoder,
  { type, names }: NonNullable<FieldDescriptor['values']>,
  value: unknown,
): number {
  if (typeof value !== 'string' || literalOf(value) !== undefined) {
    return Number(decodeInteger(decoder, value, { type, ...INT32 }))
  }
  const number = (names as readonly string[]).indexOf(value)
  if (number < 0) recordError(decoder, `unknown value ${goQuote(value)} for enum ${type}`)
  return Math.max(0, number)
}
