import {
  type Document,
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  type ParsedNode,
  parseDocument,
  type Range,
  type Scalar,
  visit,
} from 'yaml'
import type { Issue } from '../errors.ts'
import { locationAt, quoteShort, type SourceText } from './source.ts'
import {
  compareIssues,
  issueAtOffset,
  unclosedBracket,
  validateText,
  yamlErrorToIssue,
} from './yaml-errors.ts'
import type { YamlEntry, YamlNode, YamlResult, YamlSpan } from './yaml-node.ts'

/**
 * Limits alias expansion. Without aliases, only a maximum-size file full of brackets can reach it.
 */
export const MAX_NODES = 400_000
export const MAX_DEPTH = 100
export const MAX_BRACKETS = 500
export const MAX_DASHES = 2000

interface ParseState {
  readonly source: SourceText
  /** The anchors defined so far. */
  readonly anchors: Map<string, ParsedNode>
  /** The ancestors of the current node, for detecting circular aliases. */
  readonly open: Set<ParsedNode>
  issues: Issue[]
  nodeCount: number
}

/** Implements `parseYaml` with a configurable length limit. */
export function readYaml(source: SourceText, maxLength: number): YamlResult {
  const empty: YamlNode = { kind: 'null', at: spanOf(source, 0, 0) }
  const textIssue = validateText(source, maxLength)
  if (textIssue !== undefined) return { document: empty, issues: [textIssue] }
  const document = parseSafely(source)
  if (document === undefined) return { document: empty, issues: [tooDeep(source, 0)] }
  const state: ParseState = {
    source,
    anchors: new Map(),
    open: new Set(),
    issues: [],
    nodeCount: 0,
  }
  const root = readNode(state, document.contents, 0)
  // After a syntax error, such as a missing bracket, a key may only seem to follow a comma.
  if (document.errors.length > 0)
    state.issues = state.issues.filter(({ code }) => code !== 'YAML_COMMA')
  const unclosed =
    document.errors.length > 0 ? findUnclosedBracket(document, source.text) : undefined
  if (unclosed !== undefined) state.issues.push(unclosedBracket(source, unclosed))
  for (const error of document.errors) state.issues.push(yamlErrorToIssue(source, error))
  for (const warning of document.warnings) state.issues.push(yamlErrorToIssue(source, warning))
  return { document: root, issues: dropFollowOnErrors(state.issues) }
}

/**
 * Returns the offset of the first bracket that is not closed. The parser notices that only later, where
 * the next line or the outer bracket ends.
 */
function findUnclosedBracket(document: Document.Parsed, text: string): number | undefined {
  // An unclosed quote swallows the bracket, and has an error of its own.
  if (document.errors.some(({ message }) => message.includes('quote'))) return undefined
  let found: Range | undefined
  visit(document, {
    Collection(_, { range, srcToken }) {
      if (srcToken?.type !== 'flow-collection' || !range) return
      const isClosed = srcToken.end[0]?.source === (text.charAt(range[0]) === '{' ? '}' : ']')
      // An inner bracket takes the closing one of the outer.
      if (!isClosed && (found === undefined || range[0] < found[1])) found = range
    },
  })
  return found?.[0]
}

/** Returns undefined if the nesting would overflow the stack of the recursive parser. */
function parseSafely(source: SourceText): Document.Parsed | undefined {
  if (isNestedTooDeep(source.text)) return undefined
  try {
    return parseDocument(source.text, {
      prettyErrors: false,
      logLevel: 'error',
      keepSourceTokens: true,
      uniqueKeys: false,
    })
  } catch {
    return undefined
  }
}

/** A conservative estimate: brackets inside quotes count too. */
function isNestedTooDeep(text: string): boolean {
  let depth = 0
  let dashes = 0
  for (let offset = 0; offset < text.length; offset += 1) {
    const character = text.charAt(offset)
    if (character === '[' || character === '{') depth += 1
    else if (character === ']' || character === '}') depth = Math.max(0, depth - 1)
    if (character === '-' || character === '?') dashes += 1
    else if (character === '\n') dashes = 0
    if (depth > MAX_BRACKETS || dashes > MAX_DASHES) return true
  }
  return false
}

