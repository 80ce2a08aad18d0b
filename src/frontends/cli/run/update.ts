import { readFileSync } from 'node:fs'
import { isNode, type Node, parseDocument } from 'yaml'
import { throwIssue } from '../../../base/errors.ts'
import { type Run, runScenario } from '../../../harness/run/run.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { legacyAssertionKey } from '../../../harness/scenario/upgrade-legacy.ts'
import { pathKind } from '../path-kind.ts'
import type { Terminal } from '../terminal.ts'
import { writeOutputFile } from '../write-file.ts'

/**
 * Implements `--update`: replaces the status, body, members, registry and store values of failed
 * expectations with the actual ones. The rest of each file is preserved, including comments.
 * @throws {SimError} CLI_UPDATE_IN_CI if the CI environment variable is set, because the changes
 *   would go unreviewed.
 */
export function updateExpectations(
  scenarios: readonly Scenario[],
  options: { readonly seed?: string | undefined; readonly bugs: readonly string[] },
  { env, err }: Terminal,
): void {
  if (env.CI !== undefined && !['', '0', 'false'].includes(env.CI)) throwUpdateInCi()
  for (const scenario of scenarios) {
    const { file } = scenario
    // Built-in scenarios are never modified.
    if (file === null || pathKind(file) !== 'file') continue
    const seed = options.seed ?? scenario.seed
    const text = readFileSync(file, 'utf8')
    const { updated, count } = applyActualValues(
      text,
      runScenario(scenario, { seed, bugs: options.bugs }),
    )
    if (count === 0) continue
    writeOutputFile({ path: file, example: '--update' }, updated)
    err(`${file}: ${count} ${count === 1 ? 'value' : 'values'} updated\n`)
  }
}

function throwUpdateInCi(): never {
  return throwIssue({
    code: 'CLI_UPDATE_IN_CI',
    message: '--update is not allowed in CI, because it would make every run pass.',
    hint: 'Run --update locally, review the changes and commit them.',
  })
}

interface TextEdit {
  readonly from: number
  readonly to: number
  readonly value: string
}

/**
 * Returns the scenario source with the actual values in place of failed expectations, and the
 * number of changes.
 */
function applyActualValues(
  text: string,
  { expectations }: Run,
): { readonly updated: string; readonly count: number } {
  const document = parseDocument(text)
  const changes = expectations.flatMap(({ suggestedUpdate }, index) =>
    flattenFields(suggestedUpdate ?? {}).flatMap(({ path, value }): readonly TextEdit[] => {
      const [key = ''] = path
      const node =
        document.getIn(['expect', index, ...path], true) ??
        document.getIn(['expect', index, legacyAssertionKey(key)], true)
      return isNode(node) ? createEdit(text, node, value) : []
    }),
  )
  const updated = changes
    .sort((a, b) => b.from - a.from)
    .reduce((rest, { from, to, value }) => rest.slice(0, from) + value + rest.slice(to), text)
  return { updated, count: changes.length }
}

/**
 * Flattens an expectation into values with their YAML paths. Each key under `store` gets its own
 * path.
 */
function flattenFields(
  fields: Readonly<Record<string, unknown>>,
): readonly { readonly path: readonly string[]; readonly value: unknown }[] {
  return Object.entries(fields).flatMap(([key, value]) =>
    key === 'store'
      ? Object.entries(value as object).map(([name, inner]) => ({
          path: [key, name],
          value: inner,
        }))
      : [{ path: [key], value }],
  )
}

/**
 * Returns the edit that sets `node` to `value`, or none if it is already equivalent, ignoring list
 * order and quoting.
 */
function createEdit(text: string, node: Node, value: unknown): readonly TextEdit[] {
  const current: unknown = node.toJSON()
  const isSame = Array.isArray(current)
    ? JSON.stringify([...current].sort()) === JSON.stringify(value)
    : current === value || String(current) === value
  const [from = 0, to = 0] = node.range ?? []
  if (isSame) return []
  const end = text.slice(from, to).trimEnd().length + from
  return [{ from, to: end, value: toFlowYaml(value) }]
}

/** Formats a value as single-line (flow style) YAML. */
function toFlowYaml(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(toFlowYaml).join(', ')}]`
  if (typeof value !== 'string') return String(value)
  return /^[A-Za-z][\w-]*$/.test(value) && !/^(true|false|null|yes|no|on|off)$/i.test(value)
    ? value
    : JSON.stringify(value)
}
