import { jsonComplaint, nextJsonValue } from '../../base/go/json-syntax.ts'
import { goQuote } from '../../base/go/quote.ts'
import { isFields } from '../../base/json.ts'
import { bytesFromText, textFromBytes } from '../../sim/network/http.ts'
import { readBase64 } from './base64.ts'
import { failureOf } from './errors.ts'
import { fieldsOf, type PlannedField } from './field-descriptors.ts'
import { MAX_MESSAGE_DEPTH, type Message, type MessageName } from './schema.ts'

/** A message, or why its text is refused, in the words of Go's libraries. */
export type MessageReading<N extends MessageName> =
  | { readonly kind: 'message'; readonly message: Message<N> }
  | { readonly kind: 'refused'; readonly complaint: string }

/**
 * Reads the message at the beginning of a text; what follows it does not count, and nothing is the empty message.
 *
 * @param text Bytes.
 *
 * Source: github.com/golang/protobuf v1.3.2, jsonpb/jsonpb.go, unmarshal.
 */
export function readMessage<N extends MessageName>(name: N, text: string): MessageReading<N> {
  const whole = textFromBytes(text)
  const found = nextJsonValueIn(whole)
  if (found.kind === 'refused') return { ...found, complaint: bytesFromText(found.complaint) }
  return decodeValue(name, found.kind === 'end' ? null : found.value)
}

/** Reads a stream of messages up to the first that is refused; blanks hold none. */
export function readMessages<N extends MessageName>(
  name: N,
  text: string,
): { readonly messages: readonly Message<N>[]; readonly complaint: string | undefined } {
  const whole = textFromBytes(text)
  const messages: Message<N>[] = []
  for (let place = 0; ; ) {
    const found = nextJsonValue(whole, place)
    if (found.kind === 'end') return { messages, complaint: undefined }
    if (found.kind === 'refused') return { messages, complaint: bytesFromText(found.complaint) }
    place = found.to
    const reading = decodeValue(name, parseMarked(whole.slice(found.from, found.to)))
    if (reading.kind === 'refused') return { messages, complaint: reading.complaint }
    messages.push(reading.message)
  }
}

type FoundValue =
  | { readonly kind: 'value'; readonly value: unknown }
  | Exclude<ReturnType<typeof nextJsonValue>, { kind: 'value' }>

function nextJsonValueIn(text: string): FoundValue {
  try {
    return { kind: 'value', value: parseMarked(text) }
  } catch {
    const found = nextJsonValue(text, 0)
    if (found.kind !== 'value') return found
    return { kind: 'value', value: parseMarked(text.slice(found.from, found.to)) }
  }
}

/** Numbers are kept as they are written, behind this. */
const NUMBER = '\0number '
const MARK = '"\\u0000number '
const TOKENS = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g

