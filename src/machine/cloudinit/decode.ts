import type {
  GoYamlDocument,
  GoYamlEntry,
  GoYamlNode,
  GoYamlScalarNode,
} from '../../base/go/yaml-node.ts'
import { MAX_YAML_DEPTH } from '../../base/go/yaml-node.ts'
import {
  hasBinaryTag,
  resolveScalarV1,
  validateScalarTag,
  type YamlValue,
} from '../../base/go/yaml-v1-scalar.ts'
import { findMergedMaps, isMergeKey } from '../../base/go/yaml-value.ts'
import type { CloudConfigSchema, ListSchema, StructSchema } from './schema.ts'

/** A value decoded against a schema. Parts that did not match the schema are omitted. */
export type TypedValue =
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'int'; readonly value: number }
  | { readonly kind: 'float64'; readonly value: number }
  | { readonly kind: 'bool'; readonly value: boolean }
  | TypedList
  | TypedStruct

export interface TypedList {
  readonly kind: 'list'
  readonly items: readonly TypedValue[]
}

/** Holds only the fields present in the document, in no particular order. */
export interface TypedStruct {
  readonly kind: 'struct'
  readonly fields: ReadonlyMap<string, TypedValue>
}

export interface DecodedDocument {
  readonly value: TypedStruct
  /** The go-yaml error, if decoding failed. */
  readonly problem: string | undefined
}

const EMPTY: TypedStruct = { kind: 'struct', fields: new Map() }
const MAX_NODES = 100_000

/**
 * Decodes a document against a schema, as go-yaml v1 unmarshals into a struct.
 *
 * Values of the wrong type are silently dropped. A repeated key replaces the earlier value, except
 * that two maps or two lists are merged. Values of unknown keys are never visited, so they cannot
 * cause errors. `-` in keys is read as `_`. A root that is not a map yields an empty struct.
 *
 * Source: coreos/yaml (go-yaml v1), decode.go, unmarshal.
 */
export function decodeWithSchema(document: GoYamlDocument, schema: StructSchema): DecodedDocument {
  if (document.root === null) return { value: EMPTY, problem: undefined }
  const decoder: Decoder = { document, open: new Set(), count: 0, depth: 0, problem: undefined }
  const typed = decodeNode(decoder, document.root, schema, undefined)
  const value = typed?.kind === 'struct' && decoder.problem === undefined ? typed : EMPTY
  return { value, problem: decoder.problem }
}

interface Decoder {
  readonly document: GoYamlDocument
  /** Aliases currently being expanded, for cycle detection. */
  readonly open: Set<string>
  count: number
  depth: number
  problem: string | undefined
}

/** Returns undefined on a type mismatch; the value is then treated as absent. */
function decodeNode(
  decoder: Decoder,
  node: GoYamlNode,
  schema: CloudConfigSchema,
  earlier: TypedValue | undefined,
): TypedValue | undefined {
  decoder.count += 1
  if (decoder.count > MAX_NODES || decoder.depth > MAX_YAML_DEPTH)
    decoder.problem ??= 'document contains excessive aliasing'
  if (decoder.problem !== undefined) return undefined
  decoder.depth += 1
  const typed = decodeByKind(decoder, node, schema, earlier)
  decoder.depth -= 1
  return typed
}

function decodeByKind(
  decoder: Decoder,
  node: GoYamlNode,
  schema: CloudConfigSchema,
  earlier: TypedValue | undefined,
): TypedValue | undefined {
  switch (node.kind) {
    case 'alias':
      return resolveAlias(decoder, node.name, (target) =>
        decodeNode(decoder, target, schema, earlier),
      )
    case 'scalar':
      return decodeScalar(decoder, node, schema)
    case 'list':
      return schema.kind === 'list' ? decodeList(decoder, node.items, schema, earlier) : undefined
    case 'map':
      return schema.kind === 'struct'
        ? decodeStruct(decoder, node.entries, schema, earlier)
        : undefined
  }
}

function resolveAlias(
  decoder: Decoder,
  name: string,
  use: (target: GoYamlNode) => TypedValue | undefined,
): TypedValue | undefined {
  const target = decoder.document.anchors.get(name)
  if (target === undefined) decoder.problem = `Unknown anchor '${name}' referenced`
  else if (decoder.open.has(name)) decoder.problem = `Anchor '${name}' value contains itself`
  if (target === undefined || decoder.problem !== undefined) return undefined
  decoder.open.add(name)
  const typed = use(target)
  decoder.open.delete(name)
  return typed
}

