import { quoteJson } from '../v2store/go-json-quote.ts'
import { type FieldDescriptor, fieldsOf, isDefaultValue } from './field-descriptors.ts'
import type { MessageName } from './schema.ts'

/**
 * Encodes a message as the JSON gateway does: fields in declaration order, default values omitted,
 * bytes in base64 and 64-bit integers as strings. Returns a byte string.
 * Source: github.com/golang/protobuf v1.3.2, jsonpb/jsonpb.go, marshalObject.
 */
export function encodeJsonMessage(
  name: MessageName,
  message: Readonly<Record<string, unknown>>,
): string {
  let text = ''
  for (const field of fieldsOf(name)) {
    const value = message[field.property]
    if (value === undefined) continue
    const encoded = field.isList
      ? writeList(field, value as readonly unknown[])
      : writeItem(field, value)
    if (encoded !== '') text += `${text === '' ? '' : ','}"${field.name}":${encoded}`
  }
  return `{${text}}`
}

function writeList(field: FieldDescriptor, items: readonly unknown[]): string {
  if (items.length === 0) return ''
  return `[${items.map((item) => writeItem(field, item) || writeZero(field)).join(',')}]`
}

/** Encodes a default value, which cannot be omitted inside a list. */
function writeZero({ values }: FieldDescriptor): string {
  return values === undefined ? '""' : `"${values.names[0]}"`
}

/** Returns an empty string for a default value. */
function writeItem({ message, values, type }: FieldDescriptor, value: unknown): string {
  if (message !== undefined)
    return encodeJsonMessage(message, value as Readonly<Record<string, unknown>>)
  if (isDefaultValue(type, value)) return ''
  if (values !== undefined) {
    const name = values.names[value as number]
    return name === undefined ? String(value) : `"${name}"`
  }
  switch (type) {
    case 'bytes':
      return `"${btoa(value as string)}"`
    case 'string':
      return quoteJson(value as string)
    case 'bool':
      return 'true'
    case 'uint32':
      return String(value)
    default:
      return `"${value}"`
  }
}
