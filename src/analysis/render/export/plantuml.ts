import { formatTime } from '../../../base/text/format-time.ts'
import type { SimTime } from '../../../base/time.ts'
import type { WalkRow } from '../walk/row.ts'

/** Who takes part in a picture, in this order; whoever else does comes after them. */
export interface PictureOptions {
  readonly hosts: readonly string[]
  /** The longest time that may be told. */
  readonly longest: SimTime
}

/** Nobody reads more. */
const MAX_ROWS = 400

/**
 * A sequence diagram in PlantUML's language: what is lost ends in a cross. Lines have no line ends.
 *
 * Source: PlantUML, "Sequence diagram".
 */
export function renderPlantuml(
  rows: readonly WalkRow[],
  { hosts, longest }: PictureOptions,
): readonly string[] {
  const names = new Map<string, string>()
  const idOf = (host: string): string => {
    const known = names.get(host) ?? `p${names.size}`
    names.set(host, known)
    return known
  }
  for (const host of hosts) idOf(host)
  const lineOf = (row: WalkRow): string => {
    switch (row.kind) {
      case 'step':
        return `== ${plain(`${row.step.step}. ${row.step.say}`)} ==`
      case 'known':
      case 'note':
        return `note across: ${plain(`${formatTime(row.t, longest)} ${row.text}`)}`
      case 'mark':
        return `note over ${idOf(row.actor)}: ${plain(`${formatTime(row.t, longest)} ${row.label[0]}`)}`
      case 'arrow': {
        const sign = row.isBroken ? '->x' : row.actor === row.to ? '-->' : '->'
        const text = plain(`${formatTime(row.t, longest)} ${row.label[0]}`)
        return `${idOf(row.from)} ${sign} ${idOf(row.to)} : ${text}`
      }
    }
  }
  const body = rows.slice(0, MAX_ROWS).map(lineOf)
  const left = rows.length - MAX_ROWS
  const rest = left > 0 ? [`... ${left} more: choose a part by --from and --to ...`] : []
  const people = [...names].map(([host, id]) => `participant ${JSON.stringify(host)} as ${id}`)
  return ['@startuml', ...people, ...body, ...rest, '@enduml']
}

/** One line in which nothing is markup. */
const plain = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .replace(/[<>&~_*"\\/-]{2,}|[<>&]/g, (found) => found.replace(/./g, tilde))

const tilde = (sign: string): string => `&#${sign.charCodeAt(0)};`
