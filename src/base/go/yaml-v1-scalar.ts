import { decodeBase64 } from './base64.ts'
import { CORE_TAG_PREFIX, type GoYamlScalarNode } from './yaml-node.ts'
import { type ImplicitValue, resolveImplicitValue } from './yaml-types.ts'

/** A YAML value decoded without a target type, as coreos-cloudinit's validator does. */
export type YamlValue =
  | ImplicitValue
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'list'; readonly items: readonly YamlValue[] }
  | { readonly kind: 'map'; readonly entries: ReadonlyMap<string, YamlValue> }

/**
 * Resolves a scalar like go-yaml v1. As in YAML 1.1, `yes` is true and `0744` is octal; unlike
 * there, `12:30` is a string and not a base 60 number.
 *
 * Source: coreos/yaml (go-yaml v1), resolve.go, resolve.
 */
export function resolveScalarV1(
  scalar: Pick<GoYamlScalarNode, 'text' | 'isPlain' | 'tag'>,
): YamlValue {
  const { text, isPlain, tag } = scalar
  const string: YamlValue = { kind: 'string', value: text }
  if (hasBinaryTag(scalar)) {
    const decoded = decodeBase64(text)
    return decoded.kind === 'decoded' ? { kind: 'string', value: decoded.content } : string
  }
  // With the non-specific tag `!`, even a quoted scalar is resolved like a plain one.
  const isResolved =
    tag === '' ? isPlain : tag === '!' ? text !== '' : typeForTag(tag) !== undefined
  return (isResolved ? resolveImplicitValue(text, 'v1') : undefined) ?? string
}

/** Returns true for a scalar tagged `!!binary`, whose text is Base64. */
export function hasBinaryTag({ tag }: Pick<GoYamlScalarNode, 'tag'>): boolean {
  return tag === `${CORE_TAG_PREFIX}binary`
}

const TYPES = ['bool', 'int', 'float', 'null'] as const

/** Returns the type that a tag requires, if go-yaml enforces that tag. */
function typeForTag(tag: string): (typeof TYPES)[number] | undefined {
  return TYPES.find((type) => tag === CORE_TAG_PREFIX + type)
}

/**
 * Returns go-yaml's error message if a scalar does not match its explicit tag; otherwise undefined.
 *
 * Source: coreos/yaml (go-yaml v1), decode.go, scalar; resolve.go, resolve.
 */
export function validateScalarTag(scalar: GoYamlScalarNode, value: YamlValue): string | undefined {
  const { text, tag } = scalar
  if (hasBinaryTag(scalar)) {
    const isInvalid = decodeBase64(text).kind === 'failed'
    return isInvalid ? '!!binary value contains invalid base64 data' : undefined
  }
  const type = typeForTag(tag)
  if (type === undefined || type === value.kind) return undefined
  return `cannot decode !!${value.kind === 'string' ? 'str' : value.kind} \`${text}\` as a !!${type}`
}
