import type {
  LibyamlDocument,
  LibyamlEntry,
  LibyamlNode,
  LibyamlScalar,
} from '../../base/go/yaml-node.ts'
import { MAX_DEPTH } from '../../base/go/yaml-node.ts'
import {
  brokenPromise,
  isBinary,
  resolveScalar,
  type YamlValue,
} from '../../base/go/yaml-scalar.ts'
import { isMerge, mergedMaps } from '../../base/go/yaml-value.ts'
import type { ListSchema, Schema, StructSchema } from './schema.ts'

/** A value that fits its schema; what did not fit is left out. */
export type Typed =
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'int'; readonly value: number }
  | { readonly kind: 'float64'; readonly value: number }
  | { readonly kind: 'bool'; readonly value: boolean }
  | TypedList
  | TypedStruct

export interface TypedList {
  readonly kind: 'list'
  readonly items: readonly Typed[]
}

/** Only the fields that were given, by name, in no particular order. */
export interface TypedStruct {
  readonly kind: 'struct'
  readonly fields: ReadonlyMap<string, Typed>
}

/** A document fitted into a schema. */
export interface Fitted {
  readonly value: TypedStruct
  /** Why the library refuses the document on the way, in its words; undefined when it does not. */
  readonly problem: string | undefined
}

const EMPTY: TypedStruct = { kind: 'struct', fields: new Map() }
const MAX_NODES = 100_000

/**
 * Fits a document into a schema as Go's YAML library fills a struct: what does not fit is dropped
 * silently, a later key replaces an earlier one, and of two maps or two lists under one key both are taken.
 * What the schema has no place for is never looked at, so that nothing can be wrong with it.
 *
 * Keys have `-` turned into `_` first. A root that is no map gives an empty struct.
 *
 * Source: coreos/yaml (go-yaml v1), decode.go, unmarshal.
 */
export function fitDocument(document: LibyamlDocument, schema: StructSchema): Fitted {
  if (document.root === null) return { value: EMPTY, problem: undefined }
  const fitting: Fitting = { document, open: new Set(), count: 0, depth: 0, problem: undefined }
  const typed = fitNode(fitting, document.root, schema, undefined)
  const value = typed?.kind === 'struct' && fitting.problem === undefined ? typed : EMPTY
  return { value, problem: fitting.problem }
}

interface Fitting {
  readonly document: LibyamlDocument
  /** Names of the aliases that are being followed. */
  readonly open: Set<string>
  count: number
  depth: number
  problem: string | undefined
}

/** Undefined when the value does not fit: it is as if it were not there. */
function fitNode(
  fitting: Fitting,
  node: LibyamlNode,
  schema: Schema,
  earlier: Typed | undefined,
): Typed | undefined {
  fitting.count += 1
  if (fitting.count > MAX_NODES || fitting.depth > MAX_DEPTH)
    fitting.problem ??= 'document contains excessive aliasing'
  if (fitting.problem !== undefined) return undefined
  fitting.depth += 1
  const typed = fitContent(fitting, node, schema, earlier)
  fitting.depth -= 1
  return typed
}

function fitContent(
  fitting: Fitting,
  node: LibyamlNode,
  schema: Schema,
  earlier: Typed | undefined,
): Typed | undefined {
  switch (node.kind) {
    case 'alias':
      return followed(fitting, node.name, (target) => fitNode(fitting, target, schema, earlier))
    case 'scalar':
      return fitScalar(fitting, node, schema)
    case 'list':
      return schema.kind === 'list' ? fitList(fitting, node.items, schema, earlier) : undefined
    case 'map':
      return schema.kind === 'struct'
        ? fitStruct(fitting, node.entries, schema, earlier)
        : undefined
  }
}

function followed(
  fitting: Fitting,
  name: string,
  use: (target: LibyamlNode) => Typed | undefined,
): Typed | undefined {
  const target = fitting.document.anchors.get(name)
  if (target === undefined) fitting.problem = `Unknown anchor '${name}' referenced`
  else if (fitting.open.has(name)) fitting.problem = `Anchor '${name}' value contains itself`
  if (target === undefined || fitting.problem !== undefined) return undefined
  fitting.open.add(name)
  const typed = use(target)
  fitting.open.delete(name)
  return typed
}

