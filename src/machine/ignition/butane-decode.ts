import { decodeBase64 } from '../../base/go/base64.ts'
import { goQuote } from '../../base/go/quote.ts'
import type {
  GoYamlDocument,
  GoYamlEntry,
  GoYamlNode,
  GoYamlScalarNode,
  YamlMark,
} from '../../base/go/yaml-node.ts'
import { MAX_YAML_DEPTH } from '../../base/go/yaml-node.ts'
import {
  decodeYamlBool,
  type ResolvedScalar,
  resolveScalarV3,
} from '../../base/go/yaml-v3-scalar.ts'
import { isMergeKey } from '../../base/go/yaml-value.ts'
import { toByteArray } from '../../base/text/bytes.ts'
import { decodeUtf8Lossless } from '../../base/text/utf8.ts'
import type { TypedStruct, TypedValue } from '../cloudinit/decode.ts'
import { keyText } from './butane-report.ts'
import { type ButaneStruct, type ButaneType, goTypeName } from './butane-type.ts'

export type DecodeResult =
  | { readonly kind: 'decoded'; readonly value: TypedStruct }
  | {
      readonly kind: 'failed'
      /** The go-yaml error message, which may span several lines. */
      readonly message: string
      /** The individual errors in `message`. Empty if a fatal error aborted decoding. */
      readonly unmarshalErrors: readonly UnmarshalError[]
      /** The part of the document that was decoded successfully. */
      readonly value: TypedStruct
    }

/** A value of the wrong type, or a duplicate key. */
export interface UnmarshalError {
  readonly at: YamlMark
  /** The message without its line prefix, e.g. "cannot unmarshal !!map into []v0_4.Unit". */
  readonly problem: string
}

interface Decoder {
  readonly document: GoYamlDocument
  readonly packageName: string
  readonly unmarshalErrors: UnmarshalError[]
  /** Aliases currently being expanded, for cycle detection. */
  readonly open: Set<string>
  count: number
  mergeDepth: number
}

/** Aborts decoding. Always caught in `decodeGoYaml`. */
class FatalDecodeError extends Error {}

const MAX_NODES = 100_000
const EMPTY: TypedStruct = { kind: 'struct', fields: new Map() }

/**
 * Decodes a document against a schema, as go-yaml v3 unmarshals into a struct.
 *
 * Unknown keys are ignored. Type mismatches and duplicate keys are reported in document order. An
 * empty document yields an empty struct. A null leaves its field unset and is dropped from a list.
 *
 * Source: go-yaml v3.0.1, decode.go, unmarshal.
 */
export function decodeGoYaml(
  document: GoYamlDocument,
  schema: ButaneStruct,
  packageName: string,
): DecodeResult {
  const { root } = document
  if (root === null) return { kind: 'decoded', value: EMPTY }
  const decoder: Decoder = {
    document,
    packageName,
    unmarshalErrors: [],
    open: new Set(),
    count: 0,
    mergeDepth: 0,
  }
  try {
    const decoded = decode(decoder, root, schema)
    const value = decoded?.kind === 'struct' ? decoded : EMPTY
    const { unmarshalErrors } = decoder
    if (unmarshalErrors.length === 0) return { kind: 'decoded', value }
    return {
      kind: 'failed',
      message: formatUnmarshalErrors(unmarshalErrors),
      unmarshalErrors,
      value,
    }
  } catch (stop) {
    if (!(stop instanceof FatalDecodeError)) throw stop
    return { kind: 'failed', message: stop.message, unmarshalErrors: [], value: EMPTY }
  }
}

function formatUnmarshalErrors(unmarshalErrors: readonly UnmarshalError[]): string {
  const lines = unmarshalErrors.map(({ at, problem }) => `  line ${at.line + 1}: ${problem}`)
  return ['yaml: unmarshal errors:', ...lines].join('\n')
}

/** Returns undefined if the value is null or has the wrong type. */
function decode(decoder: Decoder, node: GoYamlNode, type: ButaneType): TypedValue | undefined {
  countNode(decoder)
  switch (node.kind) {
    case 'alias':
      return resolveAlias(decoder, node, (target) => decode(decoder, target, type))
    case 'scalar':
      return decodeScalar(decoder, node, type)
    case 'list':
      return decodeList(decoder, node, type)
    case 'map':
      if (hasDuplicates(decoder, node.entries)) return undefined
      if (type.kind === 'struct') return decodeStruct(decoder, node.entries, type)
      reportTypeMismatch(decoder, node, '!!map', type)
      return undefined
  }
}

function countNode(decoder: Decoder): void {
  decoder.count += 1
  if (decoder.count > MAX_NODES || decoder.mergeDepth > MAX_YAML_DEPTH) {
    throw new FatalDecodeError('yaml: document contains excessive aliasing')
  }
}

function resolveAlias<Result>(
  decoder: Decoder,
  alias: GoYamlNode & { kind: 'alias' },
  use: (target: GoYamlNode) => Result,
): Result {
  const { name } = alias
  const target = decoder.document.anchors.get(name)
  if (target === undefined || decoder.open.has(name)) {
    throw new FatalDecodeError(`yaml: anchor '${name}' value contains itself`)
  }
  decoder.open.add(name)
  const result = use(target)
  decoder.open.delete(name)
  return result
}

function resolve(scalar: GoYamlScalarNode): ResolvedScalar {
  const result = resolveScalarV3(scalar)
  if (result.kind === 'failed') throw new FatalDecodeError(result.message)
  return result.scalar
}

