import { formatTime } from '../../../base/text/format-time.ts'
import type { SimTime } from '../../../base/time.ts'
import type { WalkRow } from '../walk/row.ts'

/** Participants are drawn in the order of `hosts`; any others are appended. */
export interface DiagramOptions {
  readonly hosts: readonly string[]
  /** The latest timestamp, which determines the time format. */
  readonly maxTime: SimTime
}

/** Longer diagrams are unreadable. */
const MAX_ROWS = 400

/**
 * Renders rows as a PlantUML sequence diagram. Lost messages end in a cross. Lines have no trailing
 * newline.
 *
 * Source: PlantUML, "Sequence diagram".
 */
export function renderPlantuml(
  rows: readonly WalkRow[],
  { hosts, maxTime }: DiagramOptions,
): readonly string[] {
  const names = new Map<string, string>()
  const idOf = (host: string): string => {
    const participantId = names.get(host) ?? `p${names.size}`
    names.set(host, participantId)
    return participantId
  }
  for (const host of hosts) idOf(host)
  const formatRow = (row: WalkRow): string => {
    switch (row.kind) {
      case 'step':
        return `== ${escapeText(`${row.step.step}. ${row.step.text}`)} ==`
      case 'collapsed':
      case 'note':
        return `note across: ${escapeText(`${formatTime(row.t, maxTime)} ${row.text}`)}`
      case 'marker':
        return `note over ${idOf(row.actor)}: ${escapeText(`${formatTime(row.t, maxTime)} ${row.label[0]}`)}`
      case 'arrow': {
        const sign = row.isFailed ? '->x' : row.actor === row.to ? '-->' : '->'
        const text = escapeText(`${formatTime(row.t, maxTime)} ${row.label[0]}`)
        return `${idOf(row.from)} ${sign} ${idOf(row.to)} : ${text}`
      }
    }
  }
  const body = rows.slice(0, MAX_ROWS).map(formatRow)
  const omitted = rows.length - MAX_ROWS
  const rest =
    omitted > 0 ? [`... ${omitted} more: select a time range with --from and --to ...`] : []
  const participants = [...names].map(
    ([host, id]) => `participant ${JSON.stringify(host)} as ${id}`,
  )
  return ['@startuml', ...participants, ...body, ...rest, '@enduml']
}

/** Escapes PlantUML markup and reduces the text to one line. */
const escapeText = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .replace(/[<>&~_*"\\/-]{2,}|[<>&]/g, (found) => found.replace(/./g, toEntity))

const toEntity = (sign: string): string => `&#${sign.charCodeAt(0)};`
