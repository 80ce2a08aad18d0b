// The rows of a run's report, with a lane for each host of an application. See `report/page-report.ts`.

import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import { seek } from '../player/player.ts'
import type { AppLane } from '../report/app-lanes.ts'
import { type BarPart, layOutLanes, type RowLayout } from '../report/lane-layout.ts'
import type { PageReport, ReportRow } from '../report/page-report.ts'
import { cursor, formatTimestamp, playback, stepIndex } from '../state.ts'

/** The number of rows that stay in view above the first fault. */
const ROWS_BEFORE_FAULT = 3

/** In the label of a bar. Whole keys of several hosts would push the rows off the screen. */
const MAX_KEY_LENGTH = 28

export function ReportRows({ report }: { report: PageReport }) {
  const { rows, lanes } = report
  const layout = useMemo(() => layOutLanes(lanes, rows), [lanes, rows])
  const list = useRef<HTMLOListElement>(null)
  const { stops } = playback.value
  const current = cursor.value > (stops.at(-1)?.last ?? 0) ? -1 : stepIndex.value
  const shown = useRef({ rows: [] as readonly ReportRow[], current })
  useLayoutEffect(() => {
    if (list.current === null) return
    const isNew = shown.current.rows !== rows
    // Scrolling to the initial row, which is that of the failure, could hide the fault.
    if (isNew) scrollToFirstFault(list.current, rows)
    else if (shown.current.current !== current) scrollToRow(list.current, current)
    shown.current = { rows, current }
  })
  return (
    <ol class="report-rows" ref={list} aria-label="Report" data-testid="report-rows">
      {rows.map((row, position) => (
        <li key={position} aria-current={position === current ? 'step' : undefined}>
          <button type="button" class="row" onClick={() => seek(stops[position]?.last ?? 0)}>
            <time>{formatTimestamp(row.at)}</time>
            {lanes.map(({ host }, lane) => (
              <LaneCell
                key={host}
                layout={layout[position]}
                lane={lane}
                acts={host === row.actor}
              />
            ))}
            <RowText row={row} labels={layout[position]?.labels} />
          </button>
        </li>
      ))}
    </ol>
  )
}

/** Lists the rows of a run that the page has not played, as on the front page of an HTML report. */
export const StaticRows = ({ rows }: { rows: readonly ReportRow[] }) => (
  <ol class="report-rows">
    {rows.map((row, position) => (
      <li key={position}>
        <span class="row">
          <time>{formatTimestamp(row.at)}</time>
          <RowText row={row} />
        </span>
      </li>
    ))}
  </ol>
)

/** Scrolls down to the last row, but only as far as the first fault stays in view. */
function scrollToFirstFault(list: HTMLElement, rows: readonly ReportRow[]): void {
  const fault = rows.findIndex(({ kind }) => kind === 'fault')
  scrollToRow(list, rows.length - 1)
  if (fault >= 0) scrollToRow(list, Math.max(0, fault - ROWS_BEFORE_FAULT))
}

/** Scrolls a row into the part of the panel that the sticky heading does not cover. */
function scrollToRow(list: HTMLElement, position: number): void {
  const heading = list.previousElementSibling?.getBoundingClientRect().height ?? 0
  list.style.setProperty('--heading', `${heading}px`)
  list.children[position]?.scrollIntoView({ block: 'nearest' })
}

/** Keeps only the end of each long key, where the keys under one prefix differ. */
const shortenKeys = (keys: string): string =>
  keys.replace(/[^\s,]+/g, (key) =>
    key.length > MAX_KEY_LENGTH ? `…${key.slice(1 - MAX_KEY_LENGTH)}` : key,
  )

function RowText({
  row,
  labels = [],
}: {
  row: ReportRow
  labels?: RowLayout['labels'] | undefined
}) {
  return (
    <span class={`what ${row.kind}`}>
      <b>{row.actor}</b> {row.text}
      {labels.map(({ host, bar, isHeld }) => (
        <>
          {' '}
          <span
            class={isHeld ? 'tag held' : bar.label === 'exited' ? 'tag exited' : 'tag impaired'}
            title={bar.label}
          >
            {host} {isHeld ? `holds ${shortenKeys(bar.label)}` : bar.label}
          </span>
        </>
      ))}
    </span>
  )
}

/** Up to this many slots, a row grows so that each slot has room. */
const MAX_SPACED_SLOTS = 12

function LaneCell({
  layout,
  lane,
  acts,
}: {
  layout: RowLayout | undefined
  lane: number
  acts: boolean
}) {
  const { slots = 1, lanes = [] } = layout ?? {}
  const { held = [], impairments = [] } = lanes[lane] ?? {}
  const draw = ({ bar, from, until, isLast }: BarPart, look: string) => (
    <i
      key={`${look} ${bar.from}`}
      class={isLast ? `${look} last` : look}
      title={bar.label}
      style={{ top: `${(100 * from) / slots}%`, bottom: `${100 - (100 * until) / slots}%` }}
    />
  )
  return (
    <span
      class={acts ? 'lane acts' : 'lane'}
      style={{ '--slots': Math.min(slots, MAX_SPACED_SLOTS) }}
      aria-hidden="true"
    >
      {held.map((part) => draw(part, 'held'))}
      {impairments.map((part) => draw(part, part.bar.label === 'exited' ? 'exited' : 'impaired'))}
    </span>
  )
}

/** Names the lanes. Each name has a line of its own, so that it fits however narrow the lanes are. */
export function LaneNames({ lanes }: { lanes: readonly AppLane[] }) {
  if (lanes.length === 0) return null
  return (
    <div class="lane-names">
      {lanes.map(({ host }, position) => (
        <p key={host} class="lane-line">
          {lanes.slice(0, position).map((earlier) => (
            <span key={earlier.host} class="lane" />
          ))}
          <b class="lane-name">{host}</b>
        </p>
      ))}
    </div>
  )
}

/** A smaller window has no room for the last writes and the rows at once. */
const MIN_WINDOW = { width: 700, height: 560 }

/** Lists the last writes to the keys that the failure is about. */
export function LastWrites({ report: { writes } }: { report: PageReport }) {
  const list = useRef<HTMLDetailsElement>(null)
  useLayoutEffect(() => {
    if (list.current === null) return
    list.current.open = innerWidth >= MIN_WINDOW.width && innerHeight >= MIN_WINDOW.height
    if (writes.some(({ isDeciding }) => isDeciding))
      list.current.scrollTop = list.current.scrollHeight
  }, [writes])
  if (writes.length === 0) return null
  return (
    <details class="last-writes" ref={list} data-testid="last-writes">
      <summary>Last writes</summary>
      {writes.map(({ line, isDeciding }, position) => (
        <pre key={position} class={isDeciding ? 'bad' : undefined}>
          {line}
        </pre>
      ))}
    </details>
  )
}