function decodeScalar(
  decoder: Decoder,
  node: GoYamlScalarNode,
  type: ButaneType,
): TypedValue | undefined {
  const scalar = resolve(node)
  if (scalar.kind === 'null') return undefined
  const converted = convertScalar(scalar, node.text, type)
  if (converted === undefined) reportTypeMismatch(decoder, node, scalar.tag, type)
  return converted
}

function convertScalar(
  scalar: ResolvedScalar,
  text: string,
  type: ButaneType,
): TypedValue | undefined {
  switch (type.kind) {
    case 'text':
      return { kind: 'string', value: scalar.tag === '!!binary' ? decodeBinary(text) : text }
    case 'int':
      if (scalar.kind !== 'number' || !(Math.abs(scalar.value) <= 2 ** 63)) return undefined
      return { kind: 'int', value: Math.trunc(scalar.value) }
    case 'bool': {
      const value = decodeYamlBool(scalar, text)
      return value === undefined ? undefined : { kind: 'bool', value }
    }
    default:
      return undefined
  }
}

function decodeList(
  decoder: Decoder,
  node: GoYamlNode & { kind: 'list' },
  type: ButaneType,
): TypedValue | undefined {
  if (type.kind !== 'list') {
    reportTypeMismatch(decoder, node, '!!seq', type)
    return undefined
  }
  return {
    kind: 'list',
    items: node.items.flatMap((item) => decode(decoder, item, type.of) ?? []),
  }
}

/**
 * Reports each duplicate key of a map. Returns true if there was any.
 *
 * Departure: go-yaml reports every pair of equal keys, and this only those with the first of them.
 */
function hasDuplicates(decoder: Decoder, entries: readonly GoYamlEntry[]): boolean {
  const before = decoder.unmarshalErrors.length
  const groups = new Map<string, { first: GoYamlNode; later: GoYamlNode[] }>()
  for (const { key } of entries) {
    const id = `${key.kind} ${keyText(key)}`
    if (groups.has(id)) groups.get(id)?.later.push(key)
    else groups.set(id, { first: key, later: [] })
  }
  for (const { first, later } of groups.values()) {
    for (const { at } of later) {
      const name = goQuote(keyText(first))
      const problem = `mapping key ${name} already defined at line ${first.at.line + 1}`
      decoder.unmarshalErrors.push({ at, problem })
    }
  }
  return decoder.unmarshalErrors.length > before
}

function decodeStruct(
  decoder: Decoder,
  entries: readonly GoYamlEntry[],
  type: ButaneStruct,
): TypedStruct {
  const fields = new Map<string, TypedValue>()
  fillStruct(decoder, entries, { type, fields, done: new Set() })
  return { kind: 'struct', fields }
}

interface StructBuilder {
  readonly type: ButaneStruct
  readonly fields: Map<string, TypedValue>
  /** Keys already seen. A merge key (`<<`) cannot override them. */
  readonly done: Set<string>
}

function fillStruct(
  decoder: Decoder,
  entries: readonly GoYamlEntry[],
  builder: StructBuilder,
): void {
  let merged: GoYamlNode | undefined
  for (const { key, value } of entries) {
    if (isMergeKey(key)) {
      merged = value
      continue
    }
    const name = keyName(decoder, key)
    if (name === undefined || builder.done.has(name)) continue
    builder.done.add(name)
    const field = builder.type.fields.find((known) => known.name === name)
    const typed = field === undefined ? undefined : decode(decoder, value, field.type)
    if (typed !== undefined) builder.fields.set(name, typed)
  }
  if (merged !== undefined) merge(decoder, merged, builder)
}

function keyName(decoder: Decoder, key: GoYamlNode): string | undefined {
  const typed = decode(decoder, key, { kind: 'text', name: 'string' })
  return typed?.kind === 'string' ? typed.value : undefined
}

function merge(decoder: Decoder, node: GoYamlNode, builder: StructBuilder): void {
  const maps = node.kind === 'list' ? node.items : [node]
  for (const item of maps) {
    if (item.kind === 'alias')
      resolveAlias(decoder, item, (target) => mergeMap(decoder, target, builder))
    else mergeMap(decoder, item, builder)
  }
}

function mergeMap(decoder: Decoder, node: GoYamlNode, builder: StructBuilder): void {
  if (node.kind !== 'map') {
    throw new FatalDecodeError('yaml: map merge requires map or sequence of maps as the value')
  }
  countNode(decoder)
  decoder.mergeDepth += 1
  if (!hasDuplicates(decoder, node.entries)) fillStruct(decoder, node.entries, builder)
  decoder.mergeDepth -= 1
}

function reportTypeMismatch(
  decoder: Decoder,
  node: GoYamlNode,
  tag: string,
  type: ButaneType,
): void {
  const value = node.kind === 'scalar' ? ` \`${truncate(node.text)}\`` : ''
  const into = goTypeName(type, decoder.packageName)
  decoder.unmarshalErrors.push({
    at: node.at,
    problem: `cannot unmarshal ${tag}${value} into ${into}`,
  })
}

/** Truncates by bytes, as Go does, even in the middle of a character. */
function truncate(text: string): string {
  const bytes = new TextEncoder().encode(text)
  return bytes.length > 10 ? `${new TextDecoder().decode(bytes.subarray(0, 7))}...` : text
}

/** Decodes the value of a `!!binary` scalar. */
function decodeBinary(text: string): string {
  const decoded = decodeBase64(text)
  if (decoded.kind === 'failed') {
    throw new FatalDecodeError('yaml: !!binary value contains invalid base64 data')
  }
  return decodeUtf8Lossless(toByteArray(decoded.content))
}
