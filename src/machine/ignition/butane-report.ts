import {
  type LibyamlDocument,
  type LibyamlNode,
  type Mark,
  START,
} from '../../base/go/yaml-node.ts'

/** Names and positions from the root: `systemd`, `units`, 0, `name`. */
export type ButanePath = readonly (string | number)[]

/** One line of Butane's report. */
export interface ButaneEntry {
  readonly kind: 'error' | 'warning'
  readonly path: ButanePath
  /** The path's last name means the key itself, not its value. */
  readonly isKey?: boolean
  readonly message: string
}

/** A path as messages have it: `$.systemd.units.0.name`. */
export function formatPath(path: ButanePath): string {
  return ['$', ...path].join('.')
}

/** A line of the report: `error at $.systemd.units.0.name, line 5 col 13: invalid ...`. */
export function formatEntry(document: LibyamlDocument, entry: ButaneEntry): string {
  const { line, column } = entryMark(document, entry)
  const at = `${formatPath(entry.path)}, line ${line + 1} col ${column + 1}`
  return `${entry.kind} at ${at}: ${entry.message}`
}

/** The place of an entry: where its path leads, or as far as the document has it. */
export function entryMark(document: LibyamlDocument, { path, isKey }: ButaneEntry): Mark {
  const { root } = document
  if (root === null) return START
  if (isKey !== true) return deepest(root, path).at
  const map = deepest(root, path.slice(0, -1))
  const name = path.at(-1)
  const entries = map.kind === 'map' ? map.entries : []
  return entries.find(({ key }) => keyText(key) === name)?.key.at ?? map.at
}

/**
 * The node that a path leads to exactly; undefined when the document has none there.
 *
 * An alias is an end: what it stands for is not entered.
 *
 * Source: coreos/vcontext, yaml/yaml.go, fromYamlNode.
 */
export function nodeAt(root: LibyamlNode, path: ButanePath): LibyamlNode | undefined {
  let node: LibyamlNode | undefined = root
  for (const step of path) node = node === undefined ? undefined : childOf(node, step)
  return node
}

function deepest(root: LibyamlNode, path: ButanePath): LibyamlNode {
  let node = root
  for (const step of path) {
    const child = childOf(node, step)
    if (child === undefined) return node
    node = child
  }
  return node
}

function childOf(node: LibyamlNode, step: string | number): LibyamlNode | undefined {
  if (node.kind === 'list') return typeof step === 'number' ? node.items[step] : undefined
  if (node.kind !== 'map') return undefined
  return node.entries.findLast(({ key }) => keyText(key) === step)?.value
}

/** The text of a key; an alias counts by its name, lists and maps by nothing. */
export function keyText(key: LibyamlNode): string {
  if (key.kind === 'scalar') return key.text
  return key.kind === 'alias' ? key.name : ''
}
