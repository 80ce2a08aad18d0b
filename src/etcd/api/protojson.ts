// Parses the JSON dialect of grpc-gateway v2, which etcd 3.6 uses. Compared with the older dialect
// in `read-json.ts`, it accepts more spellings of bytes and integers, ignores unknown enum names,
// and is stricter about duplicates and nulls. This file validates a request and rewrites it as JSON
// that `read-json.ts` accepts.
//
// Departure: an error starts with `proto:` like upstream's, but the rest is not upstream's text.
// Source: google.golang.org/protobuf, encoding/protojson/decode.go.

import { decodeBase64 } from '../../base/go/base64.ts'
import { nextJsonValue } from '../../base/go/json-syntax.ts'
import { isJsonObject } from '../../base/json.ts'
import { decodeUtf8, encodeUtf8 } from '../../base/text/utf8.ts'
import { type FieldDescriptor, fieldsOf } from './field-descriptors.ts'
import { literalOf, parseMarked } from './read-json.ts'
import { MAX_MESSAGE_DEPTH, type MessageName, ONEOFS } from './schema.ts'

interface Rewriter {
  /** The first error found while rewriting, if any. */
  error: string | undefined
  depth: number
}

/**
 * Rewrites a sequence of JSON messages, up to the first error. Text that is not JSON is passed on
 * unchanged, for `read-json.ts` to report.
 *
 * @param body - The request body, with one character per byte. The returned body has the same
 *   encoding.
 */
export function rewriteProtoJson(
  name: MessageName,
  body: string,
): { readonly body: string; readonly error: string | undefined } {
  const json = decodeUtf8(body)
  let rewritten = ''
  for (let offset = 0; ; ) {
    const next = nextJsonValue(json, offset)
    if (next.kind !== 'value')
      return { body: encodeUtf8(rewritten + json.slice(offset)), error: undefined }
    offset = next.to
    const text = json.slice(next.from, next.to)
    const duplicate = findDuplicateKey(text)
    const rewriter: Rewriter = { error: duplicate && `duplicate field ${duplicate}`, depth: 0 }
    const message = rewriteMessage(rewriter, name, parseMarked(text))
    if (rewriter.error !== undefined) {
      return { body: encodeUtf8(rewritten), error: encodeUtf8(`proto: ${rewriter.error}`) }
    }
    rewritten += JSON.stringify(message)
  }
}

/** Returns the first key, with its quotes, that occurs twice in one object of a valid JSON text. */
function findDuplicateKey(text: string): string | undefined {
  const objects: Set<string>[] = []
  for (const [token, key = '', colon] of text.matchAll(/("(?:[^"\\]|\\.)*")(\s*:)?|[{}]/g)) {
    if (token === '{') objects.push(new Set())
    else if (token === '}') objects.pop()
    else if (colon !== undefined) {
      if (objects.at(-1)?.has(key)) return key
      objects.at(-1)?.add(key)
    }
  }
  return undefined
}

function reject(rewriter: Rewriter, error: string): undefined {
  rewriter.error ??= error
  return undefined
}

function rewriteMessage(rewriter: Rewriter, name: MessageName, value: unknown): unknown {
  if (!isJsonObject(value) || Array.isArray(value))
    return reject(rewriter, `syntax error: ${name} must be an object`)
  // `read-json.ts` rejects a message at this depth regardless of its content, so the content is not
  // rewritten.
  if (rewriter.depth >= MAX_MESSAGE_DEPTH) return {}
  rewriter.depth += 1
  const message: Record<string, unknown> = {}
  let oneOfCount = 0
  for (const field of fieldsOf(name)) {
    const given = [...new Set([field.name, field.camelName])].filter((key) => key in value)
    if (given.length > 1) reject(rewriter, `duplicate field "${field.name}"`)
    const raw = given.length === 0 ? null : value[given[0] ?? '']
    if (raw === null) continue
    if (ONEOFS[name]?.includes(field.property)) oneOfCount += 1
    message[field.name] = field.isList
      ? rewriteList(rewriter, field, raw)
      : rewriteItem(rewriter, field, raw)
  }
  rewriter.depth -= 1
  return oneOfCount > 1 ? reject(rewriter, `a oneof of ${name} is already set`) : message
}

function rewriteList(rewriter: Rewriter, field: FieldDescriptor, value: unknown): unknown {
  if (!Array.isArray(value)) return reject(rewriter, `syntax error: ${field.name} must be a list`)
  return value
    .map((item) => rewriteItem(rewriter, field, item))
    .filter((item) => item !== undefined)
}

function rewriteItem(rewriter: Rewriter, field: FieldDescriptor, value: unknown): unknown {
  if (field.message !== undefined) return rewriteMessage(rewriter, field.message, value)
  const text = typeof value === 'string' && literalOf(value) === undefined ? value : undefined
  if (field.values !== undefined && text !== undefined) {
    return field.values.names.find((name) => name === text)
  }
  return (
    rewriteScalar(field, value, text) ?? reject(rewriter, `invalid value for field ${field.name}`)
  )
}

/**
 * Converts a scalar to the spelling that `read-json.ts` accepts. Returns undefined if the value is
 * invalid for the field's type.
 *
 * @param text - The value if it is a JSON string, and otherwise undefined.
 */
function rewriteScalar(
  { type, values }: FieldDescriptor,
  value: unknown,
  text: string | undefined,
): unknown {
  if (type === 'string') return text
  if (type === 'bool') return typeof value === 'boolean' ? value : undefined
  if (type === 'bytes') return text === undefined ? undefined : toPaddedBase64(text)
  const integer = parseInteger(literalOf(value) ?? text ?? '')
  if (integer === undefined) return undefined
  if (values !== undefined)
    return BigInt.asIntN(32, integer) === integer ? Number(integer) : undefined
  const truncate = type === 'uid' || type === 'uint64' ? BigInt.asUintN : BigInt.asIntN
  return truncate(64, integer) === integer ? String(integer) : undefined
}

function toPaddedBase64(text: string): string | undefined {
  const isUrlSafe = /[-_]/.test(text)
  if ((isUrlSafe && /[+/]/.test(text)) || (text.length % 4 !== 0 && text.includes('=')))
    return undefined
  const padded = text
    .replaceAll('-', '+')
    .replaceAll('_', '/')
    .padEnd(Math.ceil(text.length / 4) * 4, '=')
  return decodeBase64(padded).kind === 'decoded' ? padded : undefined
}

/** Parses any JSON number that is a whole number, such as `2.0` or `1e2`. */
function parseInteger(text: string): bigint | undefined {
  const match = /^(-?(?:0|[1-9]\d*))(?:\.(\d+))?(?:[eE]([+-]?\d{1,2}))?$/.exec(text)
  if (match === null) return undefined
  const [, whole = '', fraction = '', exponent = '0'] = match
  const digits = BigInt(whole + fraction)
  const shift = BigInt(exponent) - BigInt(fraction.length)
  if (shift >= 0n) return digits * 10n ** shift
  return digits % 10n ** -shift === 0n ? digits / 10n ** -shift : undefined
}
