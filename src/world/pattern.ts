import type { DomainEvent } from '../sim/host/event.ts'
import { isDiscoveryHost } from './host-roles.ts'

/** The parts of a trace record that a pattern can match. */
export interface ObservedEvent {
  readonly machine: string | null
  readonly event: DomainEvent
}

/** The expected value of an event field: an exact value, or a `contains` or `matches` condition. */
export type PatternValue =
  | string
  | number
  | boolean
  | null
  /** An array, compared element by element. */
  | readonly (string | number)[]
  /** Matches a string that contains this substring, or an array that contains this element. */
  | { readonly contains: string | number }
  /**
   * Matches a string, or a number in decimal form, against this regular expression (unanchored,
   * without flags).
   */
  | { readonly matches: string }

/**
 * A pattern that matches events. Every listed field must match, and other fields are ignored. A
 * dotted name selects a nested field: `'action.kind': 'boot'`. `machine` is the machine on which
 * the event occurred, or a list of machines on any of which it occurred.
 */
export interface EventPattern {
  readonly kind: string
  readonly [field: string]: PatternValue
}

/** The changes of keys. On a host of the discovery service, they are the registrations. */
const KEY_CHANGES: ReadonlySet<string> = new Set(['store.changed', 'store.expired', 'kv.changed'])

/**
 * Returns true for an event that reaches only a pattern which names its host. The discovery service
 * runs an etcd of its own, whose elections and exits are not those of the cluster under test.
 */
export const isInternalToService = ({ machine, event }: ObservedEvent): boolean =>
  isDiscoveryHost(machine) && !KEY_CHANGES.has(event.kind)

export function matchesPattern(pattern: EventPattern, record: ObservedEvent): boolean {
  if (record.event.kind !== pattern.kind) return false
  if (pattern.machine === undefined && isInternalToService(record)) return false
  return Object.keys(pattern).every((field) => matchesField(pattern, field, record))
}

export function matchesField(pattern: EventPattern, field: string, record: ObservedEvent): boolean {
  const expected = pattern[field]
  if (expected === undefined) return true
  // The `id` of a `heal`, `send` or `disconnect` names an earlier step, so either name matches.
  if (field === 'action.id' && matchesValue(expected, fieldOf(record, 'action.stepName')))
    return true
  return field === 'machine' && Array.isArray(expected)
    ? expected.includes(record.machine)
    : matchesValue(expected, fieldOf(record, field))
}

/**
 * Returns the names in a pattern's `machine` field. Returns none if the field holds a condition
 * such as `contains`.
 */
export const listMachines = ({
  machine,
}: {
  readonly [field: string]: unknown
}): readonly string[] => [machine].flat().filter((name) => typeof name === 'string')

/** Replaces each name in the `machine` of a pattern with one name or a list of names. */
export function renameMachines(
  pattern: EventPattern,
  rename: (name: string) => string | readonly string[],
): EventPattern {
  const { machine } = pattern
  if (typeof machine === 'string') return { ...pattern, machine: rename(machine) }
  if (!Array.isArray(machine)) return pattern
  return { ...pattern, machine: listMachines(pattern).flatMap((name) => rename(name)) }
}

/** Formats a pattern for messages: `discovery.registered on m1 with url "http://..."`. */
export function formatPattern(pattern: EventPattern): string {
  const { kind, machine } = pattern
  const location = machine === undefined ? '' : ` on ${formatValue(machine)}`
  return `${kind}${location}${formatPatternFields(pattern)}`
}

/** Formats the fields other than the kind and the machine as ` with term 2`. Empty if there are none. */
export function formatPatternFields({ kind, machine, ...others }: EventPattern): string {
  const rest = Object.entries(others).map(
    ([field, expected]) => `${field} ${formatValue(expected)}`,
  )
  return rest.length === 0 ? '' : ` with ${rest.join(', ')}`
}

/** Returns the value that a field of a pattern refers to. */
export function fieldOf(record: ObservedEvent, field: string): unknown {
  if (field === 'machine') return record.machine
  let value: unknown = record.event
  for (const part of field.split('.')) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, part)) return undefined
    value = Reflect.get(value, part)
  }
  return value
}

export function matchesValue(expected: PatternValue, value: unknown): boolean {
  if (typeof expected !== 'object' || expected === null) return expected === value
  if ('contains' in expected) return contains(value, expected.contains)
  if ('matches' in expected) {
    const isText = typeof value === 'string' || typeof value === 'number'
    return isText && compile(expected.matches)?.test(String(value)) === true
  }
  return isSameList(expected, value)
}

function contains(value: unknown, part: string | number): boolean {
  if (typeof value === 'string') return value.includes(String(part))
  return Array.isArray(value) && value.includes(part)
}

function isSameList(expected: readonly (string | number)[], value: unknown): boolean {
  if (!Array.isArray(value) || value.length !== expected.length) return false
  return expected.every((element, index) => element === value[index])
}

/** Returns undefined if the regular expression is invalid. */
function compile(source: string): RegExp | undefined {
  try {
    return new RegExp(source)
  } catch {
    return undefined
  }
}

function formatValue(expected: PatternValue): string {
  if (typeof expected !== 'object' || expected === null) return JSON.stringify(expected)
  if ('contains' in expected) return `containing ${JSON.stringify(expected.contains)}`
  if ('matches' in expected) return `matching /${expected.matches}/`
  return JSON.stringify(expected)
}
