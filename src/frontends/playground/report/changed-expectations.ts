import { formatEventVerb } from '../../../analysis/render/format-event.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import type { SimTime } from '../../../base/time.ts'
import type { EventMismatch } from '../../../harness/engine/assertions/actual.ts'
import { endSentence, type RunFailure } from '../../../harness/engine/failure.ts'
import type { Aliases } from '../../../harness/engine/run-view.ts'
import { formatCause } from '../../../harness/report/format-failures.ts'
import type { Run } from '../../../harness/run/run.ts'
import { formatPatternFields } from '../../../world/pattern.ts'

/** Something that a lesson expects and a changed run does not do. */
export interface ChangedExpectation {
  readonly at: SimTime
  readonly text: string
}

/** Describes each failure in one sentence, for a reader who has not seen the scenario file. */
export function describeChangedExpectations(
  { trace, expectations }: Run,
  failures: readonly RunFailure[],
): readonly ChangedExpectation[] {
  const aliases = new Map<string, readonly string[]>()
  for (const { event } of trace.of(new Set(['action.applied']))) {
    if (event.kind === 'action.applied' && event.action.kind === 'select')
      aliases.set(event.action.name, event.action.machines ?? [])
  }
  const resolve = (text: string): string =>
    text.replace(
      /(?<=on |leader |followers )"([\w-]+)"/g,
      (_, name) => formatNameList(aliases.get(name) ?? []) || name,
    )
  return failures
    .filter(({ kind }) => kind !== 'narration')
    .map((failure) => ({
      at: failure.at,
      text: resolve(describeFailure(failure, expectations, aliases)),
    }))
}

function describeEventMismatch({ assertion, count }: EventMismatch, aliases: Aliases): string {
  const { pattern } = assertion
  const verb = formatEventVerb(pattern.kind)
  if (count > 0 && assertion.count !== null)
    return `The lesson expects a machine to ${verb}, but the number of times was ${count}, and not ${assertion.count}.`
  const name = String(pattern.machine ?? 'a machine')
  const who = formatNameList(aliases.get(name) ?? []).replace(' and ', ' or ') || name
  return count === 0
    ? `The lesson expects ${who} to ${verb}${formatPatternFields(pattern)}, but that did not happen.`
    : `The lesson does not expect ${who} to ${verb} here, but that happened.`
}

function describeFailure(
  { name, message, expected }: RunFailure,
  results: Run['expectations'],
  aliases: Aliases,
): string {
  const { eventMismatch, journalText } =
    results.find(
      ({ holds, expectation, actual }) =>
        !holds && expectation.text === name && endSentence(actual) === message,
    ) ?? {}
  if (eventMismatch !== undefined) return describeEventMismatch(eventMismatch, aliases)
  if (journalText !== undefined)
    return `The line ${JSON.stringify(journalText)} did not appear in the journal.`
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
