// Converts between the two forms of a v3 API message. The compact form is sent over the simulated
// network and recorded in the trace; like protobuf, it omits fields that have their default value.
// The complete form has every field, and is the one that the receiver works with.

import { isJsonObject } from '../../base/json.ts'
import type { GrpcMessage } from '../../sim/network/http.ts'
import { type FieldDescriptor, fieldsOf, isDefaultValue } from './field-descriptors.ts'
import { MAX_MESSAGE_DEPTH, type Message, type MessageName } from './schema.ts'

/**
 * Returns the compact form of a message. It shares no object with the original, and has no property
 * that the schema lacks.
 */
export function compactMessage(name: MessageName, message: object): GrpcMessage {
  const compact: Record<string, unknown> = {}
  for (const { property, type, isList, message: inner } of fieldsOf(name)) {
    const value = (message as GrpcMessage)[property]
    if (value === undefined || isDefaultValue(type, value)) continue
    if (!isList)
      compact[property] = inner === undefined ? value : compactMessage(inner, value as object)
    else if ((value as readonly unknown[]).length > 0) {
      const items = value as readonly object[]
      compact[property] = items.map((item) =>
        inner === undefined ? item : compactMessage(inner, item),
      )
    }
  }
  return compact
}

/** Returns a message for display, in which an enum that is not 0 has its name instead of its number. */
export function nameEnums(name: MessageName, message: object): GrpcMessage {
  const named: Record<string, unknown> = { ...message }
  for (const { property, values, message: inner } of fieldsOf(name)) {
    const convert = (item: unknown) => {
      if (typeof item === 'number' && item > 0) return values?.names[item] ?? item
      return inner !== undefined && isJsonObject(item) ? nameEnums(inner, item) : item
    }
    const value = named[property]
    if (value !== undefined)
      named[property] = Array.isArray(value) ? value.map(convert) : convert(value)
  }
  return named
}

/**
 * Returns the complete form of a message, or undefined if a field has the wrong type, as it may in
 * a scenario file.
 */
export function completeMessage<N extends MessageName>(
  name: N,
  message: GrpcMessage,
): Message<N> | undefined {
  return complete(name, message, 1) as Message<N> | undefined
}

const NO_ITEMS: readonly unknown[] = []

function complete(name: MessageName, message: unknown, depth: number): object | undefined {
  if (!isJsonObject(message) || depth > MAX_MESSAGE_DEPTH) return undefined
  const result: Record<string, unknown> = {}
  for (const field of fieldsOf(name)) {
    const value = message[field.property]
    const completed = value === undefined ? defaultOf(field) : completeField(field, value, depth)
    if (completed === undefined && value !== undefined) return undefined
    result[field.property] = completed
  }
  return result
}

function completeField(field: FieldDescriptor, value: unknown, depth: number): unknown {
  if (!field.isList) return completeItem(field, value, depth)
  if (!Array.isArray(value)) return undefined
  const items = value.map((item) => completeItem(field, item, depth))
  return items.includes(undefined) ? undefined : items
}

function completeItem({ message, type }: FieldDescriptor, value: unknown, depth: number): unknown {
  if (message !== undefined) return complete(message, value, depth + 1)
  return hasType(type, value) ? value : undefined
}

function hasType(type: string, value: unknown): boolean {
  switch (type) {
    case 'bytes':
    case 'string':
      return typeof value === 'string'
    case 'bool':
      return typeof value === 'boolean'
    case 'id':
    case 'uid':
      return typeof value === 'string' && /^-?\d{1,20}$/.test(value)
    default:
      return Number.isInteger(value)
  }
}

function defaultOf({ isList, message, type }: FieldDescriptor): unknown {
  if (isList) return NO_ITEMS
  if (message !== undefined) return undefined
  if (type === 'bytes' || type === 'string') return ''
  if (type === 'bool') return false
  return type === 'id' || type === 'uid' ? '0' : 0
}
