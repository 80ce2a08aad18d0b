import { decodeBase64 } from './decode-content.ts'
import { CORE_TAG_PREFIX, type LibyamlScalar } from './yaml-node.ts'
import { type ImplicitValue, implicitValue } from './yaml-types.ts'

/** A value without a schema, as the validator sees it. */
export type YamlValue =
  | ImplicitValue
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'list'; readonly items: readonly YamlValue[] }
  | { readonly kind: 'map'; readonly entries: ReadonlyMap<string, YamlValue> }

/**
 * What an unquoted scalar means to the library: `yes` is true and `0744` octal, as in YAML 1.1; `12:30` is text,
 * though that counts in sixties there.
 *
 * Source: coreos/yaml (go-yaml v1), resolve.go, resolve.
 */
export function resolveScalar(scalar: Pick<LibyamlScalar, 'text' | 'isPlain' | 'tag'>): YamlValue {
  const { text, isPlain, tag } = scalar
  const string: YamlValue = { kind: 'string', value: text }
  if (isBinary(scalar)) {
    const decoded = decodeBase64(text)
    return decoded.kind === 'decoded' ? { kind: 'string', value: decoded.content } : string
  }
  // A lone exclamation mark makes even a text in quotes a plain one.
  const isResolved = tag === '' ? isPlain : tag === '!' ? text !== '' : typeNamed(tag) !== undefined
  return (isResolved ? implicitValue(text, 'v1') : undefined) ?? string
}

/** True for a text whose tag says that it holds bytes in Base64. */
export function isBinary({ tag }: Pick<LibyamlScalar, 'tag'>): boolean {
  return tag === `${CORE_TAG_PREFIX}binary`
}

const TYPES = ['bool', 'int', 'float', 'null'] as const

/** The type that a tag promises, where the library holds it to that. */
function typeNamed(tag: string): (typeof TYPES)[number] | undefined {
  return TYPES.find((type) => tag === CORE_TAG_PREFIX + type)
}

/**
 * What a tag promises and the text does not hold; undefined when all is well.
 *
 * Source: coreos/yaml (go-yaml v1), decode.go, scalar; resolve.go, resolve.
 */
export function brokenPromise(scalar: LibyamlScalar, value: YamlValue): string | undefined {
  const { text, tag } = scalar
  if (isBinary(scalar)) {
    const isWrong = decodeBase64(text).kind === 'failed'
    return isWrong ? '!!binary value contains invalid base64 data' : undefined
  }
  const type = typeNamed(tag)
  if (type === undefined || type === value.kind) return undefined
  return `cannot decode !!${value.kind === 'string' ? 'str' : value.kind} \`${text}\` as a !!${type}`
}
