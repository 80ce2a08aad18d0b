// Decides whether an assertion could count an event of a cycle in any later cycle, so that a
// fast-forward may skip those that it cannot. From one cycle to the next, an event changes only in
// counters, IDs, times and durations.

import { requestIdOf } from '../../../analysis/requests/outcome.ts'
import { matchesField } from '../../../world/pattern.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Assertion, CommandAssertion, TextMatcher } from '../../scenario/scenario.ts'
import { isHistoryAssertion } from '../../scenario/timing.ts'
import type { Aliases } from '../run-view.ts'
import { bindAlias } from './bind-machines.ts'
import { canMatchKind, matchesEvent } from './history.ts'
import { listSubstrings } from './text.ts'

/** Returns false only if neither an event nor any repetition of it can change whether the assertion holds. */
export function mayMatchRepetition(
  written: Assertion,
  record: TraceRecord,
  aliases: Aliases,
): boolean {
  const { event } = record
  if (!isHistoryAssertion(written) || !canMatchKind(written, event.kind)) return false
  const assertion = bindAlias(written, aliases, record)
  if ('id' in assertion) {
    if (requestIdOf(record) !== assertion.id) return false
    const isOutput = assertion.kind === 'command' && event.kind === 'etcdctl.output'
    return !isOutput || mayMatchOutput(assertion, event.text)
  }
  if (assertion.kind === 'event') return matchesField(assertion.pattern, 'machine', record)
  if (assertion.kind === 'exit') return matchesEvent(assertion, record)
  const isFromThere = matchesEvent({ ...assertion, matcher: { contains: '' } }, record)
  return isFromThere && event.kind === 'journal.line' && mayContain(event.text, assertion.matcher)
}

/** A text without a line break cannot span two outputs that each end with one. */
function mayMatchOutput({ output }: CommandAssertion, text: string): boolean {
  if (output === null) return false
  const maySpan = listSubstrings(output)?.some((one) => one.includes('\n')) ?? true
  return maySpan || !text.endsWith('\n') || mayContain(text, output)
}

/** A regular expression is understood only as far as it is a choice between plain texts. */
function mayContain(line: string, matcher: TextMatcher): boolean {
  const hasWords = (text: string) => listFixedPhrases(text).every((phrase) => line.includes(phrase))
  if (typeof matcher === 'string') return hasWords(matcher)
  if ('contains' in matcher) return hasWords(matcher.contains)
  return /[\\?*+()[\]{}]/.test(matcher.matches.replaceAll('.*', ' '))
    ? true
    : matcher.matches.split('|').some(hasWords)
}

/** A fixed word cannot be part of a hexadecimal number, a month or a unit of time. */
const isFixedWord = (word: string): boolean =>
  /^[a-z]{4,}$/i.test(word) && /[g-wyz].*[g-wyz]/i.test(word)

/** Returns the parts of a text that consist of fixed words and spaces. */
const listFixedPhrases = (text: string): readonly string[] =>
  text
    .replace(/[a-z]+|[^ a-z]+/gi, (word) => (isFixedWord(word) ? word : '\n'))
    .split('\n')
    .map((phrase) => phrase.trim())
