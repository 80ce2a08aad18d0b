import { goQuote } from './quote.ts'
import {
  CORE_TAG_PREFIX,
  type LibyamlDocument,
  type LibyamlEntry,
  type LibyamlNode,
  MAX_DEPTH,
} from './yaml-node.ts'
import { brokenPromise, resolveScalar, type YamlValue } from './yaml-scalar.ts'

export type ValueResult =
  | { readonly kind: 'value'; readonly value: YamlValue }
  | { readonly kind: 'failed'; readonly problem: string }

const MAX_NODES = 100_000

/** The node that an alias means; undefined when nothing has that name. */
export function followAlias(document: LibyamlDocument, node: LibyamlNode): LibyamlNode | undefined {
  let found: LibyamlNode | undefined = node
  for (let hops = 0; found?.kind === 'alias' && hops < 100; hops += 1) {
    found = document.anchors.get(found.name)
  }
  return found?.kind === 'alias' ? undefined : found
}

/** True for the key `<<`, unless it is in quotes. */
export function isMerge(key: LibyamlNode): boolean {
  if (key.kind !== 'scalar' || key.text !== '<<') return false
  return key.tag === '' ? key.isPlain : key.tag === '!' || key.tag === `${CORE_TAG_PREFIX}merge`
}

/**
 * The entries of a map in the order in which they take effect: a merge key `<<` gives those of its maps.
 *
 * Undefined when something other than maps is merged.
 */
export function effectiveEntries(
  document: LibyamlDocument,
  entries: readonly LibyamlEntry[],
  depth = 0,
  budget = { merges: MAX_NODES },
): LibyamlEntry[] | undefined {
  const effective: LibyamlEntry[] = []
  for (const entry of entries) {
    const { key, value } = entry
    if (!isMerge(key)) {
      effective.push(entry)
      continue
    }
    // The first map of a list is the strongest, so it comes last.
    const maps = value.kind === 'list' ? [...value.items].reverse() : [value]
    for (const item of maps) {
      const map = followAlias(document, item)
      budget.merges -= 1
      if (map?.kind !== 'map' || depth > 20 || budget.merges < 0) return undefined
      const inner = effectiveEntries(document, map.entries, depth + 1, budget)
      if (inner === undefined || inner.length + effective.length > MAX_NODES) return undefined
      effective.push(...inner)
    }
  }
  return effective
}

/** The document as plain values; later keys replace earlier ones. A null root gives an empty map. */
export function documentValue(document: LibyamlDocument): ValueResult {
  const state: Unfolding = { document, count: 0, depth: 0, open: new Set(), problem: undefined }
  const { root } = document
  const value = root === null ? undefined : unfold(state, root)
  if (state.problem !== undefined) return { kind: 'failed', problem: state.problem }
  return { kind: 'value', value: value ?? { kind: 'map', entries: new Map() } }
}

interface Unfolding {
  readonly document: LibyamlDocument
  readonly open: Set<string>
  count: number
  depth: number
  problem: string | undefined
}

const NULL: YamlValue = { kind: 'null' }

function unfold(state: Unfolding, node: LibyamlNode): YamlValue {
  state.count += 1
  // Aliases can nest a value more deeply than the parser allows.
  if (state.count > MAX_NODES || state.depth > MAX_DEPTH)
    state.problem ??= 'document contains excessive aliasing'
  if (state.problem !== undefined) return NULL
  state.depth += 1
  const value = unfoldNode(state, node)
  state.depth -= 1
  return value
}

function unfoldNode(state: Unfolding, node: LibyamlNode): YamlValue {
  switch (node.kind) {
    case 'alias':
      return unfoldAlias(state, node.name)
    case 'scalar': {
      const value = resolveScalar(node)
      state.problem = brokenPromise(node, value)
      return value
    }
    case 'list':
      return { kind: 'list', items: node.items.map((item) => unfold(state, item)) }
    case 'map':
      return unfoldMap(state, node.entries)
  }
}

function unfoldAlias(state: Unfolding, name: string): YamlValue {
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
  const value = unfold(state, target)
  state.open.delete(name)
  return value
}

function unfoldMap(state: Unfolding, entries: readonly LibyamlEntry[]): YamlValue {
  const values = new Map<string, YamlValue>()
  for (const { key, value } of entries) {
    if (isMerge(key)) {
      mergeInto(state, value, values)
      continue
    }
    const name = keyName(state, unfold(state, key))
    const unfolded = unfold(state, value)
    if (state.problem !== undefined) return NULL
    values.set(name, unfolded)
  }
  return { kind: 'map', entries: values }
}

function mergeInto(state: Unfolding, node: LibyamlNode, values: Map<string, YamlValue>): void {
  for (const map of mergedMaps(state, node)) {
    const merged = unfold(state, map)
    if (merged.kind !== 'map') return
    for (const [name, value] of merged.entries) values.set(name, value)
  }
}

/**
 * What a merge key names: maps or aliases of maps, the strongest last, which is the first of a list. Notes the
 * problem when there is anything else.
 *
 * Source: coreos/yaml (go-yaml v1), decode.go, merge.
 */
export function mergedMaps(
  state: { readonly document: LibyamlDocument; problem: string | undefined },
  node: LibyamlNode,
): readonly LibyamlNode[] {
  const maps = node.kind === 'list' ? [...node.items].reverse() : [node]
  const isWrong = maps.some((map) => {
    const target = map.kind === 'alias' ? state.document.anchors.get(map.name) : map
    return target !== undefined && target.kind !== 'map'
  })
  if (!isWrong) return maps
  state.problem ??= 'map merge requires map or sequence of maps as the value'
  return []
}

/** The name of a key as Go prints it with `%s`; a list or a map cannot be one. */
function keyName(state: Unfolding, key: YamlValue): string {
  switch (key.kind) {
    case 'string':
      return key.value
    case 'null':
      return '%!s(<nil>)'
    case 'list':
    case 'map':
      state.problem ??= `invalid map key: ${goSyntax(key)}`
      return ''
    case 'float':
      return `%!s(float64=${key.value})`
    default:
      return `%!s(${key.kind}=${key.value})`
  }
}

/** A value as Go writes it in its own syntax, with `%#v`: `[]interface {}{"a", 1}`. */
function goSyntax(value: YamlValue): string {
  switch (value.kind) {
    case 'null':
      return 'interface {}(nil)'
    case 'string':
      return goQuote(value.value)
    case 'list':
      return `[]interface {}{${value.items.map(goSyntax).join(', ')}}`
    case 'map': {
      const entries = [...value.entries].map(([name, item]) => `${goQuote(name)}:${goSyntax(item)}`)
      return `map[interface {}]interface {}{${entries.sort().join(', ')}}`
    }
    default:
      return String(value.value)
  }
}
