import { formatTime } from '../../../base/text/format-time.ts'
import type { WalkRow } from '../walk/row.ts'
import type { PictureOptions } from './plantuml.ts'

const WIDTH = 1200
const ROW = 20
const TOP = 40
/** Beyond, browsers are slow and readers lost. */
const MAX_ROWS = 2000
const LONGEST_LABEL = 60

const STYLES = `text{font:11px sans-serif}.t{fill:#777}.l{stroke:#ccc}.a{stroke:#000}.r{stroke:#2b6cb0}
.x{stroke:#c00;fill:#c00}.n{fill:#444}`

/**
 * A diagram as Lamport drew them: a line down for each host, a row for each thing that happens, an arrow for each
 * message. What is lost ends in a cross.
 */
export function renderSvg(rows: readonly WalkRow[], { hosts, longest }: PictureOptions): string {
  const shown = rows.slice(0, MAX_ROWS)
  const all = new Set(hosts)
  for (const row of shown) {
    if (row.kind === 'arrow') all.add(row.from).add(row.to)
    if (row.kind === 'mark') all.add(row.actor)
  }
  const places = new Map([...all].map((host, place) => [host, place]))
  const xOf = (host: string): number =>
    Math.round(((places.get(host) ?? 0) + 0.5) * ((WIDTH - 70) / Math.max(1, all.size))) + 70
  const height = TOP + (shown.length + 2) * ROW
  const lanes = [...all].map((host) => {
    const x = xOf(host)
    return `<line class="l" x1="${x}" y1="${TOP - 10}" x2="${x}" y2="${height}"/><text x="${x}" y="20" text-anchor="middle">${escaped(host)}</text>`
  })
  const body = shown.map((row, place) => drawRow(row, { y: TOP + (place + 1) * ROW, xOf, longest }))
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}">`,
    `<style>${STYLES}</style>`,
    ...lanes,
    ...body,
    '</svg>',
  ].join('\n')
}

interface Drawing {
  readonly y: number
  readonly xOf: (host: string) => number
  readonly longest: number
}

function drawRow(row: WalkRow, { y, xOf, longest }: Drawing): string {
  if (row.kind === 'step')
    return `<text x="4" y="${y}">${escaped(`${row.step.step}. ${row.step.say}`)}</text>`
  const time = `<text class="t" x="4" y="${y}">${formatTime(row.t, longest)}</text>`
  if (row.kind === 'note' || row.kind === 'known')
    return `${time}<text class="n" x="74" y="${y}">${escaped(row.text)}</text>`
  const label = escaped(cut(row.label[0]))
  if (row.kind === 'mark') {
    return `${time}<circle cx="${xOf(row.actor)}" cy="${y - 4}" r="3"/><text x="${xOf(row.actor) + 6}" y="${y}">${label}</text>`
  }
  const [from, to] = [xOf(row.from), xOf(row.to)]
  const end = row.isBroken ? Math.round((from + to) / 2) : to
  const tip = row.isBroken
    ? `M${end - 4} ${y - 8}l8 8m0 -8l-8 8`
    : `M${end} ${y - 4}l${from < to ? -6 : 6} -3m6 3`
  const style = row.isBroken ? 'x' : row.style === 'registry' ? 'r' : 'a'
  const back = from < to ? '' : ' '
  return `${time}<g><title>${escaped(row.label[0])}</title><path class="${style}" fill="none" d="M${from} ${y - 4}H${end}${tip}"/><text x="${Math.round((from + to) / 2)}" y="${y - 6}" text-anchor="middle">${label}${back}</text></g>`
}

const cut = (text: string): string =>
  text.length > LONGEST_LABEL ? `${text.slice(0, LONGEST_LABEL - 1)}…` : text

const SIGNS: Readonly<Record<string, string>> = {
  '<': '&lt;',
  '>': '&gt;',
  '&': '&amp;',
  '"': '&quot;',
}

/** What XML does not hold at all is left out. */
const escaped = (text: string): string =>
  text.replace(/[^\P{Cc}\t]/gu, '').replace(/[<>&"]/g, (sign) => SIGNS[sign] ?? sign)
