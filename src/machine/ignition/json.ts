import type { TypedStruct, TypedValue } from '../cloudinit/decode.ts'
import type { ButaneStruct, ButaneType } from './butane-type.ts'

type Json = string | number | boolean | readonly Json[] | { readonly [name: string]: Json }

/**
 * Serializes a translated config as Ignition JSON, without a trailing newline.
 *
 * Source: Butane 0.19.0, config/util/util.go, marshal; clarketm/json, which omits empty structs.
 */
export function serializeIgnitionConfig(options: {
  readonly schema: ButaneStruct
  readonly config: TypedStruct
  /** The Ignition spec version, e.g. "3.3.0". */
  readonly version: string
  readonly isPretty: boolean
}): string {
  const { schema, config, version, isPretty } = options
  const { ignition, ...rest } = structJson(schema, config)
  const written = { ignition: { ...asObject(ignition), version }, ...rest }
  return goJson(written, isPretty)
}

type JsonObject = { readonly [name: string]: Json }

const asObject = (json: Json | undefined): JsonObject =>
  typeof json === 'object' && !isList(json) ? json : {}

const isList = (json: Json): json is readonly Json[] => Array.isArray(json)

function structJson(type: ButaneStruct, struct: TypedStruct): JsonObject {
  const members = type.fields.flatMap(({ name, type: of, presence }): [string, Json][] => {
    const json = valueJson(of, struct.fields.get(name))
    if (json === undefined) return presence === 'required' ? [[toIgnitionKey(name), '']] : []
    const isZero = json === '' || json === 0
    return presence === 'plain' && isZero ? [] : [[toIgnitionKey(name), json]]
  })
  return Object.fromEntries(members)
}

/** Returns undefined for values that are omitted: unset fields, empty lists and empty structs. */
function valueJson(type: ButaneType, value: TypedValue | undefined): Json | undefined {
  if (value === undefined) return undefined
  switch (value.kind) {
    case 'struct': {
      if (type.kind !== 'struct') return undefined
      const json = structJson(type, value)
      return Object.keys(json).length === 0 ? undefined : json
    }
    case 'list':
      return type.kind === 'list' ? listJson(type.of, value.items) : undefined
    default:
      return value.value
  }
}

function listJson(type: ButaneType, items: readonly TypedValue[]): Json | undefined {
  if (items.length === 0) return undefined
  return items.map((item) => valueJson(type, item) ?? {})
}

/**
 * Converts a Butane key to its Ignition spelling: `ssh_authorized_keys` to `sshAuthorizedKeys`,
 * `size_mib` to `sizeMiB`.
 */
export function toIgnitionKey(name: string): string {
  return name
    .replace(/_mib$/, 'MiB')
    .replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase())
}

const ESCAPED: ReadonlyMap<string, string> = new Map([
  ['<', '\\u003c'],
  ['>', '\\u003e'],
  ['&', '\\u0026'],
  ['\u2028', '\\u2028'],
  ['\u2029', '\\u2029'],
  ['\\b', '\\u0008'],
  ['\\f', '\\u000c'],
])

/** Serializes JSON with Go's escaping of HTML-sensitive characters and control characters. */
function goJson(json: Json, isPretty: boolean): string {
  const plain = JSON.stringify(json, null, isPretty ? 2 : 0)
  return plain.replace(/\\.|[<>&\u2028\u2029]/g, (found) => ESCAPED.get(found) ?? found)
}
