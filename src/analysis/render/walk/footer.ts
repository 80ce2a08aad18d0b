import { formatTime, formatElapsed } from '../../../base/text/format-time.ts'
import { seconds } from '../../../base/time.ts'
import { sayPattern } from '../../../world/trace/pattern.ts'
import { troubleLines } from '../format-diagnosis.ts'
import { hostOf, lastPart } from '../format-http.ts'
import { type LineLook, packed, wrapped } from '../line.ts'
import type { StoryStep } from '../narration.ts'
import type { WalkRegistry, WalkSummary } from './options.ts'

const INDENT = 14
const TROUBLE_INDENT = 10

/** What stands below the picture: checks, list, diagnoses, fingerprint, and the way on. */
export function walkFooter(
  look: LineLook,
  summary: WalkSummary,
  unbound: readonly StoryStep[],
): readonly string[] {
  return [
    ...unbound.flatMap((step) => sayUnbound(look, step)),
    ...sayChecks(look, summary),
    ...(summary.registry === null ? [] : sayRegistry(look, summary.registry)),
    ...sayHow(look, summary, INDENT),
    ...summary.troubles.flatMap((trouble) => troubleLines(look, trouble, INDENT)),
    ...wrapped(look, {
      first: ' fingerprint',
      indent: INDENT,
      text: `${summary.fingerprint} after ${formatTime(summary.endedAt, summary.endedAt)}`,
    }),
    ...sayNext(look, summary),
  ]
}

/** The troubles alone: cause, what follows, cure, and what came of trying it. */
export function troubleFooter(look: LineLook, summary: WalkSummary): readonly string[] {
  return [
    ...sayHow(look, summary, TROUBLE_INDENT),
    ...summary.troubles.flatMap((trouble) => ['', ...troubleLines(look, trouble, TROUBLE_INDENT)]),
    '',
    ...sayNext(look, summary),
  ]
}

/** What is said of a run without a known trouble, whether it went as it should or not. */
export const calmFooter = (look: LineLook, summary: WalkSummary): readonly string[] => [
  '',
  ...summary.failures.flatMap((text, position) =>
    wrapped(look, { first: position === 0 ? ' failed' : '', indent: INDENT, text }),
  ),
  ...wrapped(look, {
    first: summary.failures.length === 0 ? ' well' : ' cause',
    indent: INDENT,
    text: `${summary.failures.length === 0 ? 'Nobody has a trouble.' : 'etcdsim knows none.'} Without --explain the whole run is drawn.`,
  }),
  ...walkFooter(look, summary, []),
]

/** How it came to a broken invariant, a line for each event. */
const sayHow = (look: LineLook, { course }: WalkSummary, indent: number): readonly string[] =>
  course.flatMap((text, position) =>
    wrapped(look, { first: position === 0 ? ' how' : '', indent, text }),
  )

const sayNext = (look: LineLook, { next }: WalkSummary): readonly string[] =>
  next.flatMap((command, position) =>
    wrapped(look, { first: position === 0 ? ' try next' : '', indent: INDENT, text: command }),
  )

function sayUnbound(look: LineLook, { step, say, when }: StoryStep): readonly string[] {
  const text = `✗ step ${step} never happened: no event ${sayPattern(when)} ("${say}")`
  return wrapped(look, { first: ' story', indent: INDENT, text, style: 'fault' })
}

/** Those that are broken by name; the others are counted. */
function sayChecks(look: LineLook, { checks }: WalkSummary): readonly string[] {
  const broken = checks.filter(({ holds }) => !holds)
  const held = checks.length - broken.length
  const which = broken.length === 0 ? `all ${held} checks` : `${held} others`
  const items = [
    ...broken.map(({ name }) => ({ text: `✗ ${name}`, style: 'fault' as const })),
    ...(held === 0 ? [] : [{ text: `✓ ${which} hold` }]),
  ]
  return packed(look, { first: ' checks', indent: INDENT, items })
}

function sayRegistry(look: LineLook, { started, entries }: WalkRegistry): readonly string[] {
  const items = entries.map(({ url, ttlSeconds }) => ({
    text:
      lastPart(hostOf(url)) + (ttlSeconds === null ? '' : ` for ${formatElapsed(seconds(ttlSeconds))}`),
    style: 'registry' as const,
  }))
  // Lifetimes and the mark are those of 0.4: sized discovery knows neither.
  const lives = entries.length === 0 || entries.some(({ ttlSeconds }) => ttlSeconds !== null)
  const mark = { text: started ? 'mark set' : 'no mark', style: 'registry' as const }
  const last = lives ? mark : { text: 'for ever' }
  return packed(look, { first: ' list', indent: INDENT, items: [...items, last] })
}
