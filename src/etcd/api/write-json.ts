import { quoteJson } from '../v2store/go-json-quote.ts'
import { fieldsOf, isZero, type PlannedField } from './field-descriptors.ts'
import type { MessageName } from './schema.ts'

/**
 * A message as the JSON gateway writes it: fields in their order, zeros, false and what is empty left out, bytes in
 * base64, 64-bit numbers as texts. Bytes.
 *
 * Source: github.com/golang/protobuf v1.3.2, jsonpb/jsonpb.go, marshalObject.
 */
export function writeFields(name: MessageName, message: Readonly<Record<string, unknown>>): string {
  let text = ''
  for (const field of fieldsOf(name)) {
    const value = message[field.property]
    if (value === undefined) continue
    const written = field.isList
      ? writeList(field, value as readonly unknown[])
      : writeItem(field, value)
    if (written !== '') text += `${text === '' ? '' : ','}"${field.name}":${written}`
  }
  return `{${text}}`
}

function writeList(field: PlannedField, items: readonly unknown[]): string {
  if (items.length === 0) return ''
  return `[${items.map((item) => writeItem(field, item) || writeZero(field)).join(',')}]`
}

/** Within a list nothing is left out. */
function writeZero({ values }: PlannedField): string {
  return values === undefined ? '""' : `"${values.names[0]}"`
}

/** Empty for what is left out. */
function writeItem({ message, values, type }: PlannedField, value: unknown): string {
  if (message !== undefined) return writeFields(message, value as Readonly<Record<string, unknown>>)
  if (isZero(type, value)) return ''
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
