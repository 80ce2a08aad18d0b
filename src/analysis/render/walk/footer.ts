import { hostOf } from '../../../base/address.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { formatElapsed, formatTime } from '../../../base/text/format-time.ts'
import { seconds } from '../../../base/time.ts'
import { formatPattern } from '../../../world/pattern.ts'
import { renderDiagnosis } from '../format-diagnosis.ts'
import { abbreviateHost } from '../format-http.ts'
import { type LineLayout, packItems, wrapText } from '../line.ts'
import { explainUnbound, type UnboundStep } from '../narration.ts'
import type { Observation, WalkRegistry, WalkSummary } from './options.ts'

const INDENT = 14
const DIAGNOSIS_INDENT = 10

/**
 * Renders the summary under the diagram: checks, discovery registry, diagnoses, fingerprint and
 * suggested commands.
 */
export function renderFooter(
  layout: LineLayout,
  summary: WalkSummary,
  unbound: readonly UnboundStep[],
): readonly string[] {
  return [
    ...unbound.flatMap((step) => renderUnboundStep(layout, step)),
    ...renderChecks(layout, summary),
    ...(summary.registry === null ? [] : renderRegistry(layout, summary.registry)),
    ...renderTimeline(layout, summary, INDENT),
    ...summary.diagnoses.flatMap((diagnosis) => renderDiagnosis(layout, diagnosis, INDENT)),
    ...renderObservations(layout, summary, INDENT),
    ...wrapText(layout, {
      first: ' fingerprint',
      indent: INDENT,
      text: `${summary.fingerprint} after ${formatTime(summary.endedAt, summary.endedAt)}`,
    }),
    ...renderNextCommands(layout, summary),
  ]
}

/** Renders only the violation timeline, the diagnoses and the suggested commands. */
export function renderDiagnosisFooter(layout: LineLayout, summary: WalkSummary): readonly string[] {
  return [
    ...renderTimeline(layout, summary, DIAGNOSIS_INDENT),
    ...summary.diagnoses.flatMap((diagnosis) => [
      '',
      ...renderDiagnosis(layout, diagnosis, DIAGNOSIS_INDENT),
    ]),
    ...renderObservations(layout, summary, DIAGNOSIS_INDENT),
    '',
    ...renderNextCommands(layout, summary),
  ]
}

/** Renders the `--explain` summary of a run that has no diagnosis, whether it passed or failed. */
export const renderNoDiagnosisFooter = (
  layout: LineLayout,
  summary: WalkSummary,
): readonly string[] => [
  '',
  ...summary.failures.flatMap((text, position) =>
    wrapText(layout, { first: position === 0 ? ' failed' : '', indent: INDENT, text }),
  ),
  ...wrapText(layout, {
    first: summary.failures.length === 0 ? ' result' : ' cause',
    indent: INDENT,
    text: `${summary.failures.length === 0 ? '' : 'No diagnosis rule applies. '}${summary.health ?? 'Health was not checked.'} Omit --explain to see the full diagram.`,
  }),
  ...renderFooter(layout, summary, []),
]

const renderList = (
  layout: LineLayout,
  { label, lines }: Observation,
  indent: number,
): readonly string[] =>
  lines.flatMap((text, position) =>
    wrapText(layout, { first: position === 0 ? ` ${label}` : '', indent, text }),
  )

/** Renders the events leading up to a violation, one per line. */
const renderTimeline = (layout: LineLayout, { timeline }: WalkSummary, indent: number) =>
  renderList(layout, { label: 'timeline', lines: timeline }, indent)

const renderObservations = (
  layout: LineLayout,
  { observations = [] }: WalkSummary,
  indent: number,
) =>
  observations.flatMap((observation) =>
    renderList(layout, observation, observation.label.length + 2 > indent ? INDENT : indent),
  )

const renderNextCommands = (layout: LineLayout, { next }: WalkSummary) =>
  renderList(layout, { label: 'try next', lines: next }, INDENT)

function renderUnboundStep(layout: LineLayout, unbound: UnboundStep): readonly string[] {
  const { step, when, earlier } = unbound
  const reason = earlier
    ? explainUnbound(unbound)
    : `never happened: no event ${formatPattern(when)}`
  const text = `✗ step ${step} ${reason} ("${unbound.text}")`
  return wrapText(layout, { first: ' narration', indent: INDENT, text, style: 'fault' })
}

/**
 * Lists the violated invariants by name, and counts the others. An invariant that had nothing to
 * check is not counted as passed.
 */
function renderChecks(
  layout: LineLayout,
  { checks, expectations, expectedViolations = [] }: WalkSummary,
): readonly string[] {
  const failed = expectations.filter((holds) => !holds).length
  const violated = checks.filter(({ holds }) => !holds)
  const held = checks.filter(({ holds, checked }) => holds && checked > 0).length
  const idle = checks.length - violated.length - held
  const faults = [
    ...(failed === 0 ? [] : [`${formatCount(failed, 'expectation')} failed`]),
    ...violated.map(({ name }) =>
      expectedViolations.includes(name) ? `${name} (expected)` : name,
    ),
  ]
  const items = [
    ...faults.map((text) => ({ text: `✗ ${text}`, style: 'fault' as const })),
    ...formatHeld(expectations.length - failed, 'expectation'),
    ...formatHeld(held, 'invariant'),
    ...(idle === 0
      ? []
      : [{ text: `${held === 0 ? formatCount(idle, 'invariant') : idle} not exercised` }]),
  ]
  return packItems(layout, { first: ' checks', indent: INDENT, items })
}

const formatHeld = (count: number, noun: string): readonly { readonly text: string }[] =>
  count === 0 ? [] : [{ text: `✓ ${formatCount(count, noun)} held` }]

function renderRegistry(layout: LineLayout, { started, entries }: WalkRegistry): readonly string[] {
  const items = entries.map(({ url, ttlSeconds }) => ({
    text:
      abbreviateHost(hostOf(url)) +
      (ttlSeconds === null ? '' : ` TTL ${formatElapsed(seconds(ttlSeconds))}`),
    style: 'registry' as const,
  }))
  // Only 0.4 discovery uses TTLs and `_state`; v2 discovery has neither.
  const usesTtl = entries.length === 0 || entries.some(({ ttlSeconds }) => ttlSeconds !== null)
  const state = { text: started ? '_state created' : 'no _state', style: 'registry' as const }
  const last = usesTtl ? state : { text: 'no TTL' }
  return packItems(layout, { first: ' discovery', indent: INDENT, items: [...items, last] })
}
