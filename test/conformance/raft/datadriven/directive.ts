import { UsageError } from './usage-error.ts'

/** One argument of a command: `key`, `key=value` or `key=(first, second)`. */
export interface Argument {
  readonly key: string
  /** Empty for a bare key. `key=` and `key=()` have one empty string. */
  readonly values: readonly string[]
}

/** One test case in a datadriven file: a command, its input and its expected output. */
export interface Directive {
  /** The 1-based line number of the command. */
  readonly line: number
  readonly command: string
  /** In source order. Keys may repeat. */
  readonly args: readonly Argument[]
  /** The input lines, joined by newlines and then trimmed. */
  readonly input: string
  /** The expected output. Ends in a newline unless it is empty. */
  readonly expected: string
  /** The command's source text, with continuation lines joined. */
  readonly source: string
}

const INTEGER = /^[+-]?\d+$/
const TRUE = ['1', 't', 'T', 'TRUE', 'true', 'True']
const FALSE = ['0', 'f', 'F', 'FALSE', 'false', 'False']

/** @throws {UsageError} if the text is not a decimal integer from 0 to 2^53 - 1. */
export function parseCount(text: string): number {
  const value = INTEGER.test(text) ? Number(text) : Number.NaN
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new UsageError(`"${text}" is not a number from 0`)
  }
  return value
}

/** Parses a boolean like Go's `strconv.ParseBool`. @throws {UsageError} for invalid input. */
export function parseBoolean(text: string): boolean {
  if (TRUE.includes(text)) return true
  if (FALSE.includes(text)) return false
  throw new UsageError(`"${text}" is neither true nor false`)
}

/** @throws {UsageError} if the command has no argument at this 0-based position. */
export function argumentAt(directive: Directive, position: number): Argument {
  const argument = directive.args[position]
  if (argument === undefined) throw new UsageError(`argument ${position + 1} is missing`)
  return argument
}

/** Returns the value of the first argument with this key. @throws {UsageError} if there is none. */
export function requiredValue(directive: Directive, key: string): string {
  const value = directive.args.find((argument) => argument.key === key)?.values[0]
  if (value === undefined) throw new UsageError(`${key}= is missing`)
  return value
}

/** Flattens arguments into key-value pairs in source order. Bare keys are skipped. */
export function keyedValues(
  args: readonly Argument[],
): readonly { readonly key: string; readonly value: string }[] {
  return args.flatMap(({ key, values }) => values.map((value) => ({ key, value })))
}
