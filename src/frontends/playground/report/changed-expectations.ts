import { deepEqual } from 'fast-equals'
import { formatEventVerb } from '../../../analysis/render/format-event.ts'
import { isRecord, valueAt } from '../../../base/json.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import type { SimTime } from '../../../base/time.ts'
import type { EventMismatch } from '../../../harness/engine/assertions/actual.ts'
import type { ExpectationResult } from '../../../harness/engine/expectation-result.ts'
import type { RunFailure } from '../../../harness/engine/failure.ts'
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
  return failures
    .filter(({ kind }) => kind !== 'narration')
    .map((failure) => ({
      at: failure.at,
      text: describeFailure(failure, expectations, aliases),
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
  { kind, name, location, message, expected }: RunFailure,
  results: Run['expectations'],
  aliases: Aliases,
): string {
  const isSource = ({ expectation, holds }: ExpectationResult) =>
    !holds && expectation.text === name && deepEqual(expectation.location, location)
  const { eventMismatch, expectedFields } = (kind === 'expectation' && results.find(isSource)) || {}
  if (eventMismatch !== undefined) return describeEventMismatch(eventMismatch, aliases)
  const journal = valueAt(expectedFields, ['journal'])
  if (typeof journal === 'string')
    return `The line ${JSON.stringify(journal)} did not appear in the journal.`
  // The body of a response is too long for a sentence.
  const actual = formatCause({ message })
    .replace(/^"/, 'The request "')
    .replace(/(: \{.*|\n.*|\.)$/s, '')
  const wanted = expectedFields ? describeFields(expectedFields, aliases) : expected
  return wanted === undefined ? `${actual}.` : `${actual}, but the lesson expects ${wanted}.`
}

/**
 * Turns `{ 'exit-code': 1, output: { contains: 'a' } }` into `exit code 1, output contains "a"`. The
 * request and the machine are left out, because the sentence has named them.
 */
function describeFields(fields: object, aliases: Aliases): string {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined)
  const shown = entries.filter(([key]) => key !== 'on' && key !== 'response')
  const parts = (shown.length > 0 ? shown : entries).map(([key, value]) => {
    if (key === 'never') return `never ${describeFields(value, aliases)}`
    if (key === 'store') return describeValue(value)
    if (key !== 'leader' && key !== 'followers')
      return `${key === 'exit-code' ? 'exit code' : key} ${describeValue(value)}`
    return `${key} ${formatNameList([value].flat().flatMap((one) => aliases.get(one) ?? one))}`
  })
  return parts.join(', ')
}

function describeValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(describeValue).join(', ')
  if (!isRecord(value)) return JSON.stringify(value)
  const entries = Object.entries(value).filter(([, item]) => item !== undefined)
  return entries.map(([key, item]) => `${key} ${describeValue(item)}`).join(', ')
}
