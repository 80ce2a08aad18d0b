import type { Typed, TypedStruct } from '../cloudinit/decode.ts'
import type { ButaneStruct, ButaneType } from './butane-type.ts'

type Json = string | number | boolean | readonly Json[] | { readonly [name: string]: Json }

/**
 * A translated document as the JSON that Ignition reads, without a line end.
 *
 * Source: Butane 0.19.0, config/util/util.go, marshal; clarketm/json, which leaves empty structs out.
 */
export function ignitionJson(options: {
  readonly schema: ButaneStruct
  readonly config: TypedStruct
  /** "3.3.0". */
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
    if (json === undefined) return presence === 'required' ? [[camelCase(name), '']] : []
    const isZero = json === '' || json === 0
    return presence === 'plain' && isZero ? [] : [[camelCase(name), json]]
  })
  return Object.fromEntries(members)
}

/** Undefined for what is left out: nothing, an empty list, a struct with nothing in it. */
function valueJson(type: ButaneType, value: Typed | undefined): Json | undefined {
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

function listJson(type: ButaneType, items: readonly Typed[]): Json | undefined {
  if (items.length === 0) return undefined
  return items.map((item) => valueJson(type, item) ?? {})
}

/** A name of Butane's as Ignition has it: `ssh_authorized_keys` as `sshAuthorizedKeys`, `size_mib` as `sizeMiB`. */
export function camelCase(name: string): string {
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

/** JSON as Go writes it: what could end a script in a page is escaped, and so are some controls. */
function goJson(json: Json, isPretty: boolean): string {
  const plain = JSON.stringify(json, null, isPretty ? 2 : 0)
  return plain.replace(/\\.|[<>&\u2028\u2029]/g, (found) => ESCAPED.get(found) ?? found)
}
