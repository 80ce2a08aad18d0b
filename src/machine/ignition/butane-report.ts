import {
  type GoYamlDocument,
  type GoYamlNode,
  START_MARK,
  type YamlMark,
} from '../../base/go/yaml-node.ts'
import { memoize } from '../../base/memoize.ts'

/** A path of keys and list indexes from the root, e.g. `['systemd', 'units', 0, 'name']`. */
export type ButanePath = readonly (string | number)[]

/** One line of Butane's report. */
export interface ButaneEntry {
  readonly kind: 'error' | 'warning'
  readonly path: ButanePath
  /** True if the entry refers to the last key of the path rather than to its value. */
  readonly isKey?: boolean
  /** True if the value names a local file that cannot be read. */
  readonly isLocalFile?: boolean
  readonly message: string
}

/** Formats a path as Butane does, e.g. `$.systemd.units.0.name`. */
export function formatPath(path: ButanePath): string {
  return ['$', ...path].join('.')
}

/** Formats a report line, e.g. `error at $.systemd.units.0.name, line 5 col 13: invalid ...`. */
export function formatReportEntry(document: GoYamlDocument, entry: ButaneEntry): string {
  const { line, column } = locateEntry(document, entry)
  const at = `${formatPath(entry.path)}, line ${line + 1} col ${column + 1}`
  return `${entry.kind} at ${at}: ${entry.message}`
}

/**
 * Returns the source position of an entry: the deepest node on its path that exists in the
 * document.
 */
export function locateEntry(document: GoYamlDocument, { path, isKey }: ButaneEntry): YamlMark {
  const { root } = document
  if (root === null) return START_MARK
  if (isKey !== true) return findDeepestNode(root, path).at
  const map = findDeepestNode(root, path.slice(0, -1))
  const name = path.at(-1)
  return locateKeys(map).get(name) ?? map.at
}

/** Each of thousands of keys in a map may have an entry in the report. The first of equal keys counts. */
const locateKeys = memoize((map: GoYamlNode): ReadonlyMap<unknown, YamlMark> => {
  const entries = map.kind === 'map' ? map.entries : []
  return new Map(entries.toReversed().map(({ key }) => [keyText(key), key.at]))
})

/**
 * Returns the node at exactly this path, or undefined. Aliases are not followed.
 *
 * Source: coreos/vcontext, yaml/yaml.go, fromYamlNode.
 */
export function nodeAt(root: GoYamlNode, path: ButanePath): GoYamlNode | undefined {
  let node: GoYamlNode | undefined = root
  for (const step of path) node = node === undefined ? undefined : childOf(node, step)
  return node
}

function findDeepestNode(root: GoYamlNode, path: ButanePath): GoYamlNode {
  let node = root
  for (const step of path) {
    const child = childOf(node, step)
    if (child === undefined) return node
    node = child
  }
  return node
}

function childOf(node: GoYamlNode, step: string | number): GoYamlNode | undefined {
  if (node.kind === 'list') return typeof step === 'number' ? node.items[step] : undefined
  if (node.kind !== 'map') return undefined
  return node.entries.findLast(({ key }) => keyText(key) === step)?.value
}

/** Returns the text of a key: the name for an alias, and an empty string for a list or map. */
export function keyText(key: GoYamlNode): string {
  if (key.kind === 'scalar') return key.text
  return key.kind === 'alias' ? key.name : ''
}
