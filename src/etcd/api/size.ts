import { varintSize } from '../../base/varint.ts'
import { type FieldDescriptor, fieldsOf, isDefaultValue } from './field-descriptors.ts'
import type { MessageInit, MessageName } from './schema.ts'

/** Returns the size of a message's protobuf encoding, in bytes. */
export function sizeOfMessage<N extends MessageName>(name: N, message: MessageInit<N>): number {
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
      const itemSize = sizeOfItem(field, item)
      if (itemSize > 0 || field.isList) size += tag + itemSize
    }
  }
  return size
}

/** Returns a value's size without its tag; 0 for a default value. */
function sizeOfItem({ message, type }: FieldDescriptor, value: unknown): number {
  if (message !== undefined) {
    return withLengthPrefix(sizeOfFields(message, value as Readonly<Record<string, unknown>>))
  }
  if (isDefaultValue(type, value)) return 0
  if (type === 'bytes' || type === 'string') return withLengthPrefix((value as string).length)
  return varintSize(Number(value))
}

/** Adds the size of the varint length prefix. */
export const withLengthPrefix = (size: number): number => varintSize(size) + size