function decodeScalar(
  decoder: Decoder,
  scalar: GoYamlScalarNode,
  schema: CloudConfigSchema,
): TypedValue | undefined {
  const value = resolveScalarV1(scalar)
  decoder.problem = validateScalarTag(scalar, value)
  if (value.kind === 'null') return zeroValue(schema)
  return schema.kind === 'struct' || schema.kind === 'list'
    ? undefined
    : decodeLeaf(scalar, value, schema.kind)
}

function zeroValue(schema: CloudConfigSchema): TypedValue {
  switch (schema.kind) {
    case 'string':
      return { kind: 'string', value: '' }
    case 'bool':
      return { kind: 'bool', value: false }
    case 'list':
      return { kind: 'list', items: [] }
    case 'struct':
      return EMPTY
    default:
      return { kind: schema.kind, value: 0 }
  }
}

function decodeStruct(
  decoder: Decoder,
  entries: readonly GoYamlEntry[],
  schema: StructSchema,
  earlier: TypedValue | undefined,
): TypedStruct {
  let fields = new Map(earlier?.kind === 'struct' ? earlier.fields : [])
  for (const { key, value } of entries) {
    if (isMergeKey(key)) {
      for (const map of findMergedMaps(decoder, value)) {
        const merged = decodeNode(decoder, map, schema, { kind: 'struct', fields })
        if (merged?.kind === 'struct') fields = new Map(merged.fields)
      }
      continue
    }
    const keyText = decodeNode(decoder, key, { kind: 'string' }, undefined)
    if (keyText?.kind !== 'string') continue
    const name = keyText.value.replaceAll('-', '_')
    const field = schema.fields.get(name)
    if (field === undefined) continue
    const typed = decodeNode(decoder, value, field, fields.get(name))
    if (typed !== undefined) fields.set(name, typed)
  }
  return { kind: 'struct', fields }
}

function decodeList(
  decoder: Decoder,
  nodes: readonly GoYamlNode[],
  schema: ListSchema,
  earlier: TypedValue | undefined,
): TypedList {
  const items = earlier?.kind === 'list' ? [...earlier.items] : []
  for (const node of nodes) {
    const typed = decodeNode(decoder, node, schema.of, undefined)
    if (typed !== undefined) items.push(typed)
  }
  return { kind: 'list', items }
}

function decodeLeaf(
  scalar: GoYamlScalarNode,
  value: YamlValue,
  kind: 'string' | 'int' | 'bool' | 'float64',
): TypedValue | undefined {
  if (kind === 'string') {
    // A string option keeps the source text of any scalar: `010` stays "010".
    return {
      kind,
      value: hasBinaryTag(scalar) && value.kind === 'string' ? value.value : scalar.text,
    }
  }
  if (kind === 'bool') return value.kind === 'bool' ? { kind, value: value.value } : undefined
  if (value.kind !== 'int' && value.kind !== 'float') return undefined
  if (kind === 'float64') return { kind, value: value.value }
  return Math.abs(value.value) <= 2 ** 63 ? { kind, value: Math.trunc(value.value) } : undefined
}

/** Returns a string field, or an empty string if it is missing. */
export function stringField(struct: TypedStruct, name: string): string {
  const value = struct.fields.get(name)
  return value?.kind === 'string' ? value.value : ''
}

/** Returns a boolean field, or false if it is missing. */
export function boolField(struct: TypedStruct, name: string): boolean {
  const value = struct.fields.get(name)
  return value?.kind === 'bool' && value.value
}

/** Returns a struct field, or an empty struct if it is missing. */
export function structField(struct: TypedStruct, name: string): TypedStruct {
  const value = struct.fields.get(name)
  return value?.kind === 'struct' ? value : EMPTY
}

/** Returns a list-of-structs field, or an empty list if it is missing. */
export function structListField(struct: TypedStruct, name: string): readonly TypedStruct[] {
  const value = struct.fields.get(name)
  if (value?.kind !== 'list') return []
  return value.items.map((item) => (item.kind === 'struct' ? item : EMPTY))
}

/** Returns a list-of-strings field, or an empty list if it is missing. */
export function stringListField(struct: TypedStruct, name: string): readonly string[] {
  const value = struct.fields.get(name)
  if (value?.kind !== 'list') return []
  return value.items.map((item) => (item.kind === 'string' ? item.value : ''))
}
