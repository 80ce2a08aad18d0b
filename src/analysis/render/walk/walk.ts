import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { withoutKnown } from '../collapse-bootstrap.ts'
import { notesOf, type StepNote } from '../doc-discrepancies.ts'
import { type LineLook, wrapped } from '../line.ts'
import { type BoundStep, bindStory, type Story } from '../narration.ts'
import { calmFooter, troubleFooter, walkFooter } from './footer.ts'
import { type Lanes, laneHead, laneRow, notePower, planLanes } from './lanes.ts'
import type { WalkOptions } from './options.ts'
import { listRow, noteLines } from './registry-rows.ts'
import type { WalkRow } from './row.ts'
import { walkRows } from './rows.ts'
import { tellableWidth, titleLines, whyLines } from './title.ts'

const STEP_INDENT = 4

/** A walkthrough in pieces, for whoever shows it bit by bit. Lines have no line ends. */
export interface WalkPieces {
  readonly title: readonly string[]
  /** What is at stake. */
  readonly why: readonly string[]
  /** The names above the lanes. */
  readonly names: readonly string[]
  /** What happens, in order. */
  readonly body: readonly WalkPiece[]
  /** What came of it. */
  readonly foot: readonly string[]
}

/** A step's heading, or one thing that happens. */
export interface WalkPiece {
  readonly kind: 'step' | 'row'
  /** When it happens; a step at its event's time. */
  readonly t: SimTime
  readonly lines: readonly string[]
}

/**
 * Tells a run as a walkthrough: title, lanes (or one line per event), the story's steps as headings,
 * and what came of it. Lines have no line ends and are never longer than `options.width` (taken as
 * 20 when it is less).
 */
export function renderWalk(
  events: Iterable<Recorded>,
  story: Story,
  options: WalkOptions,
): readonly string[] {
  const { title, why, names, body, foot } = walkPieces(events, story, options)
  return [...title, ...why, ...names, ...body.flatMap(({ lines }) => lines), ...foot]
}

/** Like `renderWalk`, in pieces. */
export function walkPieces(
  events: Iterable<Recorded>,
  story: Story,
  options: WalkOptions,
): WalkPieces {
  const { ascii, color, summary } = options
  const look = { width: tellableWidth(options.width), ascii, color }
  const isUnclear = summary.troubles.length === 0 && summary.violations.length > 0
  if (options.explain && story.steps.length === 0 && !isUnclear) {
    const title = titleLines(look, story, options)
    const isWell = summary.troubles.length === 0
    const foot = isWell ? calmFooter(look, summary) : troubleFooter(look, summary)
    return { title, why: [], names: [], body: [], foot }
  }
  const all = [...events]
  const { bound, unbound } = bindStory(story, all)
  const longest = Math.max(summary.endedAt, all.at(-1)?.t ?? 0)
  const { machines, discovery } = options
  const lanes = planLanes(look, { machines, discovery, longest })
  const timeOf = new Map(all.map(({ seq, t }) => [seq, t]))
  const drawing = { look, lanes, longest, opener: options.opener }
  const notes = options.explain
    ? notesOf(story, bound, all)
    : new Map<number, readonly StepNote[]>()
  const rows = walkRows(all, bound, summary.violations)
  const body = (options.opener === null ? rows : withoutKnown(rows)).map((row): WalkPiece => {
    if (row.kind !== 'step') return { kind: 'row', t: row.t, lines: linesOf(drawing, row) }
    const lines = stepLines(look, row.step, notes.get(row.step.seq) ?? [])
    return { kind: 'step', t: timeOf.get(row.step.seq) ?? 0, lines }
  })
  return {
    title: titleLines(look, story, options),
    why: whyLines(look, story),
    names: lanes === undefined ? [] : [laneHead(lanes)],
    body,
    foot: ['', ...walkFooter(look, summary, unbound), ...rememberLines(look, story)],
  }
}

interface Drawing {
  readonly look: LineLook
  /** Undefined where each event gets a line of text. */
  readonly lanes: Lanes | undefined
  readonly longest: SimTime
  readonly opener: string | null
}

function linesOf(
  { look, lanes, longest, opener }: Drawing,
  row: Exclude<WalkRow, { readonly kind: 'step' }>,
): readonly string[] {
  if (row.kind === 'note') return noteLines(look, row, longest)
  if (row.kind !== 'known') {
    return [lanes === undefined ? listRow(look, row, longest) : laneRow(lanes, row)]
  }
  if (lanes !== undefined) for (const hidden of row.rows) notePower(lanes, hidden)
  const text = `… ${row.text} (${row.rows.length} lines: ${opener})`
  return noteLines(look, { kind: 'note', t: row.t, text, style: 'plain' }, longest)
}

/** The last words of a story. */
const rememberLines = (look: LineLook, { remember }: Story): readonly string[] =>
  remember === ''
    ? []
    : ['', ...wrapped(look, { first: ' remember', indent: 14, text: remember, style: 'heading' })]

function stepLines(
  look: LineLook,
  { step, say }: BoundStep,
  notes: readonly StepNote[],
): readonly string[] {
  const first = `${String(step).padStart(2)} `
  const heading = wrapped(look, { first, indent: STEP_INDENT, text: say, style: 'heading' })
  return [
    ...heading,
    ...notes.flatMap(({ label, text }) =>
      wrapped(look, { first: `    ${label}`, indent: STEP_INDENT + 10, text }),
    ),
  ]
}
