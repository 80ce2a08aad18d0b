// A scenario as it is written: a tree in which every value knows its origin, so that a message points
// at the file and line that the user wrote, also after extends.ts has merged several files.

import { type Issue, SimError } from '../../base/errors.ts'
import { compareStrings } from '../../base/sorted.ts'
import { createSourceText, issueAt, type SourceText } from '../../base/text/source.ts'
import { parseYaml, spanAt, type YamlNode, type YamlSpan } from '../../base/text/yaml.ts'
import type { DocumentPath, ScenarioIssue } from './errors/issues.ts'
import { withFrameFrom } from './reduce/issues.ts'
import { reduceScenarioText } from './reduce/scenario-text.ts'

/** Where a value is written: in a file, or else at a path in a JavaScript object. */
export interface Origin extends YamlSpan {
  readonly source?: SourceText
  readonly path?: DocumentPath
}

/** A scenario as it is written. */
export interface WrittenDocument {
  readonly tree: YamlNode
  /** Undefined for a JavaScript object. */
  readonly source?: SourceText
  /** The text of the file with its secrets, which `source` does not have. */
  readonly text?: string
}

/** Some editors write a BOM. It is invisible, so it must not count as a column. */
export const stripByteOrderMark = (text: string): string => text.replace(/^\ufeff/, '')

/**
 * @param read Reads user-data, by which the secrets in items of `allow-skipped` are recognized.
 * @param userData See `reduceScenarioText`.
 * @throws {SimError} with the `TEXT_*` and `YAML_*` issues.
 */
export function readWrittenDocument(
  file: string,
  text: string,
  read: (file: string) => string | undefined = () => undefined,
  userData?: readonly string[],
): WrittenDocument {
  const written = createSourceText(file, stripByteOrderMark(text))
  const { document: tree, issues } = parseYaml(written)
  // Code frames are taken from this text.
  const source = createSourceText(file, reduceScenarioText(written.text, read, undefined, userData))
  if (issues.length > 0)
    throw new SimError(issues.map((one) => withFrameFrom(written, source, one)))
  return { tree, source, text }
}

const NOWHERE: YamlSpan = { from: 0, to: 0, line: 1, column: 1 }

/** Converts plain data to a tree. All its nodes have the origin `at`, or else their own paths. */
export function toTree(value: unknown, at?: Origin, path: DocumentPath = []): YamlNode {
  const origin = (own: DocumentPath): Origin => at ?? { ...NOWHERE, path: own }
  if (value === null) return { kind: 'null', at: origin(path) }
  if (Array.isArray(value)) {
    const items = value.map((item, index) => toTree(item, at, [...path, index]))
    return { kind: 'list', at: origin(path), items }
  }
  if (typeof value !== 'object')
    return { kind: 'scalar', at: origin(path), raw: `${value}`, value: value as string }
  const entries = Object.entries(value).map(([key, inner]) => ({
    key,
    keyAt: origin([...path, key]),
    value: toTree(inner, at, [...path, key]),
  }))
  return { kind: 'map', at: origin(path), entries }
}

/** Returns where the value at a path is written. */
export function findOrigin(
  { tree, source }: WrittenDocument,
  path: DocumentPath,
  target?: ScenarioIssue['target'],
): Origin {
  return { ...(source && { source }), ...spanAt(tree, path, target) }
}

/**
 * Gives each issue its file, line and column, and sorts them in file order. An issue in a JavaScript
 * object starts with its path instead.
 */
export function locateIssues(
  document: WrittenDocument,
  issues: readonly ScenarioIssue[],
): readonly Issue[] {
  const located = issues.map((found): Issue => {
    const { path, target, ...issue } = found
    const { source, line, column, path: own } = findOrigin(document, path, target)
    // The path of a missing key is longer than that of its origin.
    if (source === undefined)
      return withPathInMessage({
        ...found,
        path: [...(own ?? []), ...path.slice(own?.length ?? 0)],
      })
    // A value of a base may be wrong in only one of the scenarios that extend it.
    const heir = source === document.source ? undefined : document.source?.file
    const hint = heir === undefined ? issue.hint : `${issue.hint} ${heir} inherits this value.`
    return issueAt(source, { line, column }, { ...issue, hint })
  })
  return located.sort(
    (a, b) =>
      compareStrings(a.file ?? '', b.file ?? '') ||
      (a.line ?? 0) - (b.line ?? 0) ||
      (a.column ?? 0) - (b.column ?? 0),
  )
}

export const withPathInMessage = ({ path, target: _, ...issue }: ScenarioIssue): Issue => ({
  ...issue,
  message: `${formatPath(path)}: ${issue.message}`,
})

function formatAccessor(key: string | number): string {
  if (typeof key === 'number') return `[${key}]`
  return /^[A-Za-z_$][\w$]*$/.test(key) ? `.${key}` : `['${key}']`
}

/** Formats a path as a TypeScript expression: `steps[2].put`. */
function formatPath(path: DocumentPath): string {
  const text = path.map(formatAccessor).join('')
  return text === '' ? 'scenario' : text.replace(/^\./, '')
}
