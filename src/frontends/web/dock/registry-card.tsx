import type { Picture } from '../../../analysis/render/playback/frames.ts'
import type { Sheet } from '../layout.ts'

interface ListProps {
  readonly sheet: Sheet
  readonly list: Picture['list']
  readonly t: number
  readonly service: string
}

/** The list of the discovery service, as the stage shows it. */
export function ListSheet({ sheet, list, t, service }: ListProps) {
  const { x, y, width, height, columns, pitch } = sheet
  const cell = (width - 40) / columns
  const isShort = columns !== 1
  const rows = Object.entries(list).filter(([key]) => !isShort || key !== '_state')
  const title = isShort && '_state' in list ? 'The list, started' : 'The list'
  return (
    <g>
      <rect class="sheet" x={x} y={y} width={width} height={height} rx="8" />
      <text class="start role" x={x + 20} y={y + 28}>
        {columns === 0 ? `${title}: ${rows.length} machines` : title}
      </text>
      {(!isShort || width > 400) && (
        <text class="end quiet small" x={x + width - 20} y={y + 28}>
          {service}
        </text>
      )}
      {columns > 0 && <path class="rule" d={`M${x} ${y + 44}H${x + width}`} />}
      {(columns > 0 ? rows : []).map(([key, { value, until }], position) => {
        const left = x + 20 + (position % columns) * cell
        const top = y + 46 + pitch + Math.floor(position / columns) * pitch
        const address = key === '_state' ? key : addressOf(value)
        if (isShort) {
          return (
            <text key={key} class="start code" x={left} y={top}>
              {address.replace(/^.*(\.\d+):\d+$/, '$1')}
            </text>
          )
        }
        return (
          <g key={key} class="row">
            <text class="start code" x={left} y={top}>
              {address}
            </text>
            <text class="end quiet small" x={x + width - 20} y={top}>
              {key === '_state' ? 'started' : until === null ? '' : sayLeft(until - t)}
            </text>
          </g>
        )
      })}
    </g>
  )
}

/** Host and port of a row: `10.10.10.1:7001`. */
export const addressOf = (value: string): string => value.replace(/^.*?https?:\/\//, '')

/** What is left of a lifetime, in one unit. */
function sayLeft(span: number): string {
  const hours = Math.max(0, span / 3_600_000_000)
  if (hours > 47) return `${Math.round(hours / 24)} days left`
  return hours > 1 ? `${Math.round(hours)} hours left` : `${Math.round(hours * 60)} min left`
}
