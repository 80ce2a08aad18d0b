import { CORE_TAG_PREFIX, type LibyamlScalar } from './yaml-node.ts'
import { implicitValue } from './yaml-types.ts'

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

/** Tags that the text must agree with. Any other tag makes the scalar a string. */
const CHECKED_TAGS = new Set(['!!bool', '!!int', '!!float', '!!null', '!!timestamp'])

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
export function resolveGoYaml({ text, isPlain, tag }: LibyamlScalar): ScalarResult {
  const inferred = inferType(text)
  const implied = isPlain ? inferred.tag : '!!str'
  const declared = tag === '' || tag === '!' ? implied : shortTag(tag)
  if (!CHECKED_TAGS.has(declared))
    return { kind: 'scalar', scalar: { kind: 'string', tag: declared } }
  const scalar: GoYamlScalar =
    inferred.kind === 'number' && declared === '!!float' ? { ...inferred, tag: declared } : inferred
  if (scalar.tag === declared) return { kind: 'scalar', scalar }
  const found = scalar.tag === '!!timestamp' ? '!!str' : scalar.tag
  return { kind: 'failed', message: `yaml: cannot decode ${found} \`${text}\` as a ${declared}` }
}

function inferType(text: string): GoYamlScalar {
  const implicit = implicitValue(text, 'v3')
  switch (implicit?.kind) {
    case 'null':
      return { kind: 'null', tag: '!!null' }
    case 'bool':
      return { ...implicit, tag: '!!bool' }
    case 'int':
    case 'float':
      return { kind: 'number', tag: `!!${implicit.kind}`, value: implicit.value }
    case undefined:
      if (text === '<<') return { kind: 'string', tag: '!!merge' }
      return { kind: 'string', tag: isTimestamp(text) ? '!!timestamp' : '!!str' }
  }
}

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

/**
 * What a boolean field makes of a scalar: also of `yes`, `off` and the like, even in quotes. Undefined
 * when it refuses it.
 *
 * Source: go-yaml v3.0.1, decode.go, scalar.
 */
export function booleanOf(scalar: GoYamlScalar, text: string): boolean | undefined {
  if (scalar.kind === 'bool') return scalar.value
  if (scalar.kind !== 'string') return undefined
  const implicit = implicitValue(text, 'v1')
  return implicit?.kind === 'bool' ? implicit.value : undefined
}
