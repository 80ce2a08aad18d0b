import { CORE_TAG_PREFIX, type GoYamlScalarNode } from './yaml-node.ts'
import { resolveImplicitValue } from './yaml-types.ts'

/** A scalar as resolved by go-yaml v3: its short tag and, for booleans and numbers, its value. */
export type ResolvedScalar =
  | { readonly kind: 'null'; readonly tag: '!!null' }
  | { readonly kind: 'bool'; readonly tag: '!!bool'; readonly value: boolean }
  | { readonly kind: 'number'; readonly tag: '!!int' | '!!float'; readonly value: number }
  | { readonly kind: 'string'; readonly tag: string }

export type ScalarResult =
  | { readonly kind: 'scalar'; readonly scalar: ResolvedScalar }
  /** The text does not match its explicit tag. */
  | { readonly kind: 'failed'; readonly message: string }

/** Tags that the text must agree with. Any other tag makes the scalar a string. */
const CHECKED_TAGS = new Set(['!!bool', '!!int', '!!float', '!!null', '!!timestamp'])

/** Abbreviates a core tag, as in `!!int`. Custom tags are returned unchanged. */
function shortYamlTag(tag: string): string {
  return tag.startsWith(CORE_TAG_PREFIX) ? `!!${tag.slice(CORE_TAG_PREFIX.length)}` : tag
}

/**
 * Resolves a scalar like go-yaml v3: `0644` is octal, and `1:30` and `yes` are strings (but see
 * `decodeYamlBool`).
 *
 * Source: go-yaml v3.0.1, resolve.go, resolve; decode.go, indicatedString.
 */
export function resolveScalarV3({ text, isPlain, tag }: GoYamlScalarNode): ScalarResult {
  const inferred = inferType(text)
  const implied = isPlain ? inferred.tag : '!!str'
  const declared = tag === '' || tag === '!' ? implied : shortYamlTag(tag)
  if (!CHECKED_TAGS.has(declared))
    return { kind: 'scalar', scalar: { kind: 'string', tag: declared } }
  const scalar: ResolvedScalar =
    inferred.kind === 'number' && declared === '!!float' ? { ...inferred, tag: declared } : inferred
  if (scalar.tag === declared) return { kind: 'scalar', scalar }
  const found = scalar.tag === '!!timestamp' ? '!!str' : scalar.tag
  return { kind: 'failed', message: `yaml: cannot decode ${found} \`${text}\` as a ${declared}` }
}

function inferType(text: string): ResolvedScalar {
  const implicit = resolveImplicitValue(text, 'v3')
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

/** Returns true for a valid calendar date, with or without a time. */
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
 * Decodes a scalar into a Go `bool` field, which also accepts YAML 1.1 values such as `yes` and
 * `off`, even when quoted. Returns undefined if the scalar is rejected.
 *
 * Source: go-yaml v3.0.1, decode.go, scalar.
 */
export function decodeYamlBool(scalar: ResolvedScalar, text: string): boolean | undefined {
  if (scalar.kind === 'bool') return scalar.value
  if (scalar.kind !== 'string') return undefined
  const implicit = resolveImplicitValue(text, 'v1')
  return implicit?.kind === 'bool' ? implicit.value : undefined
}
