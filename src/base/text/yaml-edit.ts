// Edits YAML as text, so that everything else keeps its spelling, quotes and layout. An edit of an
// unusual layout may give invalid YAML, so the caller must parse the result.

import { createSourceText } from './source.ts'
import { findYamlEntry, parseYaml, type YamlNode, type YamlPath } from './yaml.ts'

/** Returns the node at a path, or undefined if there is none. */
function findYamlNode(text: string, path: YamlPath): YamlNode | undefined {
  let node: YamlNode | undefined = parseYaml(createSourceText('', text)).document
  for (const step of path) {
    if (typeof step === 'string') node = node && findYamlEntry(node, step)?.value
    else node = node?.kind === 'list' ? node.items[step] : undefined
  }
  return node
}

const splice = (text: string, from: number, to: number, inserted = ''): string =>
  text.slice(0, from) + inserted + text.slice(to)

/** Returns the scalar or the flow collection with which a node ends. */
function lastOf(text: string, node: YamlNode): YamlNode {
  const last =
    node.kind === 'list'
      ? node.items.at(-1)
      : node.kind === 'map'
        ? node.entries.at(-1)?.value
        : undefined
  return last === undefined || isFlow(text, node) ? node : lastOf(text, last)
}

/** Returns the offset after the last character of a node that is not white space. */
const endOf = (text: string, node: YamlNode): number =>
  text.slice(0, lastOf(text, node).at.to).trimEnd().length

const isFlow = (text: string, { at }: YamlNode): boolean => '[{'.includes(text.charAt(at.from))

const lineStart = (text: string, offset: number): number =>
  text.slice(0, offset).lastIndexOf('\n') + 1

const nextLine = (text: string, offset: number): number =>
  text.indexOf('\n', offset) + 1 || text.length

/** Returns the start of the line after a node. The blank lines after a `|+` block belong to it. */
function lineAfter(text: string, node: YamlNode): number {
  const { from, to } = lastOf(text, node).at
  const keepsBlankLines = /^[|>]\d?\+/.test(text.slice(from, to))
  return nextLine(text, keepsBlankLines ? to - 1 : endOf(text, node))
}

/** Inserts lines at the start of a line, or at the end of a text whose last line may be unfinished. */
function insertLines(text: string, offset: number, lines: string): string {
  const start = lineStart(text, offset)
  return text.slice(start, offset).trim() === ''
    ? splice(text, start, offset, lines)
    : splice(text, offset, offset, `\n${lines}`)
}

/**
 * Removes a key from a map, or `count` items from a list, with the comments directly above. Returns
 * the text unchanged if the path does not exist.
 */
export function removeYaml(text: string, path: YamlPath, count = 1): string {
  const parent = findYamlNode(text, path.slice(0, -1))
  if (parent?.kind !== 'list' && parent?.kind !== 'map') return text
  const children =
    parent.kind === 'list'
      ? parent.items.map((value, key) => ({ key, keyAt: value.at, value }))
      : parent.entries
  const spans = children.map(({ keyAt, value }) => ({ from: keyAt.from, to: endOf(text, value) }))
  const index = children.findIndex(({ key }) => key === path.at(-1))
  const [previous, first, last, next] = [index - 1, index, index + count - 1, index + count].map(
    (at) => spans[at],
  )
  if (first === undefined || last === undefined) return text
  const start = lineStart(text, first.from)
  const followsDash = parent.kind === 'map' && text.slice(start, first.from).trim() !== ''
  if (isFlow(text, parent) || followsDash) {
    return next === undefined
      ? splice(text, previous?.to ?? first.from, last.to)
      : splice(text, first.from, next.from)
  }
  // A comment at the start of the document is about the whole file.
  const floor =
    previous === undefined ? (path.length === 1 ? start : 0) : nextLine(text, previous.to)
  const comments = /(?<=^|\n)(?:[ \t]*#.*\r?\n)*$/.exec(text.slice(floor, start))?.[0] ?? ''
  return splice(text, start - comments.length, nextLine(text, last.to))
}

/** Replaces a value, or adds it to the end of its map if the last key of the path is missing. */
export function setYaml(text: string, path: YamlPath, value: string): string {
  const node = findYamlNode(text, path)
  if (node !== undefined) return splice(text, node.at.from, endOf(text, node), value)
  const parent = findYamlNode(text, path.slice(0, -1))
  const last = parent?.kind === 'map' ? parent.entries.at(-1) : undefined
  if (parent === undefined || last === undefined) return text
  const [end, entry] = [endOf(text, last.value), `${path.at(-1)}: ${value}`]
  if (isFlow(text, parent)) return splice(text, end, end, `, ${entry}`)
  const indent = ' '.repeat(last.keyAt.from - lineStart(text, last.keyAt.from))
  return insertLines(text, lineAfter(text, last.value), `${indent}${entry}\n`)
}

/** Appends items, given in flow style, to the list under a top-level key, which may be missing. */
export function appendYaml(text: string, key: string, ...items: readonly string[]): string {
  const toLines = (indent = '') => items.map((item) => `${indent}- ${item}\n`).join('')
  const list = findYamlNode(text, [key])
  const last = list?.kind === 'list' ? list.items.at(-1) : undefined
  if (list === undefined || last === undefined) {
    const rest = removeYaml(text, [key])
    const documentEnd = /^\.\.\.(?!\S)/m.exec(rest)?.index ?? rest.length
    return insertLines(rest, documentEnd, `${key}:\n${toLines('  ')}`)
  }
  const end = endOf(text, last)
  if (isFlow(text, list)) return splice(text, end, end, `, ${items.join(', ')}`)
  const indent = /^ */.exec(text.slice(lineStart(text, last.at.from)))?.[0]
  return insertLines(text, lineAfter(text, last), toLines(indent))
}