/**
 * Drops follow-on errors: keeps the first issue per line, and no generic syntax error after another
 * parse error.
 */
function dropFollowOnErrors(issues: readonly Issue[]): Issue[] {
  const sorted = [...issues].sort(compareIssues)
  const lines = new Set<number>()
  let hasSyntax = false
  return sorted.filter((issue) => {
    if (issue.code === 'YAML_SYNTAX' && hasSyntax) return false
    if (issue.code !== 'YAML_DUPLICATE_KEY') hasSyntax = true
    const line = issue.line ?? 0
    if (lines.has(line)) return false
    lines.add(line)
    return true
  })
}

function readNode(state: ParseState, node: ParsedNode | null, depth: number): YamlNode {
  const { source, anchors } = state
  const from = node?.range?.[0] ?? 0
  const to = node?.range?.[1] ?? from
  const at = spanOf(source, from, to)
  state.nodeCount += 1
  if (depth > MAX_DEPTH || state.nodeCount > MAX_NODES) {
    const issue = depth > MAX_DEPTH ? tooDeep(source, from) : tooManyNodes(source, from)
    if (!state.issues.some(({ code }) => code === issue.code)) state.issues.push(issue)
    return { kind: 'null', at }
  }
  if (node === null) return { kind: 'null', at }
  if (isAlias(node)) {
    const target = anchors.get(node.source)
    if (target !== undefined && !state.open.has(target)) {
      return { ...readNode(state, target, depth + 1), at }
    }
    state.issues.push(invalidAlias(source, from, { name: node.source, isWithin: !!target }))
    return { kind: 'null', at }
  }
  if (node.anchor !== undefined) anchors.set(node.anchor, node)
  state.open.add(node)
  const read = readContent(state, node, { at, depth })
  state.open.delete(node)
  return read
}

function readContent(
  state: ParseState,
  node: ParsedNode,
  { at, depth }: { readonly at: YamlSpan; readonly depth: number },
): YamlNode {
  if (isSeq(node)) {
    const items = node.items.map((item) => readItem(state, item as ParsedNode, depth + 1))
    return { kind: 'list', at, items }
  }
  if (isMap(node)) return { kind: 'map', at, entries: readEntries(state, node.items, depth + 1) }
  return readScalar(node as Scalar.Parsed, at)
}

/** A pair used as a list item, as in `[a: 1]`, is a map with one key. */
function readItem(state: ParseState, item: ParsedNode, depth: number): YamlNode {
  if (!isPair(item)) return readNode(state, item, depth)
  const entries = readEntries(state, [item], depth + 1)
  const at = entries[0]?.keyAt ?? spanOf(state.source, 0, 0)
  return { kind: 'map', at, entries }
}

function readScalar(node: Scalar.Parsed, at: YamlSpan): YamlNode {
  const { value } = node
  if (value === null || value === undefined) return { kind: 'null', at }
  const isQuoted = node.type !== 'PLAIN'
  const raw = isQuoted ? String(value) : (node.source ?? String(value))
  const isKnown =
    typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
  return { kind: 'scalar', at, raw, value: isKnown ? value : raw }
}

function readEntries(
  state: ParseState,
  pairs: readonly { readonly key: unknown; readonly value: unknown }[],
  depth: number,
): YamlEntry[] {
  const entries = new Map<string, YamlEntry>()
  for (const [index, pair] of pairs.entries()) {
    const keyNode = pair.key as ParsedNode | null
    const keyAt = spanOf(state.source, keyNode?.range?.[0] ?? 0, keyNode?.range?.[1] ?? 0)
    const before = pairs[index - 1]?.value
    // Only a key without a colon has no node for its value.
    if (pair.value === null && isScalar(keyNode) && isUnquotedText(before))
      state.issues.push(
        commaInValue(state.source, before as Scalar.Parsed, keyNode as Scalar.Parsed),
      )
    const value = readNode(state, pair.value as ParsedNode | null, depth)
    const key = isScalar(keyNode) ? (keyNode.source ?? String(keyNode.value)) : undefined
    const first = key === undefined ? undefined : entries.get(key)
    if (key === undefined) state.issues.push(invalidKey(state.source, keyAt))
    else if (first !== undefined)
      state.issues.push(duplicateKey(state.source, key, keyAt, first.keyAt))
    else entries.set(key, { key, keyAt, value: locateEmptyValue(value, keyAt) })
  }
  return expandMergeKey(entries)
}

