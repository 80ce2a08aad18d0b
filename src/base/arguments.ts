// Validates the arguments of the library's public functions. Test runners do not check types, so a
// caller can pass any value. Scenarios and steps are validated against their schema instead.

import { throwIssue } from './errors.ts'
import { isRecord } from './json.ts'
import { findClosestName } from './text/suggest.ts'
import { truncate } from './text/truncate.ts'

/** The values that an argument or option may have. */
export interface Rule {
  /**
   * Describes the accepted values, as a noun phrase that completes the error message "Pass ...".
   */
  readonly expected: string
  readonly accepts: (value: unknown) => boolean
  /** The rule for each item, if the value may be an array. */
  readonly item?: Rule | undefined
}

/** A rule for each key of an options type. The compiler checks that none is missing. */
export type OptionRules<Options> = Readonly<Record<keyof Options, Rule>>

const ofType = (type: string, expected: string): Rule => ({
  expected,
  accepts: (value) => typeof value === type,
})

export const STRING = ofType('string', 'a string')
export const NUMBER = ofType('number', 'a number')
export const BOOLEAN = ofType('boolean', 'true or false')
export const FUNCTION = ofType('function', 'a function')
export const OBJECT: Rule = {
  expected: 'an object',
  accepts: isRecord,
}
/**
 * A rule that accepts anything. Use it for a value that other code validates with a more specific
 * message.
 */
export const CHECKED_LATER: Rule = { expected: 'any value', accepts: () => true }

export const integer = (min: number, max = Number.MAX_SAFE_INTEGER): Rule => ({
  expected:
    max === Number.MAX_SAFE_INTEGER
      ? `an integer of at least ${min}`
      : `an integer from ${min} to ${max}`,
  accepts: (value) =>
    typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max,
})

export const oneOf = (...values: readonly unknown[]): Rule => ({
  expected: values.map(describeArgument).join(' or '),
  accepts: (value) => values.includes(value),
})

export const either = (...rules: readonly Rule[]): Rule => ({
  expected: rules.map(({ expected }) => expected).join(', or '),
  accepts: (value) => rules.some(({ accepts }) => accepts(value)),
  item: rules.find(({ item }) => item)?.item,
})

export const listOf = (item: Rule): Rule => ({
  expected: `an array in which each item is ${item.expected}`,
  accepts: (value) => Array.isArray(value) && [...value].every(item.accepts),
  item,
})

/** Accepts an object that has at least these fields. */
export const objectWith = (fields: Readonly<Record<string, Rule>>): Rule => ({
  expected: `an object with ${Object.entries(fields)
    .map(([name, { expected }]) => `${name} (${expected})`)
    .join(', ')}`,
  accepts: (value) =>
    OBJECT.accepts(value) &&
    Object.entries(fields).every(([name, { accepts }]) =>
      accepts(Reflect.get(Object(value), name)),
    ),
})

/**
 * Throws unless `value` satisfies a rule.
 * @param name The argument and its function, such as "body of simulate".
 * @throws {SimError} BAD_ARGUMENT.
 */
export function requireArgument(name: string, value: unknown, rule: Rule): void {
  if (rule.accepts(value)) return
  const { item } = rule
  if (item !== undefined && Array.isArray(value))
    for (const [index, one] of value.entries())
      if (!item.accepts(one))
        throwInvalid(`item at index ${index} of ${name}`, describeItem(one), item)
  throwInvalid(name, describeArgument(value), rule)
}

function throwInvalid(name: string, value: string, { expected }: Rule): never {
  return throwIssue({
    code: 'BAD_ARGUMENT',
    message: `Invalid ${name}: ${value}.`,
    hint: `Pass ${expected}.`,
  })
}

/** The items of a list are often all objects, so their keys tell them apart. */
function describeItem(value: unknown): string {
  const keys = isRecord(value) ? Object.keys(value).join(', ') : ''
  return keys === '' ? describeArgument(value) : `{ ${truncate(keys, 60)} }`
}

/**
 * Checks the names and values of options. An option whose value is undefined counts as absent.
 * @param callee The function that takes the options, for the error message.
 * @throws {SimError} BAD_ARGUMENT, UNKNOWN_OPTION.
 */
export function validateOptions<Options extends object>(
  callee: string,
  options: Options,
  rules: OptionRules<NoInfer<Options>>,
): void {
  const known: Readonly<Record<string, Rule>> = rules
  if (typeof options === 'function') {
    throwIssue({
      code: 'BAD_ARGUMENT',
      message: `Found a function in place of the options of ${callee}.`,
      hint: 'Check the order of the arguments. Pass {} if you need no options.',
    })
  }
  if (!OBJECT.accepts(options)) {
    throwIssue({
      code: 'BAD_ARGUMENT',
      message: `The options of ${callee} are not an object.`,
      hint: `Pass {} or an object with some of ${Object.keys(known).join(', ')}.`,
    })
  }
  for (const [name, value] of Object.entries(options)) {
    const rule =
      (Object.hasOwn(known, name) ? known[name] : undefined) ??
      throwUnknownOption(callee, name, Object.keys(known))
    if (value !== undefined) requireArgument(`option "${name}" of ${callee}`, value, rule)
  }
}

function throwUnknownOption(callee: string, name: string, names: readonly string[]): never {
  const suggestion = findClosestName(name, names)
  return throwIssue({
    code: 'UNKNOWN_OPTION',
    message: `Unknown option "${name}" of ${callee}.`,
    hint: suggestion ? `Did you mean "${suggestion}"?` : `Use one of ${names.join(', ')}.`,
  })
}

/** Describes any value for an error message, without calling its methods. */
export function describeArgument(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(truncate(value, 60))
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  return Array.isArray(value) ? 'an array' : 'an object'
}

export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof Object(value).then === 'function'

/**
 * Rejects a promise as the result of a user's function that must be synchronous.
 * @param describe Names the function, and says how to fix it.
 * @throws {SimError} EXTENSION_FAILED.
 */
export function rejectPromise(
  result: unknown,
  describe: () => { readonly subject: string; readonly hint: string },
): void {
  if (!isThenable(result)) return
  // An unhandled rejection would hide the error below.
  result.then(undefined, () => undefined)
  const { subject, hint } = describe()
  throwIssue({ code: 'EXTENSION_FAILED', message: `${subject} returned a promise.`, hint })
}
