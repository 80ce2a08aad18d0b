import { goQuote } from './quote.ts'
import {
  CORE_TAG_PREFIX,
  type GoYamlDocument,
  type GoYamlEntry,
  type GoYamlNode,
  MAX_YAML_DEPTH,
} from './yaml-node.ts'
import { resolveScalarV1, validateScalarTag, type YamlValue } from './yaml-v1-scalar.ts'

export type YamlDecodeResult =
  | { readonly kind: 'value'; readonly value: YamlValue }
  | { readonly kind: 'failed'; readonly problem: string }

export const MAX_NODES = 100_000

/** Follows aliases to their target node. Returns undefined for an unknown anchor. */
export function followAlias(document: GoYamlDocument, node: GoYamlNode): GoYamlNode | undefined {
  let found: GoYamlNode | undefined = node
  for (let hops = 0; found?.kind === 'alias' && hops < 100; hops += 1) {
    found = document.anchors.get(found.name)
  }
  return found?.kind === 'alias' ? undefined : found
}

/** Returns true for the merge key `<<`, unless it is quoted. */
export function isMergeKey(key: GoYamlNode): boolean {
  if (key.kind !== 'scalar' || key.text !== '<<') return false
  return key.tag === '' ? key.isPlain : key.tag === '!' || key.tag === `${CORE_TAG_PREFIX}merge`
}

/**
 * Replaces each merge key (`<<`) with the entries of its maps; later entries override earlier ones.
 * Returns undefined if a merged value is not a map.
 */
export function expandMergeKeys(
  document: GoYamlDocument,
  entries: readonly GoYamlEntry[],
  depth = 0,
  budget = { merges: MAX_NODES },
): GoYamlEntry[] | undefined {
  const effective: GoYamlEntry[] = []
  for (const entry of entries) {
    const { key, value } = entry
    if (!isMergeKey(key)) {
      effective.push(entry)
      continue
    }
    // The first map of a list takes precedence, so it is applied last.
    const maps = value.kind === 'list' ? [...value.items].reverse() : [value]
    for (const item of maps) {
      const map = followAlias(document, item)
      budget.merges -= 1
      if (map?.kind !== 'map' || depth > 20 || budget.merges < 0) return undefined
      const inner = expandMergeKeys(document, map.entries, depth + 1, budget)
      if (inner === undefined || inner.length + effective.length > MAX_NODES) return undefined
      effective.push(...inner)
    }
  }
  return effective
}

/**
 * Decodes a document into plain values. Later keys override earlier ones. An empty document decodes
 * as an empty map.
 */
export function decodeYamlDocument(document: GoYamlDocument): YamlDecodeResult {
  const state: DecodeState = { document, count: 0, depth: 0, open: new Set(), problem: undefined }
  const { root } = document
  const value = root === null ? undefined : decode(state, root)
  if (state.problem !== undefined) return { kind: 'failed', problem: state.problem }
  return { kind: 'value', value: value ?? { kind: 'map', entries: new Map() } }
}

interface DecodeState {
  readonly document: GoYamlDocument
  readonly open: Set<string>
  count: number
  depth: number
  problem: string | undefined
}

const NULL: YamlValue = { kind: 'null' }

function decode(state: DecodeState, node: GoYamlNode): YamlValue {
  state.count += 1
  // Aliases can nest a value more deeply than the parser allows.
  if (state.count > MAX_NODES || state.depth > MAX_YAML_DEPTH)
    state.problem ??= 'document contains excessive aliasing'
  if (state.problem !== undefined) return NULL
  state.depth += 1
  const value = decodeNode(state, node)
  state.depth -= 1
  return value
}

function decodeNode(state: DecodeState, node: GoYamlNode): YamlValue {
  switch (node.kind) {
    case 'alias':
      return decodeAlias(state, node.name)
    case 'scalar': {
      const value = resolveScalarV1(node)
      state.problem = validateScalarTag(node, value)
      return value
    }
    case 'list':
      return { kind: 'list', items: node.items.map((item) => decode(state, item)) }
    case 'map':
      return decodeMap(state, node.entries)
  }
}

function decodeAlias(state: DecodeState, name: string): YamlValue {
  const target = state.document.anchors.get(name)
  if (target === undefined) {
    state.problem = `Unknown anchor '${name}' referenced`
    return NULL
  }
  if (state.open.has(name)) {
    state.problem = `Anchor '${name}' value contains itself`
    return NULL
  }
  state.open.add(name)
  const value = decode(state, target)
  state.open.delete(name)
  return value
}

function decodeMap(state: DecodeState, entries: readonly GoYamlEntry[]): YamlValue {
  const values = new Map<string, YamlValue>()
  for (const { key, value } of entries) {
    if (isMergeKey(key)) {
      mergeInto(state, value, values)
      continue
    }
    const name = formatKey(state, decode(state, key))
    const decoded = decode(state, value)
    if (state.problem !== undefined) return NULL
    values.set(name, decoded)
  }
  return { kind: 'map', entries: values }
}

function mergeInto(state: DecodeState, node: GoYamlNode, values: Map<string, YamlValue>): void {
  for (const map of findMergedMaps(state, node)) {
    const merged = decode(state, map)
    if (merged.kind !== 'map') return
    for (const [name, value] of merged.entries) values.set(name, value)
  }
}

/**
 * Returns the maps (or aliases) under a merge key, highest precedence last. Sets `state.problem` if
 * one of them is not a map.
 *
 * Source: coreos/yaml (go-yaml v1), decode.go, merge.
 */
export function findMergedMaps(
  state: { readonly document: GoYamlDocument; problem: string | undefined },
  node: GoYamlNode,
): readonly GoYamlNode[] {
  const maps = node.kind === 'list' ? [...node.items].reverse() : [node]
  const isInvalid = maps.some((map) => {
    const target = map.kind === 'alias' ? state.document.anchors.get(map.name) : map
    return target !== undefined && target.kind !== 'map'
  })
  if (!isInvalid) return maps
  state.problem ??= 'map merge requires map or sequence of maps as the value'
  return []
}

/** Formats a key like Go's `%s`. Lists and maps are invalid as keys. */
function formatKey(state: DecodeState, key: YamlValue): string {
  switch (key.kind) {
    case 'string':
      return key.value
    case 'null':
      return '%!s(<nil>)'
    case 'list':
    case 'map':
      state.problem ??= `invalid map key: ${formatGoSyntax(key)}`
      return ''
    case 'float':
      return `%!s(float64=${key.value})`
    default:
      return `%!s(${key.kind}=${key.value})`
  }
}

/** Formats a value like Go's `%#v`: `[]interface {}{"a", 1}`. */
function formatGoSyntax(value: YamlValue): string {
  switch (value.kind) {
    case 'null':
      return 'interface {}(nil)'
    case 'string':
      return goQuote(value.value)
    case 'list':
      return `[]interface {}{${value.items.map(formatGoSyntax).join(', ')}}`
    case 'map': {
      const entries = [...value.entries].map(
        ([name, item]) => `${goQuote(name)}:${formatGoSyntax(item)}`,
      )
      return `map[interface {}]interface {}{${entries.sort().join(', ')}}`
    }
    default:
      return String(value.value)
  }
}
