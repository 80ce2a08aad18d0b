import { parseGoFloat, parseGoInteger } from './number.ts'
import { CORE_TAG_PREFIX, type LibyamlScalar } from './yaml-node.ts'

/** What a scalar means to Go's YAML library: its short tag, and its value where that is not the text. */
export type GoYamlScalar =
  | { readonly kind: 'null'; readonly tag: '!!null' }
  | { readonly kind: 'bool'; readonly tag: '!!bool'; readonly value: boolean }
  | { readonly kind: 'number'; readonly tag: '!!int' | '!!float'; readonly value: number }
  | { readonly kind: 'string'; readonly tag: string }

export type ScalarResult =
  | { readonly kind: 'scalar'; readonly scalar: GoYamlScalar }
  /** A tag that promises what the text does not hold. */
  | { readonly kind: 'failed'; readonly message: string }

const RESOLVABLE = new Set(['!!str', '!!bool', '!!int', '!!float', '!!null', '!!timestamp'])

const WORDS: ReadonlyMap<string, GoYamlScalar> = new Map([
  ...words(['true', 'True', 'TRUE'], { kind: 'bool', tag: '!!bool', value: true }),
  ...words(['false', 'False', 'FALSE'], { kind: 'bool', tag: '!!bool', value: false }),
  ...words(['', '~', 'null', 'Null', 'NULL'], { kind: 'null', tag: '!!null' }),
  ...words(['.nan', '.NaN', '.NAN'], float(Number.NaN)),
  ...words(['.inf', '.Inf', '.INF', '+.inf', '+.Inf', '+.INF'], float(Number.POSITIVE_INFINITY)),
  ...words(['-.inf', '-.Inf', '-.INF'], float(Number.NEGATIVE_INFINITY)),
])

function words(texts: readonly string[], scalar: GoYamlScalar): [string, GoYamlScalar][] {
  return texts.map((text) => [text, scalar])
}

function float(value: number): GoYamlScalar {
  return { kind: 'number', tag: '!!float', value }
}

/** A tag as messages have it: `!!int`; a tag of one's own stays as it is written. */
export function shortTag(tag: string): string {
  return tag.startsWith(CORE_TAG_PREFIX) ? `!!${tag.slice(CORE_TAG_PREFIX.length)}` : tag
}

/**
 * Resolves a scalar as the third release does: `yes` is text (a boolean field takes it all the same),
 * `0644` is octal, `1:30` is text.
 *
 * Source: go-yaml v3.0.1, resolve.go, resolve; decode.go, indicatedString.
 */
export function resolveGoYaml({ text, isPlain, tag: given }: LibyamlScalar): ScalarResult {
  const tag = given === '!' ? '' : shortTag(given)
  if (tag === '' && !isPlain) return resolved({ kind: 'string', tag: '!!str' })
  if (tag !== '' && !RESOLVABLE.has(tag)) return resolved({ kind: 'string', tag })
  if (tag === '!!str') return resolved({ kind: 'string', tag })
  const scalar = resolvePlain(text, tag === '' || tag === '!!timestamp')
  if (tag === '' || scalar.tag === tag) return resolved(scalar)
  if (tag === '!!float' && scalar.kind === 'number') return resolved(float(scalar.value))
  const message = `yaml: cannot decode ${scalar.tag} \`${text}\` as a ${tag}`
  return { kind: 'failed', message }
}

const resolved = (scalar: GoYamlScalar): ScalarResult => ({ kind: 'scalar', scalar })

function resolvePlain(text: string, maybeTimestamp: boolean): GoYamlScalar {
  const word = WORDS.get(text)
  if (word !== undefined) return word
  if (!/^[-+.0-9]/.test(text)) return text === '<<' ? { kind: 'string', tag: '!!merge' } : STRING
  if (maybeTimestamp && isTimestamp(text)) return { kind: 'string', tag: '!!timestamp' }
  const plain = text.startsWith('.') ? text : text.replaceAll('_', '')
  const int = parseGoInteger(plain, true)
  if (int !== undefined) return { kind: 'number', tag: '!!int', value: int }
  const value = parseGoFloat(plain)
  return value === undefined ? STRING : float(value)
}

const STRING: GoYamlScalar = { kind: 'string', tag: '!!str' }

const TIMESTAMP =
  /^(\d{4})-(\d{1,2})-(\d{1,2})([Tt ](\d{1,2}):(\d{1,2}):(\d{1,2})(\.\d+)?(Z|[-+]\d{2}:\d{2})?)?$/

/** True for a day that the calendar has, alone or with a time. */
function isTimestamp(text: string): boolean {
  const match = TIMESTAMP.exec(text)
  if (match === null) return false
  const [year = 0, month = 0, day = 0, , hour = 0, minute = 0, second = 0] = match
    .slice(1)
    .map((part) => Number(part ?? 0))
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0)
  const days = month === 2 ? (isLeap ? 29 : 28) : [4, 6, 9, 11].includes(month) ? 30 : 31
  const isDay = month >= 1 && month <= 12 && day >= 1 && day <= days
  return isDay && hour < 24 && minute < 60 && second < 60
}

const TRUE_WORDS = new Set(['y', 'Y', 'yes', 'Yes', 'YES', 'on', 'On', 'ON'])
const FALSE_WORDS = new Set(['n', 'N', 'no', 'No', 'NO', 'off', 'Off', 'OFF'])

/**
 * What a boolean field makes of a scalar: also of `yes`, `off` and the like, even in quotes. Undefined
 * when it refuses it.
 *
 * Source: go-yaml v3.0.1, decode.go, scalar.
 */
export function booleanOf(scalar: GoYamlScalar, text: string): boolean | undefined {
  if (scalar.kind === 'bool') return scalar.value
  if (scalar.kind !== 'string') return undefined
  if (TRUE_WORDS.has(text)) return true
  return FALSE_WORDS.has(text) ? false : undefined
}
