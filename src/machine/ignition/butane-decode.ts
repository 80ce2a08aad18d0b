import { decodeBase64 } from '../../base/go/decode-content.ts'
import {
  booleanOf,
  type GoYamlScalar,
  resolveGoYaml,
  shortTag,
} from '../../base/go/go-yaml-scalar.ts'
import { goQuote } from '../../base/go/quote.ts'
import type {
  LibyamlDocument,
  LibyamlEntry,
  LibyamlNode,
  LibyamlScalar,
  Mark,
} from '../../base/go/yaml-node.ts'
import { MAX_DEPTH } from '../../base/go/yaml-node.ts'
import { textOfBytes } from '../../base/text/utf8.ts'
import type { Typed, TypedStruct } from '../cloudinit/decode.ts'
import { type ButaneStruct, type ButaneType, goTypeName } from './butane-type.ts'

export type DecodeResult =
  | { readonly kind: 'decoded'; readonly value: TypedStruct }
  | {
      readonly kind: 'failed'
      /** The library's message, which may have several lines. */
      readonly message: string
      /** What the lines are about; empty when the decoding ended at once. */
      readonly misfits: readonly Misfit[]
      /** What fitted all the same. */
      readonly value: TypedStruct
    }

/** A value or key that the schema has no place for. */
export interface Misfit {
  readonly at: Mark
  /** "line 5: cannot unmarshal !!map into []v0_4.Unit", without the line. */
  readonly problem: string
}

interface Decoding {
  readonly document: LibyamlDocument
  readonly packageName: string
  readonly misfits: Misfit[]
  /** Names of the aliases that are being followed. */
  readonly open: Set<string>
  count: number
  mergeDepth: number
}

/** Ends the decoding at once; never leaves `decodeGoYaml`. */
class DecodeStop extends Error {}

const MAX_NODES = 100_000
const EMPTY: TypedStruct = { kind: 'struct', fields: new Map() }

/**
 * Fills a schema from a document as Go's YAML library fills a struct. Unknown keys are passed over; every
 * value that does not fit and every key that stands there twice is told, in the order of the document.
 *
 * An empty document gives an empty struct; a null leaves its field unset, and is left out of a list.
 *
 * Source: go-yaml v3.0.1, decode.go, unmarshal.
 */
export function decodeGoYaml(
  document: LibyamlDocument,
  schema: ButaneStruct,
  packageName: string,
): DecodeResult {
  const { root } = document
  if (root === null) return { kind: 'decoded', value: EMPTY }
  const decoding: Decoding = {
    document,
    packageName,
    misfits: [],
    open: new Set(),
    count: 0,
    mergeDepth: 0,
  }
  try {
    const decoded = decode(decoding, root, schema)
    const value = decoded?.kind === 'struct' ? decoded : EMPTY
    const { misfits } = decoding
    if (misfits.length === 0) return { kind: 'decoded', value }
    return { kind: 'failed', message: formatMisfits(misfits), misfits, value }
  } catch (stop) {
    if (!(stop instanceof DecodeStop)) throw stop
    return { kind: 'failed', message: stop.message, misfits: [], value: EMPTY }
  }
}

function formatMisfits(misfits: readonly Misfit[]): string {
  const lines = misfits.map(({ at, problem }) => `  line ${at.line + 1}: ${problem}`)
  return ['yaml: unmarshal errors:', ...lines].join('\n')
}

/** Undefined when the value is null or does not fit. */
function decode(decoding: Decoding, node: LibyamlNode, type: ButaneType): Typed | undefined {
  countNode(decoding)
  switch (node.kind) {
    case 'alias':
      return followed(decoding, node, (target) => decode(decoding, target, type))
    case 'scalar':
      return decodeScalar(decoding, node, type)
    case 'list':
      return decodeList(decoding, node, type)
    case 'map':
      if (hasDuplicates(decoding, node.entries)) return undefined
      if (type.kind === 'struct') return decodeStruct(decoding, node.entries, type)
      tell(decoding, node, '!!map', type)
      return undefined
  }
}

function countNode(decoding: Decoding): void {
  decoding.count += 1
  if (decoding.count > MAX_NODES || decoding.mergeDepth > MAX_DEPTH) {
    throw new DecodeStop('yaml: document contains excessive aliasing')
  }
}

function followed<Result>(
  decoding: Decoding,
  alias: LibyamlNode & { kind: 'alias' },
  use: (target: LibyamlNode) => Result,
): Result {
  const { name } = alias
  const target = decoding.document.anchors.get(name)
  if (target === undefined || decoding.open.has(name)) {
    throw new DecodeStop(`yaml: anchor '${name}' value contains itself`)
  }
  decoding.open.add(name)
  const result = use(target)
  decoding.open.delete(name)
  return result
}

function resolve(scalar: LibyamlScalar): GoYamlScalar {
  const result = resolveGoYaml(scalar)
  if (result.kind === 'failed') throw new DecodeStop(result.message)
  return result.scalar
}

function decodeScalar(
  decoding: Decoding,
  node: LibyamlScalar,
  type: ButaneType,
): Typed | undefined {
  const scalar = resolve(node)
  if (scalar.kind === 'null') return undefined
  const fitted = fitScalar(scalar, node.text, type)
  if (fitted === undefined) tell(decoding, node, scalar.tag, type)
  return fitted
}

