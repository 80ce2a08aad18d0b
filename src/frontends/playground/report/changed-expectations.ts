import { formatEventVerb } from '../../../analysis/render/format-event.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import type { SimTime } from '../../../base/time.ts'
import type { RunFailure } from '../../../harness/engine/failure.ts'
import { formatCause } from '../../../harness/report/format-failures.ts'
import type { Run } from '../../../harness/run/run.ts'

/** Something that a lesson expects and a changed run does not do. */
export interface ChangedExpectation {
  readonly at: SimTime
  readonly text: string
}

/** Describes each failure in one sentence, for a reader who has not seen the scenario file. */
export function describeChangedExpectations(
  { trace }: Run,
  failures: readonly RunFailure[],
): readonly ChangedExpectation[] {
  const aliases = new Map<string, string>()
  for (const { event } of trace.of(new Set(['action.applied']))) {
    if (event.kind === 'action.applied' && event.action.kind === 'select')
      aliases.set(event.action.name, formatNameList(event.action.machines ?? []))
  }
  const resolve = (text: string): string =>
    text.replace(/(?<=on |leader |followers )"([\w-]+)"/g, (_, name) => aliases.get(name) || name)
  return failures
    .filter(({ kind }) => kind !== 'narration')
    .map((failure) => ({ at: failure.at, text: resolve(describeFailure(failure, aliases)) }))
}

const EVENT_FAILURE = /^(there was(?: no)?|the count of) (\w+\.[\w-]+)(?: on "([\w-]+)")?(.*)\.$/

function describeFailure(
  { message, expected }: RunFailure,
  aliases: ReadonlyMap<string, string>,
): string {
  const [, finding, kind, name = 'a machine', rest = ''] = EVENT_FAILURE.exec(message) ?? []
  if (kind !== undefined) {
    const who = aliases.get(name)?.replace(' and ', ' or ') || name
    const verb = formatEventVerb(kind)
    if (finding === 'there was')
      return `The lesson does not expect ${who} to ${verb} here, but that happened.`
    const wanted = `The lesson expects ${who} to ${verb}`
    return finding === 'there was no'
      ? `${wanted}${rest}, but that did not happen.`
      : `${wanted}, but the number of times${rest}, and not ${/count: (\d+)/.exec(expected ?? '')?.[1]}.`
  }
  const [, line] = /\bjournal: (".*?")/.exec(expected ?? '') ?? []
  if (line !== undefined) return `The line ${line} did not appear in the journal.`
  // The body of a response is too long for a sentence.
  const actual = formatCause({ message })
    .replace(/^"/, 'The request "')
    .replace(/(: \{.*|\n.*|\.)$/s, '')
  // Turns `exit-code: 1, output: { contains: "a" }` into `exit code 1, output contains "a"`.
  const wanted = expected
    ?.replace(/^response: ".*?", |, on: ".*?"|store: |\{ | \}|[[\]]|:(?= )/g, '')
    .replace('exit-code', 'exit code')
  return wanted === undefined ? `${actual}.` : `${actual}, but the lesson expects ${wanted}.`
}
