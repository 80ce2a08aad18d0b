import type { YamlValue } from '../../../base/go/yaml-v1-scalar.ts'
import { compareStrings } from '../../../base/sorted.ts'
import type { ConfigFields, GoType } from './config-keys.ts'

/** The decoded fields as flag values, and Go's message for the first decoding error. */
export interface DecodedFields {
  readonly settings: ReadonlyMap<string, string>
  /** The paths of the keys that were given, but are not simulated and have no flag. */
  readonly notSimulated: readonly string[]
  readonly error: string | undefined
}

/** The Go struct that a document is decoded into. */
export interface GoStruct {
  readonly name: string
  readonly fields: ConfigFields
  /** Whether any scalar is accepted for a string field. */
  readonly isLenient: boolean
  /**
   * Whether a decoding error names the embedded struct that contains the field, as it does since Go
   * 1.24.
   */
  readonly namesEmbeddedStructs: boolean
}

/** The keys of `embed.configJSON`. The server's other keys belong to `embed.Config`. */
const CONFIG_JSON_KEY =
  /^(?:(?:listen-(?:peer|client|client-http)|initial-advertise-peer|advertise-client)-urls|cors|host-whitelist|feature-gates|.*-transport-security)$/

type Entries = ReadonlyMap<string, YamlValue>

/**
 * Decodes a YAML document the way Go decodes its JSON form. Keys are visited in byte order and
 * matched case-insensitively, and unknown keys are ignored. Decoding continues after an error, and
 * the first error is reported.
 *
 * Source: Go 1.19, encoding/json/decode.go, object and literalStore; sigs.k8s.io/yaml, Unmarshal.
 */
export function decodeFields(entries: Entries, root: GoStruct): DecodedFields {
  const settings = new Map<string, string>()
  const notSimulated: string[] = []
  let error: string | undefined
  const visit = (
    own: Entries,
    { name, fields }: Pick<GoStruct, 'name' | 'fields'>,
    parents: readonly string[],
  ) => {
    for (const [key, value] of inByteOrder(own)) {
      const field = fields.get(key.toLowerCase())
      if (field === undefined || value.kind === 'null') continue
      const path = [...parents, key.toLowerCase()]
      const fail = (mismatch: Omit<Mismatch, 'kind'>) => {
        const embedded = CONFIG_JSON_KEY.test(path[0] ?? '') ? 'configJSON' : 'Config'
        const where = [name, ...(root.namesEmbeddedStructs ? [embedded] : []), ...path]
        error ??= formatUnmarshalError(mismatch, `struct field ${where.join('.')}`)
      }
      if (field.kind === 'not-simulated') notSimulated.push([...parents, key].join('.'))
      else if (field.kind === 'flag') {
        const decoded = decode(value, field.type, root.isLenient)
        if (decoded.kind === 'text') settings.set(field.flag, decoded.text)
        else fail(decoded)
      } else if (value.kind === 'map')
        visit(value.entries, { name: field.type.replace(/.*\./, ''), fields: field.fields }, path)
      else fail({ found: jsonTypeName(value), type: field.type })
    }
  }
  visit(entries, root, [])
  return { settings, notSimulated, error }
}

function inByteOrder(entries: Entries): readonly [string, YamlValue][] {
  return [...entries].sort(([a], [b]) => compareStrings(a, b))
}

interface Mismatch {
  readonly kind: 'mismatch'
  readonly found: string
  readonly type: string
}

type DecodedValue = { readonly kind: 'text'; readonly text: string } | Mismatch

/** Formats Go's type mismatch error. `where` is `value` or a struct field. */
export function formatUnmarshalError(
  { found, type }: Omit<Mismatch, 'kind'>,
  where: string,
): string {
  const detail = `cannot unmarshal ${found} into Go ${where} of type ${type}`
  return `error unmarshaling JSON: while decoding JSON: json: ${detail}`
}

/** Returns the JSON type name that Go's decoder uses for a value. */
export function jsonTypeName(value: YamlValue): string {
  switch (value.kind) {
    case 'list':
      return 'array'
    case 'map':
      return 'object'
    case 'int':
    case 'float':
      return 'number'
    default:
      return value.kind
  }
}

function decode(value: YamlValue, type: GoType, isLenient: boolean): DecodedValue {
  const typeError: Mismatch = { kind: 'mismatch', found: jsonTypeName(value), type }
  switch (type) {
    case 'string':
      if (value.kind === 'string') return { kind: 'text', text: value.value }
      if (!isLenient || value.kind === 'list' || value.kind === 'map') return typeError
      return { kind: 'text', text: 'value' in value ? String(value.value) : '' }
    case '[]string': {
      if (value.kind !== 'list') return typeError
      const bad = value.items.find((item) => item.kind !== 'string' && item.kind !== 'null')
      if (bad !== undefined) return { ...typeError, found: jsonTypeName(bad), type: 'string' }
      const strings = value.items.map((item) => (item.kind === 'string' ? item.value : ''))
      return { kind: 'text', text: strings.join(',') }
    }
    case 'bool':
      return value.kind === 'bool' ? { kind: 'text', text: String(value.value) } : typeError
    default:
      if (value.kind !== 'int' && value.kind !== 'float') return typeError
      if (!fits(value.value, type)) return { ...typeError, found: `number ${value.value}` }
      return { kind: 'text', text: `${BigInt(value.value)}${type === 'time.Duration' ? 'ns' : ''}` }
  }
}

function fits(value: number, type: GoType): boolean {
  if (!Number.isInteger(value)) return false
  if (type === 'uint32') return value >= 0 && value < 2 ** 32
  return type.startsWith('uint')
    ? value >= 0 && value <= 2 ** 64
    : value >= -(2 ** 63) && value < 2 ** 63
}
