import { type Issue, SimError } from '../../base/errors.ts'
import {
  createSourceText,
  formatCodeFrame,
  issueAt,
  type SourceText,
} from '../../base/text/source.ts'
import { parseYaml, spanAt, toPlainValue, type YamlNode } from '../../base/text/yaml.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { DocumentPath, ScenarioIssue, SourceLocation } from './errors/issues.ts'
import { findScenarioWarnings } from './errors/warnings.ts'
import { getRegistryNames } from './registry-names.ts'
import type { Scenario } from './scenario.ts'
import { validateScenario } from './validate.ts'

/** Options for {@link parseScenario}. */
export interface ParseOptions {
  /** File name used in error messages. Its base name becomes the scenario's name. */
  readonly file: string
  /**
   * Returns the text of a file, given its path relative to the scenario file, or undefined if it
   * cannot be read. To refuse a file for another reason, throw a `SimError`.
   */
  readonly read: (path: string) => string | undefined
  /**
   * Like `read`, but returns the raw bytes, one character per byte. Default: the result of `read`,
   * encoded as UTF-8.
   */
  readonly readBytes?: (path: string) => string | undefined
  /** The etcd version to simulate. Default: the `etcd-version` in the text. */
  readonly etcdVersion?: EtcdVersion | undefined
}

/**
 * Parses and validates the text of a scenario file. To load a file from disk, use `loadScenario`
 * from `etcdsim/node`.
 *
 * @throws {SimError} with all `TEXT_*`, `YAML_*` or `SCENARIO_*` issues found, in file order.
 */
export function parseScenario(text: string, options: ParseOptions): Scenario {
  return parseScenarioWithWarnings(text, options).scenario
}

export interface ParsedScenario {
  readonly scenario: Scenario
  /** In file order. */
  readonly warnings: readonly Issue[]
}

/**
 * Like {@link parseScenario}, but also returns warnings.
 *
 * @throws {SimError} as `parseScenario` does.
 */
export function parseScenarioWithWarnings(text: string, options: ParseOptions): ParsedScenario {
  const source = createSourceText(options.file, stripByteOrderMark(text))
  const { document, issues } = parseYaml(source)
  if (issues.length > 0) throw new SimError(issues)
  const locate = (path: DocumentPath): SourceLocation => {
    const { line, column } = spanAt(document, path)
    return { file: options.file, line, column, excerpt: formatCodeFrame(source, { line, column }) }
  }
  const { etcdVersion } = options
  const value = toPlainValue(document)
  const isOverridden = etcdVersion !== undefined && document.kind === 'map'
  const input = isOverridden ? { ...(value as object), 'etcd-version': etcdVersion } : value
  const result = validateScenario(input, { ...options, locate, known: getRegistryNames() })
  if (result.kind === 'invalid') throw new SimError(locateIssues(source, document, result.errors))
  const scenario: Scenario = isOverridden
    ? { ...result.scenario, isVersionOverridden: true }
    : result.scenario
  const warnings = locateIssues(source, document, result.warnings)
  return { scenario, warnings: [...warnings, ...findScenarioWarnings(options.file, scenario)] }
}

/** Some editors write a BOM. It is invisible, so it must not count as a column. */
export const stripByteOrderMark = (text: string): string => text.replace(/^\ufeff/, '')

/** Adds a line and column to each issue, and sorts the issues in file order. */
export function locateIssues(
  source: SourceText,
  document: YamlNode,
  issues: readonly ScenarioIssue[],
): readonly Issue[] {
  const located = issues.map(({ path, target, ...issue }) => {
    const { line, column } = spanAt(document, path, target)
    return issueAt(source, { line, column }, issue)
  })
  return located.sort((a, b) => (a.line ?? 0) - (b.line ?? 0) || (a.column ?? 0) - (b.column ?? 0))
}
