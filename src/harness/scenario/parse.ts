import { type Issue, SimError } from '../../base/errors.ts'
import { issueAt, type SourceText, sourceText } from '../../base/text/source.ts'
import { parseYaml, plainValue, spanAt, type YamlNode } from '../../base/text/yaml.ts'
import type { Path, ScenarioIssue } from './issues.ts'
import { knownNames } from './known-names.ts'
import { readValue } from './read-value.ts'
import type { Place, Scenario } from './scenario.ts'
import { adviceFor } from './warnings.ts'

/** Where the text of a scenario comes from. */
export interface ParseOptions {
  /** As the person named it; for messages and for the scenario's name. */
  readonly file: string
  /** Text of a file by its path from the scenario's folder; undefined when it cannot be read. */
  readonly read: (path: string) => string | undefined
  /**
   * Bytes of a file by its path from the scenario's folder, one character each; undefined when it
   * cannot be read. The text in UTF-8 when left out.
   */
  readonly readBytes?: (path: string) => string | undefined
}

/**
 * Reads the text of a scenario file; `loadScenario` of `etcdsim/node` reads the file itself. All mistakes come at
 * once, in the order of the file.
 *
 * @throws {SimError} codes `TEXT_*`, `YAML_*` and `SCENARIO_*`.
 */
export function parseScenario(text: string, options: ParseOptions): Scenario {
  return readScenario(text, options).scenario
}

/** A scenario, and what its writer should look at again. */
export interface ReadScenario {
  readonly scenario: Scenario
  /** In the order of the file. */
  readonly warnings: readonly Issue[]
}

/**
 * The same with warnings.
 *
 * @throws {SimError} as `parseScenario`.
 */
export function readScenario(text: string, options: ParseOptions): ReadScenario {
  const source = sourceText(options.file, withoutByteOrderMark(text))
  const { document, issues } = parseYaml(source)
  if (issues.length > 0) throw new SimError(issues)
  const placeOf = (path: Path): Place => ({ file: options.file, ...placeIn(document, path) })
  const read = readValue(plainValue(document), { ...options, placeOf, known: knownNames() })
  if (read.kind === 'problems') throw new SimError(locate(source, document, read.problems))
  const { scenario } = read
  const warnings = locate(source, document, read.warnings)
  return { scenario, warnings: [...warnings, ...adviceFor(options.file, scenario)] }
}

/** Some editors begin a file with a mark; nobody sees it, and it has no column. */
export const withoutByteOrderMark = (text: string): string => text.replace(/^\ufeff/, '')

function placeIn(document: YamlNode, path: Path): { line: number; column: number } {
  const { line, column } = spanAt(document, path)
  return { line, column }
}

/** Mistakes at their places, from the top of the file to its end, each once. */
export function locate(
  source: SourceText,
  document: YamlNode,
  problems: readonly ScenarioIssue[],
): readonly Issue[] {
  const placed = problems.map(({ path, target, ...issue }) => {
    const { line, column } = spanAt(document, path, target)
    return issueAt(source, { line, column }, issue)
  })
  return placed.sort((a, b) => (a.line ?? 0) - (b.line ?? 0) || (a.column ?? 0) - (b.column ?? 0))
}
