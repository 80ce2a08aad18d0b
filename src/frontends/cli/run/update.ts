import { readFileSync } from 'node:fs'
import { isNode, type Node, parseDocument } from 'yaml'
import { throwIssue } from '../../../base/errors.ts'
import { type Run, runScenario } from '../../../harness/run/run.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { pathKind } from '../path-kind.ts'
import type { Terminal } from '../terminal.ts'
import { writeWhole } from '../write-file.ts'

/**
 * Writes what was found into the expectations of scenario files that did not hold: status, body, members, registry
 * and store. Everything else stays as it is written, comments too.
 *
 * @throws {SimError} CLI_UPDATE_IN_CI: there nobody reads what has changed.
 */
export function updateFiles(
  scenarios: readonly Scenario[],
  options: { readonly seed?: string | undefined; readonly bugs: readonly string[] },
  { env, err }: Terminal,
): void {
  if (env.CI !== undefined && !['', '0', 'false'].includes(env.CI)) refuseUpdate()
  for (const scenario of scenarios) {
    const { file } = scenario
    // The package's own stories are nobody's to change.
    if (file === null || pathKind(file) !== 'file') continue
    const seed = options.seed ?? scenario.seed
    const text = readFileSync(file, 'utf8')
    const { updated, count } = updatedText(
      text,
      runScenario(scenario, { seed, bugs: options.bugs }),
    )
    if (count === 0) continue
    writeWhole({ path: file, example: '--update' }, updated)
    err(`${file}: ${count} ${count === 1 ? 'value' : 'values'} updated\n`)
  }
}

function refuseUpdate(): never {
  return throwIssue({
    code: 'CLI_UPDATE_IN_CI',
    message: 'Expectations are not updated in CI: every run would pass.',
    hint: 'Use --update at home, read what has changed, and commit it.',
  })
}

interface Change {
  readonly from: number
  readonly to: number
  readonly value: string
}

/** The text of a scenario with what a run has found in place of what did not hold. */
function updatedText(
  text: string,
  { expectations }: Run,
): { readonly updated: string; readonly count: number } {
  const document = parseDocument(text)
  const changes = expectations.flatMap(({ instead }, position) =>
    leavesOf(instead ?? {}).flatMap(({ path, value }): readonly Change[] => {
      const node = document.getIn(['expect', position, ...path], true)
      return isNode(node) ? changeOf(text, node, value) : []
    }),
  )
  const updated = changes
    .sort((one, other) => other.from - one.from)
    .reduce((rest, { from, to, value }) => rest.slice(0, from) + value + rest.slice(to), text)
  return { updated, count: changes.length }
}

/** Values with their places; keys of the store have one each. */
function leavesOf(
  words: Readonly<Record<string, unknown>>,
): readonly { readonly path: readonly string[]; readonly value: unknown }[] {
  return Object.entries(words).flatMap(([key, value]) =>
    key === 'store'
      ? Object.entries(value as object).map(([name, inner]) => ({
          path: [key, name],
          value: inner,
        }))
      : [{ path: [key], value }],
  )
}

/** Nothing when the node says so already, in whatever order and spelling. */
function changeOf(text: string, node: Node, value: unknown): readonly Change[] {
  const said: unknown = node.toJSON()
  const isSame = Array.isArray(said)
    ? JSON.stringify([...said].sort()) === JSON.stringify(value)
    : said === value || String(said) === value
  const [from = 0, to = 0] = node.range ?? []
  if (isSame) return []
  const end = text.slice(from, to).trimEnd().length + from
  return [{ from, to: end, value: flow(value) }]
}

/** A value on one line. */
function flow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flow).join(', ')}]`
  if (typeof value !== 'string') return String(value)
  return /^[A-Za-z][\w-]*$/.test(value) && !/^(true|false|null|yes|no|on|off)$/i.test(value)
    ? value
    : JSON.stringify(value)
}
