import type { Frame } from '../../../analysis/render/playback/frames.ts'
import type { RegistryLayout } from '../stage/layout.ts'

interface RegistryCardProps {
  readonly card: RegistryLayout
  readonly registry: Frame['registry']
  readonly t: number
  readonly service: string
}

/** Draws the discovery registry on the stage. */
export function RegistryCard({ card, registry, t, service }: RegistryCardProps) {
  const { x, y, width, height, columns, pitch } = card
  const cell = (width - 40) / columns
  const isShort = columns !== 1
  const rows = Object.entries(registry).filter(([key]) => !isShort || key !== '_state')
  const name = isShort || width >= 400 ? 'Discovery registry' : 'Registry'
  const title = isShort && '_state' in registry ? `${name}, started` : name
  return (
    <g>
      <rect class="registry-card" x={x} y={y} width={width} height={height} rx="8" />
      <text class="start role" x={x + 20} y={y + 28}>
        {columns === 0 ? `${title}: ${rows.length} peers` : title}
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
              {key === '_state' ? 'started' : until === null ? '' : formatTtl(until - t)}
            </text>
          </g>
        )
      })}
    </g>
  )
}

/** Extracts host and port from a registry value, as in `10.10.10.1:7001`. */
export const addressOf = (value: string): string => value.replace(/^.*?https?:\/\//, '')

/** Formats a remaining TTL, rounded to one unit. */
function formatTtl(remainingUs: number): string {
  const hours = Math.max(0, remainingUs / 3_600_000_000)
  if (hours > 47) return `TTL ${Math.round(hours / 24)} days`
  return hours > 1 ? `TTL ${Math.round(hours)} h` : `TTL ${Math.round(hours * 60)} min`
}
