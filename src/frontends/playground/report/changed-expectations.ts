import { formatNameList } from '../../../base/text/name-list.ts'
import type { SimTime } from '../../../base/time.ts'
import type { RunFailure } from '../../../harness/run/failure.ts'
import { formatCause } from '../../../harness/run/format-failures.ts'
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
    .map((failure) => ({ at: failure.at, text: resolve(describeFailure(failure)) }))
}

function describeFailure({ message, expected }: RunFailure): string {
  const [, kind, where] = /^there was no (\w+\.[\w-]+)(.*)\.$/.exec(message) ?? []
  if (kind !== undefined) return `The event "${kind.replace(/[.-]/g, ' ')}" did not occur${where}.`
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
