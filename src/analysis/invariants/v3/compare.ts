import type { RpcErrorName } from '../../../etcd/api/errors.ts'
import { fieldsOf, isDefaultValue } from '../../../etcd/api/field-descriptors.ts'
import type { MessageName } from '../../../etcd/api/schema.ts'
import type { RpcResult } from '../../../etcd/api/typed-message.ts'
import type { Outcome } from './state.ts'

/**
 * Describes the first difference between two messages: `kvs[0].version 3 instead of 2`. An absent
 * field equals its default value, as in protobuf.
 */
export function findDifference(
  name: MessageName,
  actual: object | undefined,
  expected: object | undefined,
): string | undefined {
  if (actual === expected) return undefined
  for (const { property, type, isList, message } of fieldsOf(name)) {
    const one: unknown = actual && Reflect.get(actual, property)
    const other: unknown = expected && Reflect.get(expected, property)
    const difference = isList
      ? compareLists(type, message, toList(one), toList(other))
      : compareValues(type, message, one, other)
    if (difference !== undefined) return `${property}${difference}`
  }
  return undefined
}

const toList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])

function compareLists(
  type: string,
  message: MessageName | undefined,
  actual: readonly unknown[],
  expected: readonly unknown[],
): string | undefined {
  if (actual.length !== expected.length)
    return `.length ${actual.length} instead of ${expected.length}`
  for (const [position, item] of actual.entries()) {
    const difference = compareValues(type, message, item, expected[position])
    if (difference !== undefined) return `[${position}]${difference}`
  }
  return undefined
}

function compareValues(
  type: string,
  message: MessageName | undefined,
  actual: unknown,
  expected: unknown,
): string | undefined {
  if (actual === expected) return undefined
  if (message !== undefined) {
    const difference = findDifference(message, Object(actual), Object(expected))
    return difference && `.${difference}`
  }
  const [one, other] = [actual, expected].map((value) =>
    value === undefined || isDefaultValue(type, value) ? 'unset' : JSON.stringify(value),
  )
  return one === other ? undefined : ` ${one} instead of ${other}`
}

/**
 * The errors that depend only on the replicated state, so that the model can predict them. Timeouts
 * and invalid requests are not among them.
 */
const DEFINITE_ERRORS: ReadonlySet<RpcErrorName> = new Set<RpcErrorName>([
  'compacted',
  'future-revision',
  'lease-not-found',
  'lease-exists',
  'user-exists',
  'user-not-found',
  'role-exists',
  'role-not-found',
  'role-not-granted',
  'permission-not-granted',
])

export const isDefiniteError = ({ error }: Extract<Outcome, { error: unknown }>): boolean =>
  typeof error === 'string' && DEFINITE_ERRORS.has(error)

/**
 * Describes how an outcome contradicts the model, such as "failed with compacted, but succeeds in
 * the model". Returns undefined if it does not.
 */
export function findContradiction(outcome: Outcome, expected: RpcResult): string | undefined {
  if ('error' in outcome) {
    const { error } = outcome
    if (!isDefiniteError(outcome) && error !== 'key-not-found') return undefined
    if (!('error' in expected)) return `failed with ${error}, but succeeds in the model`
    return error === expected.error
      ? undefined
      : `failed with ${error} instead of ${expected.error}`
  }
  if ('error' in expected) return `succeeded, but fails with ${expected.error} in the model`
  const difference = findDifference(expected.name, outcome.fields, expected.fields)
  return difference && `returned ${difference}`
}