function fitScalar(fitting: Fitting, scalar: LibyamlScalar, schema: Schema): Typed | undefined {
  const value = resolveScalar(scalar)
  fitting.problem = brokenPromise(scalar, value)
  if (value.kind === 'null') return zero(schema)
  return schema.kind === 'struct' || schema.kind === 'list'
    ? undefined
    : fitLeaf(scalar, value, schema.kind)
}

function zero(schema: Schema): Typed {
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

function fitStruct(
  fitting: Fitting,
  entries: readonly LibyamlEntry[],
  schema: StructSchema,
  earlier: Typed | undefined,
): TypedStruct {
  let fields = new Map(earlier?.kind === 'struct' ? earlier.fields : [])
  for (const { key, value } of entries) {
    if (isMerge(key)) {
      for (const map of mergedMaps(fitting, value)) {
        const merged = fitNode(fitting, map, schema, { kind: 'struct', fields })
        if (merged?.kind === 'struct') fields = new Map(merged.fields)
      }
      continue
    }
    const keyText = fitNode(fitting, key, { kind: 'string' }, undefined)
    if (keyText?.kind !== 'string') continue
    const name = keyText.value.replaceAll('-', '_')
    const field = schema.fields.get(name)
    if (field === undefined) continue
    const typed = fitNode(fitting, value, field, fields.get(name))
    if (typed !== undefined) fields.set(name, typed)
  }
  return { kind: 'struct', fields }
}

function fitList(
  fitting: Fitting,
  nodes: readonly LibyamlNode[],
  schema: ListSchema,
  earlier: Typed | undefined,
): TypedList {
  const items = earlier?.kind === 'list' ? [...earlier.items] : []
  for (const node of nodes) {
    const typed = fitNode(fitting, node, schema.of, undefined)
    if (typed !== undefined) items.push(typed)
  }
  return { kind: 'list', items }
}

function fitLeaf(
  scalar: LibyamlScalar,
  value: YamlValue,
  kind: 'string' | 'int' | 'bool' | 'float64',
): Typed | undefined {
  if (kind === 'string') {
    // A text option takes the source text of whatever is written: `010` stays "010".
    return { kind, value: isBinary(scalar) && value.kind === 'string' ? value.value : scalar.text }
  }
  if (kind === 'bool') return value.kind === 'bool' ? { kind, value: value.value } : undefined
  if (value.kind !== 'int' && value.kind !== 'float') return undefined
  if (kind === 'float64') return { kind, value: value.value }
  return Math.abs(value.value) <= 2 ** 63 ? { kind, value: Math.trunc(value.value) } : undefined
}

/** A text field; empty when it is missing. */
export function textOf(struct: TypedStruct, name: string): string {
  const value = struct.fields.get(name)
  return value?.kind === 'string' ? value.value : ''
}

/** A yes-or-no field; false when it is missing. */
export function flagOf(struct: TypedStruct, name: string): boolean {
  const value = struct.fields.get(name)
  return value?.kind === 'bool' && value.value
}

/** A struct field; empty when it is missing. */
export function structOf(struct: TypedStruct, name: string): TypedStruct {
  const value = struct.fields.get(name)
  return value?.kind === 'struct' ? value : EMPTY
}

/** The structs of a list field; empty when it is missing. */
export function structsOf(struct: TypedStruct, name: string): readonly TypedStruct[] {
  const value = struct.fields.get(name)
  if (value?.kind !== 'list') return []
  return value.items.map((item) => (item.kind === 'struct' ? item : EMPTY))
}

/** The texts of a list field; empty when it is missing. */
export function textsOf(struct: TypedStruct, name: string): readonly string[] {
  const value = struct.fields.get(name)
  if (value?.kind !== 'list') return []
  return value.items.map((item) => (item.kind === 'string' ? item.value : ''))
}
