import type { Issue } from '../errors.ts'
import { memoize } from '../memoize.ts'
import type { SourceText } from './source.ts'
import { MAX_TEXT_LENGTH } from './text-length.ts'
import type { YamlEntry, YamlNode, YamlResult, YamlSpan } from './yaml-node.ts'
import { readYaml } from './yaml-parse.ts'

export type {
  YamlEntry,
  YamlList,
  YamlMap,
  YamlNode,
  YamlNull,
  YamlResult,
  YamlScalar,
  YamlSpan,
} from './yaml-node.ts'

/** A path of map keys and list indexes from the root of a document. */
export type YamlPath = readonly (string | number)[]

/**
 * Parses one YAML 1.2 document into a tree with source locations. Never throws.
 *
 * Issue codes: TEXT_TOO_LARGE, TEXT_BINARY, TEXT_EMPTY, YAML_TAB, YAML_INDENTATION,
 * YAML_DUPLICATE_KEY, YAML_COMMA, YAML_ALIAS, YAML_TAG, YAML_TOO_DEEP, YAML_TOO_MANY,
 * YAML_MANY_DOCUMENTS, YAML_SYNTAX. Empty, oversized or binary input yields a null document and one issue.
 */
export function parseYaml(source: SourceText): YamlResult {
  const result = readYaml(source, MAX_TEXT_LENGTH)
  const cause = result.issues.length === 0 ? undefined : findPastingError(source)
  return cause === undefined ? result : { ...result, issues: [cause] }
}

/** The parser's errors for these are about something else. */
function findPastingError({ file, text }: SourceText): Issue | undefined {
  const at = { severity: 'error', code: 'YAML_SYNTAX', file, column: 1 } as const
  const fence = text.split('\n').findIndex((line) => line.startsWith('```'))
  if (fence !== -1) {
    const hint = 'Keep only the lines between the two fences.'
    return { ...at, line: fence + 1, message: 'This line is a code fence of Markdown.', hint }
  }
  const message = 'The lines end in a carriage return without a line feed.'
  return /^[^\n]*\r[^\n]/.test(text)
    ? { ...at, line: 1, message, hint: 'Save the file with LF or CRLF line ends.' }
    : undefined
}

/** Returns undefined if the node is not a map or lacks the key. */
export function findYamlEntry(node: YamlNode, key: string): YamlEntry | undefined {
  return node.kind === 'map' ? indexEntries(node.entries).get(key) : undefined
}

/** Each of thousands of keys in a map may have an issue to locate. The first of equal keys counts. */
const indexEntries = memoize(
  (entries: readonly YamlEntry[]) => new Map(entries.toReversed().map((one) => [one.key, one])),
)

/**
 * Converts a tree to plain JavaScript values for schema validation.
 *
 * A number that does not round-trip (`007`, `1e3`, twenty digits) stays a string, so that a seed or
 * token keeps all of its digits.
 */
export function toPlainValue(node: YamlNode): unknown {
  switch (node.kind) {
    case 'null':
      return null
    case 'scalar':
      return typeof node.value === 'number' && String(node.value) !== node.raw
        ? node.raw
        : node.value
    case 'list':
      return node.items.map(toPlainValue)
    case 'map':
      // fromEntries defines own properties, so that a key "__proto__" stays an ordinary key.
      return Object.fromEntries(node.entries.map((entry) => [entry.key, toPlainValue(entry.value)]))
  }
}

/**
 * Returns the span of the node at `path`, or of its deepest existing ancestor. With `target` set to
 * 'key', returns the span of the last key instead of its value.
 */
export function spanAt(
  root: YamlNode,
  path: YamlPath,
  target: 'value' | 'key' = 'value',
): YamlSpan {
  let node = root
  let span = root.at
  for (const [position, step] of path.entries()) {
    if (node.kind === 'list' && typeof step === 'number') {
      const item = node.items[step]
      if (item === undefined) return span
      node = item
      span = item.at
    } else {
      const entry = findYamlEntry(node, String(step))
      if (entry === undefined) return span
      const isLast = position === path.length - 1
      span =
        (target === 'key' && isLast) || entry.value.kind === 'null' ? entry.keyAt : entry.value.at
      node = entry.value
    }
  }
  return span
}
