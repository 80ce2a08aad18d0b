import { formatTime } from '../../base/text/format-time.ts'
import { truncate } from '../../base/text/truncate.ts'
import type { SimTime } from '../../base/time.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { Label } from './label.ts'
import type { WalkMachine } from './walk/options.ts'
import type { ArrowRow, MarkerRow, WalkRow } from './walk/row.ts'

export interface MermaidOptions {
  /** One lifeline per host, in this order. Other participants are appended. */
  readonly hosts: readonly WalkMachine[]
  /** The latest timestamp, which determines the time format. */
  readonly maxTime: SimTime
}

/** Mermaid accepts at most 50,000 characters, and longer diagrams are unreadable anyway. */
const MAX_ARROWS = 200
const MAX_NOTES = 200

/**
 * Formats rows as a Mermaid sequence diagram. Requests are solid arrows, responses are dotted, and
 * lost messages end in a cross. Rows beyond the first 200 arrows or 200 notes are counted in a
 * final note. Lines have no trailing newline.
 *
 * Source: Mermaid 11, packages/mermaid/src/diagrams/sequence/parser/sequenceDiagram.jison.
 */
export function formatMermaid(
  rows: readonly WalkRow[],
  { hosts, maxTime }: MermaidOptions,
): readonly string[] {
  const lifelines = new Lifelines(hosts)
  const body: string[] = []
  let arrows = 0
  let notes = 0
  let omitted = 0
  for (const row of rows) {
    const isArrow = row.kind === 'arrow'
    if (isArrow ? arrows >= MAX_ARROWS : notes >= MAX_NOTES || arrows >= MAX_ARROWS) {
      omitted += 1
      continue
    }
    if (isArrow) arrows += 1
    else notes += 1
    body.push(...formatRow(row, lifelines, maxTime))
  }
  if (omitted > 0) {
    body.push(
      noteOverAll(lifelines, `... and ${omitted} more: select a time range with --from and --to`),
    )
  }
  return ['sequenceDiagram', ...lifelines.lines(), ...body].map((line, position) =>
    position === 0 ? line : `  ${line}`,
  )
}

/**
 * Inserts an arrow wherever a link starts dropping packets. Raft messages are not recorded in the
 * trace, but their loss is.
 */
export function addPacketLossRows(
  rows: readonly WalkRow[],
  events: readonly TraceRecord[],
): readonly WalkRow[] {
  const losses = events.flatMap(toLossRows)
  const times = new Map(events.map(({ seq, t }) => [seq, t]))
  const merged: WalkRow[] = []
  let next = 0
  const takeUntil = (time: SimTime): void => {
    for (let loss = losses[next]; loss !== undefined && loss.t < time; loss = losses[next]) {
      merged.push(loss)
      next += 1
    }
  }
  for (const row of rows) {
    takeUntil(row.kind === 'step' ? (times.get(row.step.seq) ?? 0) : row.t)
    merged.push(row)
  }
  takeUntil(Infinity)
  return merged
}

function toLossRows({ t, event }: TraceRecord): readonly ArrowRow[] {
  if (event.kind !== 'link.dropping') return []
  const { from, to, reason } = event
  const label: Label = [`lost (${reason})`]
  return [{ kind: 'arrow', t, actor: from, from, to, label, style: 'fault', isFailed: true }]
}

/** Assigns participant IDs (`p0`, `p1`, ...) that cannot collide with Mermaid keywords. */
class Lifelines {
  private readonly ids = new Map<string, string>()
  private readonly labels: string[] = []

  constructor(hosts: readonly WalkMachine[]) {
    for (const { name, ip } of hosts) this.add(name, ip === '' ? name : `${name} ${ip}`)
  }

  /** Returns the participant ID of a host, adding a lifeline on first use. */
  of(host: string): string {
    return this.ids.get(host) ?? this.add(host, host)
  }

  all(): string {
    const last = Math.max(0, this.labels.length - 1)
    return last === 0 ? 'p0' : `p0,p${last}`
  }

  lines(): readonly string[] {
    const labels = this.labels.length === 0 ? ['(none)'] : this.labels
    return labels.map((label, position) => `participant p${position} as ${escapeText(label)}`)
  }

  private add(host: string, label: string): string {
    const id = `p${this.labels.length}`
    this.ids.set(host, id)
    this.labels.push(label)
    return id
  }
}

function formatRow(row: WalkRow, lifelines: Lifelines, maxTime: SimTime): readonly string[] {
  switch (row.kind) {
    case 'step':
      return [noteOverAll(lifelines, `${row.step.step}. ${row.step.text}`)]
    case 'collapsed':
      return []
    case 'note':
      return [noteOverAll(lifelines, `${formatTime(row.t, maxTime)} ${row.text}`)]
    case 'marker':
      return [markerLine(row, lifelines, maxTime)]
    case 'arrow':
      return [arrowLine(row, lifelines, maxTime)]
  }
}

const noteOverAll = (lifelines: Lifelines, text: string): string =>
  `Note over ${lifelines.all()}: ${escapeText(text)}`

function markerLine({ t, actor, sign, label }: MarkerRow, lifelines: Lifelines, maxTime: SimTime) {
  const text = `${formatTime(t, maxTime)} ${sign} ${label[0]}`
  return `Note over ${lifelines.of(actor)}: ${escapeText(text)}`
}

function arrowLine(row: ArrowRow, lifelines: Lifelines, maxTime: SimTime): string {
  const { t, actor, from, to, label, isFailed } = row
  const isResponse = actor === to
  const sign = isFailed ? '-x' : isResponse ? '-->>' : '->>'
  const text = `${formatTime(t, maxTime)} ${label[0]}`
  return `${lifelines.of(from)}${sign}${lifelines.of(to)}: ${escapeText(text)}`
}

const MAX_LABEL_LENGTH = 120

/** Escapes Mermaid syntax and reduces the text to one line of limited length. */
function escapeText(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim()
  const short = truncate(line, MAX_LABEL_LENGTH)
  return short.replace(
    /[#;%<>{}"\\`]|wrap:/g,
    (found) => `${found.slice(0, -1)}${toEntityCode(found)}`,
  )
}

/** Encodes the last character as a Mermaid entity code. */
const toEntityCode = (found: string): string => `#${found.charCodeAt(found.length - 1)};`
