import { hostOf } from '../../../base/address.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { formatElapsed, formatTime } from '../../../base/text/format-time.ts'
import { seconds } from '../../../base/time.ts'
import { formatPattern } from '../../../world/pattern.ts'
import { abbreviateHost } from '../format-http.ts'
import { type LineLayout, packItems, wrapText } from '../line.ts'
import { explainUnbound, type UnboundStep } from '../narration.ts'
import type { WalkRegistry, WalkSummary } from './options.ts'

const INDENT = 14

/**
 * Renders the summary under the diagram: checks, discovery registry, explanation, fingerprint and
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
    ...(summary.explanation.length === 0 ? [] : ['', ...summary.explanation, '']),
    ...wrapText(layout, {
      first: ' fingerprint',
      indent: INDENT,
      text: `${summary.fingerprint} after ${formatTime(summary.endedAt, summary.endedAt)}`,
    }),
    ...renderNextCommands(summary.next),
  ]
}

/** Commands in the footer are never wrapped, so that they can be pasted into a shell. */
export const renderNextCommands = (commands: readonly string[]): readonly string[] =>
  commands.map((text, position) => (position === 0 ? ' try next' : '').padEnd(INDENT) + text)

function renderUnboundStep(layout: LineLayout, unbound: UnboundStep): readonly string[] {
  const { step, when, earlier } = unbound
  const reason = earlier
    ? explainUnbound(unbound)
    : `never happened: no event ${formatPattern(when)}`
  const text = `✗ step ${step} ${reason} ("${unbound.text}")`
  return wrapText(layout, { first: ' narration', indent: INDENT, text, style: 'fault' })
}

/**
 * Lists the violated invariants by name. The others are not counted, because a new invariant would
 * then change every golden file.
 */
function renderChecks(
  layout: LineLayout,
  { checks, expectations, expectedViolations = [], hasSkipped }: WalkSummary,
): readonly string[] {
  const failed = expectations.filter((holds) => !holds).length
  const violated = checks.filter(({ holds }) => !holds)
  const held = expectations.length - failed
  const faults = [
    ...(hasSkipped ? ['a part is not simulated'] : []),
    ...(failed === 0 ? [] : [`${formatCount(failed, 'expectation')} failed`]),
    ...violated.map(({ name }) =>
      expectedViolations.includes(name) ? `${name} (expected)` : name,
    ),
  ]
  const items = [
    ...faults.map((text) => ({ text: `✗ ${text}`, style: 'fault' as const })),
    ...(held === 0 ? [] : [{ text: `✓ ${formatCount(held, 'expectation')} held` }]),
    ...(checks.length === violated.length
      ? []
      : [{ text: `✓ no ${violated.length === 0 ? '' : 'other '}invariant violated` }]),
  ]
  return packItems(layout, { first: ' checks', indent: INDENT, items })
}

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
