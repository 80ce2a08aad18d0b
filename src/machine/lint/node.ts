import type { Issue } from '../../base/errors.ts'
import type { GoYamlDocument, GoYamlNode, YamlMark } from '../../base/go/yaml-node.ts'
import { expandMergeKeys, followAlias } from '../../base/go/yaml-value.ts'
import { locationAt, type SourceLocation, type SourceText } from '../../base/text/source.ts'
import { cloudConfigIssueAt, type LintText } from './issues.ts'

/** A map entry. `name` is the key with `-` replaced by `_`. */
export interface LintEntry {
  readonly name: string
  /** The key as spelled in the source. */
  readonly written: string
  readonly key: YamlMark
  readonly value: GoYamlNode
}

/** The cloud-config being linted and the issues found so far. */
export interface LintContext {
  /** The original text. */
  readonly source: SourceText
  /** The text that was parsed: the source after YAML syntax repairs. */
  readonly parsed: SourceText
  readonly document: GoYamlDocument
  readonly issues: Issue[]
}

/** Adds an issue at a position in the parsed text. */
export function reportIssue(lint: LintContext, at: YamlMark, text: LintText): void {
  lint.issues.push(cloudConfigIssueAt(lint.source, locateMark(lint, at), text))
}

/** Converts a YAML mark to a 1-based line and column. */
export function locateMark(lint: LintContext, at: YamlMark): SourceLocation {
  return locationAt(lint.parsed, at.index)
}

/**
 * Returns the entries of a map in order, with merge keys expanded. Empty if the node is not a map.
 */
export function mapEntries(lint: LintContext, node: GoYamlNode | undefined): readonly LintEntry[] {
  const found = node === undefined ? undefined : followAlias(lint.document, node)
  if (found?.kind !== 'map') return []
  return (expandMergeKeys(lint.document, found.entries) ?? []).flatMap(({ key, value }) => {
    const name = followAlias(lint.document, key)
    if (name?.kind !== 'scalar') return []
    return [{ name: name.text.replaceAll('-', '_'), written: name.text, key: key.at, value }]
  })
}

/** Returns the value of a key, or undefined. If the key is repeated, the last value wins. */
export function mapValue(
  lint: LintContext,
  node: GoYamlNode | undefined,
  name: string,
): GoYamlNode | undefined {
  return mapEntries(lint, node).findLast((entry) => entry.name === name)?.value
}

/** Returns the items of a list. Empty if the node is not a list. */
export function listItems(lint: LintContext, node: GoYamlNode | undefined): readonly GoYamlNode[] {
  const found = node === undefined ? undefined : followAlias(lint.document, node)
  return found?.kind === 'list' ? found.items : []
}

/** Returns the text of a scalar, or undefined if the node is not a scalar. */
export function scalarText(lint: LintContext, node: GoYamlNode | undefined): string | undefined {
  const found = node === undefined ? undefined : followAlias(lint.document, node)
  return found?.kind === 'scalar' ? found.text : undefined
}