/** Parses JSON; numbers become marked texts, since 64 bits and `1e2` have to be told from what they look like. */
function parseMarked(text: string): unknown {
  const value: unknown = JSON.parse(text)
  // Most requests have no numbers outside of texts.
  if (!/[:,[\s]-?\d/.test(text) && typeof value !== 'number') return value
  return JSON.parse(
    text.replace(TOKENS, (token) => (token[0] === '"' ? token : `${MARK}${token}"`)),
  )
}

const literalOf = (value: unknown): string | undefined =>
  typeof value === 'string' && value.startsWith(NUMBER) ? value.slice(NUMBER.length) : undefined

function decodeValue<N extends MessageName>(name: N, value: unknown): MessageReading<N> {
  const reader: Reader = { complaint: undefined, depth: 0 }
  const message = decode(reader, name, value) as Message<N>
  const { complaint } = reader
  return complaint === undefined ? { kind: 'message', message } : { kind: 'refused', complaint }
}

/** Holds the first complaint. */
interface Reader {
  complaint: string | undefined
  /** Number of messages that enclose the current value. */
  depth: number
}

/**
 * Not a complaint of Go's: a list with nothing in one of its places ends the connection, as the gateway looks for a
 * message there. Measured.
 */
export const NOTHING_THERE = 'nothing in a list'

const OBJECT = 'map[string]json.RawMessage'
const LIST = '[]json.RawMessage'

function decode(reader: Reader, name: MessageName, value: unknown): object {
  const message: Record<string, unknown> = {}
  if (reader.depth >= MAX_MESSAGE_DEPTH) {
    // etcd decodes such a transaction, and then rejects it with this error.
    complain(reader, failureOf('too-many-operations').text)
    return message
  }
  reader.depth += 1
  const isObject = isFields(value) && !Array.isArray(value)
  if (!isObject && value !== null) mismatch(reader, value, OBJECT)
  for (const field of fieldsOf(name)) {
    const given = isObject ? (value[field.camelName] ?? value[field.name]) : undefined
    message[field.property] = field.isList
      ? decodeList(reader, field, given)
      : decodeItem(reader, field, given ?? null)
  }
  reader.depth -= 1
  return message
}

function decodeList(reader: Reader, field: PlannedField, value: unknown): readonly unknown[] {
  if (value === undefined || value === null) return []
  if (Array.isArray(value)) return value.map((item) => decodeItem(reader, field, item))
  mismatch(reader, value, LIST)
  return []
}

function decodeItem(reader: Reader, field: PlannedField, value: unknown): unknown {
  const { message, values, type, isList } = field
  if (message !== undefined) {
    if (value === null && isList) complain(reader, NOTHING_THERE)
    return value === null ? undefined : decode(reader, message, value)
  }
  if (values !== undefined) return decodeEnum(reader, values, value)
  switch (type) {
    case 'bytes':
      return decodeBytes(reader, value)
    case 'string':
      if (typeof value === 'string' && literalOf(value) === undefined) return bytesFromText(value)
      if (value !== null) mismatch(reader, value, 'string')
      return ''
    case 'bool':
      if (value !== null && typeof value !== 'boolean') mismatch(reader, value, 'bool')
      return value === true
    case 'id':
      return decodeInteger(reader, value, INT64)
    case 'uid':
      return decodeInteger(reader, value, UINT64)
    default:
      return Number(decodeInteger(reader, value, type === 'uint64' ? UINT64 : INT64))
  }
}

function mismatch(reader: Reader, value: unknown, type: string, isNamed = false): void {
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
  complain(reader, `json: cannot unmarshal ${kind} into Go value of type ${type}`)
}

function complain(reader: Reader, complaint: string): void {
  reader.complaint ??= complaint
}

function decodeBytes(reader: Reader, value: unknown): string {
  if (value === null) return ''
  if (typeof value === 'string' && literalOf(value) === undefined) {
    const reading = readBase64(value)
    if (reading.kind === 'bytes') return reading.bytes
    complain(reader, `illegal base64 data at input byte ${reading.position}`)
    return ''
  }
  if (!Array.isArray(value)) {
    mismatch(reader, value, '[]uint8')
    return ''
  }
  const codes = value.map((item) => Number(decodeInteger(reader, item, UINT8)))
  return codes.map((code) => String.fromCharCode(code)).join('')
}

/** A range of whole numbers, and what Go calls it. */
interface Integers {
  readonly type: string
  readonly least: bigint
  readonly most: bigint
}

const INT64: Integers = { type: 'int64', least: -(2n ** 63n), most: 2n ** 63n - 1n }
const UINT64: Integers = { type: 'uint64', least: 0n, most: 2n ** 64n - 1n }
const UINT8: Integers = { type: 'uint8', least: 0n, most: 255n }
const INT32 = { least: -(2n ** 31n), most: 2n ** 31n - 1n }

/** Digits that fit every 64-bit number. */
const SURELY_SMALL = 18

/** Decimal text without a useless sign. Numbers may stand in a text; what is wrong there JSON's scanner says. */
function decodeInteger(reader: Reader, value: unknown, integers: Integers): string {
  if (value === null) return '0'
  const literal = literalOf(value)
  const isText = literal === undefined && typeof value === 'string' && integers !== UINT8
  const digits = isText ? value.trim() : literal
  if (digits === undefined) {
    mismatch(reader, value, integers.type)
    return '0'
  }
  if (/^-?(?:0|[1-9]\d*)$/.test(digits)) {
    const isSmall = digits.length <= SURELY_SMALL && integers === INT64
    const number = isSmall ? 0n : BigInt(digits)
    if (number >= integers.least && number <= integers.most) return digits === '-0' ? '0' : digits
  }
  const complaint = isText ? jsonComplaint(digits) : undefined
  if (complaint !== undefined) complain(reader, complaint)
  else if (/^[\s-]*\d/.test(digits)) {
    mismatch(reader, `${NUMBER}${digits.trim()}`, integers.type, true)
  } else if (digits.trim() !== 'null') mismatch(reader, JSON.parse(digits), integers.type)
  return '0'
}

function decodeEnum(
  reader: Reader,
  { type, names }: NonNullable<PlannedField['values']>,
  value: unknown,
): number {
  if (typeof value !== 'string' || literalOf(value) !== undefined) {
    return Number(decodeInteger(reader, value, { type, ...INT32 }))
  }
  const number = (names as readonly string[]).indexOf(value)
  if (number < 0) complain(reader, `unknown value ${goQuote(value)} for enum ${type}`)
  return Math.max(0, number)
}
