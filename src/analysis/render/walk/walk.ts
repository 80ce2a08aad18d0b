// Renders a trace as a walkthrough: a text sequence diagram with one lane per machine and the
// scenario's narration as headings.
//
// `rows.ts`, `replication-rows.ts`, `raft-arrows.ts` and `application-rows.ts` turn a run into
// `WalkRow`s, which the Mermaid diagrams also use. `lanes.ts` draws them, or `text-rows.ts` if the
// lanes do not fit. `title.ts` and `footer.ts` add the rest.
//
// The parent folder holds the shared parts (`format-*.ts` for wording, `line.ts` for terminal
// layout) and the journal and reachability views. All renderers are pure functions;
// `harness/run/view` supplies their input.

import type { SimTime } from '../../../base/time.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { findClaims, formatClaim } from '../claims.ts'
import { collapseBootstrap } from '../collapse-bootstrap.ts'
import { collapseRetries } from '../collapse-retries.ts'
import { type LineLayout, wrapText } from '../line.ts'
import { type BoundStep, bindNarration, type Narration } from '../narration.ts'
import { renderFooter, renderNextCommands } from './footer.ts'
import {
  abbreviateAddresses,
  type Lanes,
  planLanes,
  renderLaneHeader,
  renderLaneRow,
  updateLanePower,
} from './lanes.ts'
import type { WalkOptions } from './options.ts'
import { OPERATOR, type WalkRow } from './row.ts'
import { buildWalkRows } from './rows.ts'
import { renderNoteRow, renderTextRow } from './text-rows.ts'
import { clampWalkWidth, renderDescription, renderTitle } from './title.ts'

const STEP_INDENT = 4

/** A walkthrough split into sections, for incremental display. Lines have no trailing newline. */
export interface WalkSections {
  readonly title: readonly string[]
  readonly description: readonly string[]
  /** The lane headers. */
  readonly names: readonly string[]
  /** Steps and rows, in order. */
  readonly body: readonly WalkthroughBlock[]
  readonly footer: readonly string[]
}

/** The lines of one question, step heading or row. A question directly precedes its step. */
export interface WalkthroughBlock {
  readonly kind: 'question' | 'step' | 'row'
  /** For a step and its question, the time of the event that the step matched. */
  readonly t: SimTime
  readonly lines: readonly string[]
}

/**
 * Renders a walkthrough: title, diagram with narration steps as headings, and footer. Lines have no
 * trailing newline and are at most `options.width` columns wide (minimum 20).
 */
export function renderWalk(
  events: Iterable<TraceRecord>,
  narration: Narration,
  options: WalkOptions,
): readonly string[] {
  const { title, description, names, body, footer } = renderWalkSections(events, narration, options)
  return [...title, ...description, ...names, ...body.flatMap(({ lines }) => lines), ...footer]
}

/** Like `renderWalk`, but returns the sections separately. */
export function renderWalkSections(
  events: Iterable<TraceRecord>,
  narration: Narration,
  options: WalkOptions,
): WalkSections {
  const { ascii, color, summary } = options
  const layout = { width: clampWalkWidth(options.width), ascii, color }
  if (options.explain && narration.steps.length === 0) {
    const title = renderTitle(layout, narration, options)
    const footer = ['', ...summary.explanation, '', ...renderNextCommands(layout, summary)]
    return { title, description: [], names: [], body: [], footer }
  }
  const all = [...events]
  const { bound, unbound } = bindNarration(narration, all)
  const maxTime = Math.max(summary.endedAt, all.at(-1)?.t ?? 0)
  const { machines, discovery, raftMessages, applicationLog } = options
  const rows = buildWalkRows(all, bound, summary.violations, raftMessages, applicationLog, {
    showsRepeats: options.expandHint === null,
  })
  const hasClient = rows.some((row) => 'actor' in row && row.actor === OPERATOR)
  const plan = { machines, discovery, maxTime }
  const lanes =
    planLanes(layout, { ...plan, hasClient }) ?? planLanes(layout, { ...plan, hasClient: false })
  const timeOf = new Map(all.map(({ seq, t }) => [seq, t]))
  const drawing = { layout, lanes, maxTime, expandHint: options.expandHint }
  const shown = options.expandHint === null ? rows : collapseRetries(collapseBootstrap(rows))
  const body = (lanes === undefined ? shown : abbreviateAddresses(shown, machines)).flatMap(
    (row): readonly WalkthroughBlock[] => {
      if (row.kind !== 'step') return [{ kind: 'row', t: row.t, lines: renderRow(drawing, row) }]
      const { seq, ask } = row.step
      const t = timeOf.get(seq) ?? 0
      const step = { kind: 'step', t, lines: stepLines(layout, row.step, options.explain) } as const
      if (ask === undefined) return [step]
      const lines = wrapText(layout, {
        first: ' ? ',
        indent: STEP_INDENT,
        text: ask,
        style: 'heading',
      })
      return [{ kind: 'question', t, lines }, step]
    },
  )
  return {
    title: renderTitle(layout, narration, options),
    description: renderDescription(layout, narration),
    names: lanes === undefined ? [] : [renderLaneHeader(lanes)],
    body,
    footer: ['', ...renderFooter(layout, summary, unbound), ...renderTakeaway(layout, narration)],
  }
}

interface Drawing {
  readonly layout: LineLayout
  /** Undefined if the lanes do not fit and each event is printed as text. */
  readonly lanes: Lanes | undefined
  readonly maxTime: SimTime
  readonly expandHint: string | null
}

function renderRow(
  { layout, lanes, maxTime, expandHint }: Drawing,
  row: Exclude<WalkRow, { readonly kind: 'step' }>,
): readonly string[] {
  if (row.kind === 'note') return renderNoteRow(layout, row, maxTime)
  if (row.kind !== 'collapsed') {
    return lanes === undefined ? renderTextRow(layout, row, maxTime) : renderLaneRow(lanes, row)
  }
  if (lanes !== undefined) for (const hidden of row.rows) updateLanePower(lanes, hidden)
  const text = `… ${row.text} (${row.rows.length} lines: ${expandHint})`
  return renderNoteRow(layout, { kind: 'note', t: row.t, text, style: 'plain' }, maxTime)
}

const renderTakeaway = (layout: LineLayout, { takeaway }: Narration): readonly string[] =>
  takeaway === ''
    ? []
    : [
        '',
        ...wrapText(layout, { first: ' takeaway', indent: 14, text: takeaway, style: 'heading' }),
      ]

function stepLines(
  layout: LineLayout,
  { step, text: stepText, claims }: BoundStep,
  isExplained: boolean,
): readonly string[] {
  const first = `${String(step).padStart(2)} `
  const heading = wrapText(layout, { first, indent: STEP_INDENT, text: stepText, style: 'heading' })
  const notes = isExplained
    ? findClaims(claims).flatMap((claim) => Object.entries(formatClaim(claim)))
    : []
  return [
    ...heading,
    ...notes.flatMap(([label, text]) =>
      wrapText(layout, { first: `    ${label}`, indent: STEP_INDENT + 12, text }),
    ),
  ]
}
