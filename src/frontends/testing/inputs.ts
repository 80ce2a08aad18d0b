// The values that `check` passes to a body. One value serves several runs, a replay and a printed
// example, so no run may change it, and it has to be restored without JSON.

import * as fc from 'fast-check'
import { throwIssue } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { toEscape } from '../../base/text/escape.ts'
import { formatLiteral } from '../../base/text/format-literal.ts'
import { truncate } from '../../base/text/truncate.ts'
import { type Drawn, draw } from './fault-arbitrary.ts'

export interface Input {
  /** A seed and the position of each shrink, joined by colons, or else the index of an example. */
  readonly origin: string | number
  /** The value as a literal. */
  readonly text: string
  /** Returns a copy of the value for one run. */
  readonly create: () => unknown
  readonly listSimpler: () => readonly Input[]
}

/** With this factor, fast-check prefers a small or extreme value in one of three choices. */
const BIAS = 3
const MAX_SHOWN_LENGTH = 80

function generate(inputs: fc.Arbitrary<unknown>, path: string): Drawn<unknown> {
  const [seed, ...shrinks] = path.split(':')
  // The scenario and the faults of a case come from the same seed, and must be independent of its input.
  const first = draw(inputs, new Random(`input ${seed}`).between(0, 2 ** 31 - 1), BIAS)
  return shrinks.reduce(
    (drawn, index) => drawn.listSimpler()[Number(index)] ?? throwChangedInput(),
    first,
  )
}

export function throwChangedInput(): never {
  return throwIssue({
    code: 'TESTING_INPUT_CHANGED',
    message: 'The saved input cannot be restored, because "inputs" or "examples" has changed.',
    hint: 'Undo that change, or write the value as the "input" of an example.',
  })
}

/**
 * Generates the input with an `origin`.
 * @throws {SimError} TESTING_INPUT_NOT_DATA.
 */
export function drawInput(
  inputs: fc.Arbitrary<unknown>,
  path: string,
  { value, listSimpler } = generate(inputs, path),
): Input {
  return {
    ...toInput(value, path),
    listSimpler: () =>
      listSimpler().map((one, index) => drawInput(inputs, `${path}:${index}`, one)),
  }
}

/**
 * Returns an input that cannot be shrunk.
 * @throws {SimError} TESTING_INPUT_NOT_DATA.
 */
export function toInput(value: unknown, origin: Input['origin']): Input {
  const { text, copy } =
    readData(value) ??
    throwIssue({
      code: 'TESTING_INPUT_NOT_DATA',
      message: `An input must be plain data that can be copied and printed as a literal, but found ${truncate(fc.stringify(value), MAX_SHOWN_LENGTH)}.`,
      hint: 'Generate a description, such as the name of a command, and build the value in the body. For functions, classes or fc.commands, use fc.assert with simulate.',
    })
  return { origin, text, create: copy, listSimpler: () => [] }
}

/** A value that an expression can state. `copy` returns what `text` evaluates to. */
interface Data {
  readonly text: string
  readonly copy: () => unknown
}

/** The classes whose constructor takes the list of an instance's items. */
const COLLECTIONS = [
  ...[Map, Set, Int8Array, Int16Array, Int32Array, Uint8Array, Uint8ClampedArray, Uint16Array],
  ...[Uint32Array, Float32Array, Float64Array, BigInt64Array, BigUint64Array],
]

/** Returns undefined if a value contains a function, a symbol, a cycle or an instance of a custom class. */
function readData(value: unknown, parents: readonly unknown[] = []): Data | undefined {
  if (typeof value === 'function' || typeof value === 'symbol') return undefined
  if (typeof value !== 'object' || value === null)
    return { text: formatPrimitive(value), copy: () => value }
  if (parents.includes(value) || Object.getOwnPropertySymbols(value).length > 0) return undefined
  const read = (part: unknown) => readData(part, [...parents, value])
  const wrap = (start: string, part: unknown, create: (copy: never) => unknown) => {
    const data = read(part)
    return data && { text: `${start}${data.text})`, copy: () => create(data.copy() as never) }
  }
  const prototype = Object.getPrototypeOf(value)
  const type = COLLECTIONS.find((one) => one.prototype === prototype)
  if (type !== undefined)
    return wrap(`new ${type.name}(`, [...Object(value)], (all) => Reflect.construct(type, [all]))
  if (Buffer.isBuffer(value)) return wrap('Buffer.from(', [...value], Buffer.from)
  if (prototype === Date.prototype) return wrap('new Date(', Number(value), (ms) => new Date(ms))
  const isList = prototype === Array.prototype && Object.keys(value).length === Object(value).length
  // The objects of `fc.record` have no prototype, and are copied as ordinary ones.
  if (!isList && prototype !== Object.prototype && prototype !== null) return undefined
  const parts: (Data & { readonly key: string })[] = []
  for (const [key, part] of Object.entries(value)) {
    const data = read(part)
    if (data === undefined) return undefined
    parts.push({ ...data, key })
  }
  const texts = parts.map(({ key, text }) => (isList ? text : `${formatKey(key)}: ${text}`))
  if (isList) return { text: `[${texts.join(', ')}]`, copy: () => parts.map(({ copy }) => copy()) }
  return {
    text: texts.length === 0 ? '{}' : `{ ${texts.join(', ')} }`,
    copy: () => Object.fromEntries(parts.map(({ key, copy }) => [key, copy()])),
  }
}

function formatKey(key: string): string {
  if (key === '__proto__') return "['__proto__']"
  return /^[a-z]\w*$/i.test(key) ? key : formatPrimitive(key)
}

function formatPrimitive(value: unknown): string {
  if (typeof value !== 'string') return fc.stringify(value)
  if (/^[ -~]*$/.test(value)) return formatLiteral(value)
  // Other characters may not survive a terminal and the clipboard.
  return JSON.stringify(value).replace(/[^ -~]/g, toEscape)
}