function fitScalar(scalar: GoYamlScalar, text: string, type: ButaneType): Typed | undefined {
  switch (type.kind) {
    case 'text':
      return { kind: 'string', value: scalar.tag === '!!binary' ? unpacked(text) : text }
    case 'int':
      if (scalar.kind !== 'number' || !(Math.abs(scalar.value) <= 2 ** 63)) return undefined
      return { kind: 'int', value: Math.trunc(scalar.value) }
    case 'bool': {
      const value = booleanOf(scalar, text)
      return value === undefined ? undefined : { kind: 'bool', value }
    }
    default:
      return undefined
  }
}

function decodeList(
  decoding: Decoding,
  node: LibyamlNode & { kind: 'list' },
  type: ButaneType,
): Typed | undefined {
  if (type.kind !== 'list') {
    tell(decoding, node, '!!seq', type)
    return undefined
  }
  return {
    kind: 'list',
    items: node.items.flatMap((item) => decode(decoding, item, type.of) ?? []),
  }
}

/** Tells every key that stands in a map twice; true when there is one. */
function hasDuplicates(decoding: Decoding, entries: readonly LibyamlEntry[]): boolean {
  const before = decoding.misfits.length
  for (const [position, { key }] of entries.entries()) {
    for (const later of entries.slice(position + 1)) {
      if (later.key.kind !== key.kind || writtenKey(later.key) !== writtenKey(key)) continue
      const name = goQuote(writtenKey(key))
      const problem = `mapping key ${name} already defined at line ${key.at.line + 1}`
      decoding.misfits.push({ at: later.key.at, problem })
    }
  }
  return decoding.misfits.length > before
}

/** The text of a key as the library compares it; lists and maps have none. */
function writtenKey(key: LibyamlNode): string {
  if (key.kind === 'scalar') return key.text
  return key.kind === 'alias' ? key.name : ''
}

function decodeStruct(
  decoding: Decoding,
  entries: readonly LibyamlEntry[],
  type: ButaneStruct,
): TypedStruct {
  const fields = new Map<string, Typed>()
  fillStruct(decoding, entries, { type, fields, done: new Set() })
  return { kind: 'struct', fields }
}

interface Filling {
  readonly type: ButaneStruct
  readonly fields: Map<string, Typed>
  /** Names that were met: what is merged cannot replace them. */
  readonly done: Set<string>
}

function fillStruct(decoding: Decoding, entries: readonly LibyamlEntry[], filling: Filling): void {
  let merged: LibyamlNode | undefined
  for (const { key, value } of entries) {
    if (isMerge(key)) {
      merged = value
      continue
    }
    const name = keyName(decoding, key)
    if (name === undefined || filling.done.has(name)) continue
    filling.done.add(name)
    const field = filling.type.fields.find((known) => known.name === name)
    const typed = field === undefined ? undefined : decode(decoding, value, field.type)
    if (typed !== undefined) filling.fields.set(name, typed)
  }
  if (merged !== undefined) merge(decoding, merged, filling)
}

function keyName(decoding: Decoding, key: LibyamlNode): string | undefined {
  const typed = decode(decoding, key, { kind: 'text', name: 'string' })
  return typed?.kind === 'string' ? typed.value : undefined
}

function isMerge(key: LibyamlNode): boolean {
  if (key.kind !== 'scalar' || key.text !== '<<') return false
  return key.tag === '' ? key.isPlain : shortTag(key.tag) === '!!merge' || key.tag === '!'
}

function merge(decoding: Decoding, node: LibyamlNode, filling: Filling): void {
  const maps = node.kind === 'list' ? node.items : [node]
  for (const item of maps) {
    if (item.kind === 'alias')
      followed(decoding, item, (target) => mergeMap(decoding, target, filling))
    else mergeMap(decoding, item, filling)
  }
}

function mergeMap(decoding: Decoding, node: LibyamlNode, filling: Filling): void {
  if (node.kind !== 'map') {
    throw new DecodeStop('yaml: map merge requires map or sequence of maps as the value')
  }
  countNode(decoding)
  decoding.mergeDepth += 1
  if (!hasDuplicates(decoding, node.entries)) fillStruct(decoding, node.entries, filling)
  decoding.mergeDepth -= 1
}

function tell(decoding: Decoding, node: LibyamlNode, tag: string, type: ButaneType): void {
  const value = node.kind === 'scalar' ? ` \`${shortened(node.text)}\`` : ''
  const into = goTypeName(type, decoding.packageName)
  decoding.misfits.push({ at: node.at, problem: `cannot unmarshal ${tag}${value} into ${into}` })
}

/** Cuts a long text as Go does: by bytes, be it within a character. */
function shortened(text: string): string {
  const bytes = new TextEncoder().encode(text)
  return bytes.length > 10 ? `${new TextDecoder().decode(bytes.subarray(0, 7))}...` : text
}

/** What a text of the type `!!binary` holds. */
function unpacked(text: string): string {
  const decoded = decodeBase64(text)
  if (decoded.kind === 'failed') {
    throw new DecodeStop('yaml: !!binary value contains invalid base64 data')
  }
  return textOfBytes(Uint8Array.from(decoded.content, (byte) => byte.charCodeAt(0)))
}