/**
 * Expands the merge key `<<`. The map's own keys override merged ones, and earlier merged maps
 * override later ones.
 *
 * Source: yaml.org/type/merge.html.
 */
function expandMergeKey(entries: ReadonlyMap<string, YamlEntry>): YamlEntry[] {
  const merge = entries.get('<<')?.value
  const maps = merge?.kind === 'list' ? merge.items : merge === undefined ? [] : [merge]
  if (maps.length === 0 || !maps.every(({ kind }) => kind === 'map')) return [...entries.values()]
  const all = new Map(entries)
  all.delete('<<')
  for (const entry of maps.flatMap((map) => (map.kind === 'map' ? map.entries : []))) {
    if (!all.has(entry.key)) all.set(entry.key, entry)
  }
  return [...all.values()]
}

/** Gives an empty value the location of its key. */
function locateEmptyValue(value: YamlNode, keyAt: YamlSpan): YamlNode {
  return value.kind === 'null' && value.at.to === value.at.from ? { ...value, at: keyAt } : value
}

function spanOf(source: SourceText, from: number, to: number): YamlSpan {
  return { from, to, ...locationAt(source, from) }
}

function tooDeep(source: SourceText, offset: number): Issue {
  return issueAtOffset(source, offset, {
    code: 'YAML_TOO_DEEP',
    message: `The document is nested deeper than ${MAX_DEPTH} levels.`,
    hint: 'Reduce the nesting; a scenario needs at most six levels.',
  })
}

function tooManyNodes(source: SourceText, offset: number): Issue {
  return issueAtOffset(source, offset, {
    code: 'YAML_TOO_MANY',
    message: `The document has more than ${MAX_NODES} values after expanding aliases.`,
    hint: 'Remove nested aliases, or split the file.',
  })
}

function invalidAlias(
  source: SourceText,
  offset: number,
  { name, isWithin }: { readonly name: string; readonly isWithin: boolean },
): Issue {
  return issueAtOffset(source, offset, {
    code: 'YAML_ALIAS',
    message: isWithin
      ? `The alias ${quoteShort(`*${name}`)} is inside the value that it refers to.`
      : `The alias ${quoteShort(`*${name}`)} has no matching anchor.`,
    hint: isWithin
      ? 'Replace the alias with a literal value.'
      : `Quote the value, or define the anchor "&${name}" earlier in the file.`,
  })
}

function invalidKey(source: SourceText, keyAt: YamlSpan): Issue {
  return issueAtOffset(source, keyAt.from, {
    code: 'YAML_SYNTAX',
    message: 'A key is missing, or it is a list or a map.',
    hint: 'Write a name before the colon, for example "seed: 1".',
  })
}

const isUnquotedText = (node: unknown): boolean =>
  isScalar(node) && node.type === 'PLAIN' && node.value !== null

/** In `{ text: one, two }`, YAML reads `two` as a key without a value. */
function commaInValue(source: SourceText, value: Scalar.Parsed, rest: Scalar.Parsed): Issue {
  const key = quoteShort(rest.source)
  return issueAtOffset(source, rest.range[0], {
    code: 'YAML_COMMA',
    message: `Inside { }, a comma ends the value ${quoteShort(value.source)}, so ${key} is a key without a value.`,
    hint: `If the comma is part of the value, put the whole value in quotes. Otherwise, add a colon and a value after ${key}.`,
  })
}

function duplicateKey(source: SourceText, key: string, keyAt: YamlSpan, firstAt: YamlSpan): Issue {
  return issueAtOffset(source, keyAt.from, {
    code: 'YAML_DUPLICATE_KEY',
    message: `Duplicate key ${quoteShort(key)}; it first appears on line ${firstAt.line}.`,
    hint: 'Remove one of them, or merge their values.',
  })
}
