import { varintSize } from '../../base/varint.ts'
import { fieldsOf, isZero, type PlannedField } from './field-descriptors.ts'
import type { Draft, MessageName } from './schema.ts'

/** Bytes that a message takes on the wire. */
export function sizeOfMessage<N extends MessageName>(name: N, message: Draft<N>): number {
  return sizeOfFields(name, message as Readonly<Record<string, unknown>>)
}

function sizeOfFields(name: MessageName, message: Readonly<Record<string, unknown>>): number {
  let size = 0
  for (const field of fieldsOf(name)) {
    const value = message[field.property]
    if (value === undefined) continue
    const tag = varintSize(field.number * 8)
    const items = field.isList ? (value as readonly unknown[]) : [value]
    for (const item of items) {
      const own = sizeOfItem(field, item)
      if (own > 0 || field.isList) size += tag + own
    }
  }
  return size
}

/** Without its tag; 0 for what is left out. */
function sizeOfItem({ message, type }: PlannedField, value: unknown): number {
  if (message !== undefined) {
    return withLength(sizeOfFields(message, value as Readonly<Record<string, unknown>>))
  }
  if (isZero(type, value)) return 0
  if (type === 'bytes' || type === 'string') return withLength((value as string).length)
  return varintSize(Number(value))
}

/** The same with the length in front of it. */
export const withLength = (size: number): number => varintSize(size) + size
