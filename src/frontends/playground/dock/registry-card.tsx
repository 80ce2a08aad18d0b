import type { Frame } from '../../../analysis/render/playback/frames.ts'
import { hours, seconds } from '../../../base/time.ts'
import type { RegistryLayout } from '../stage/layout.ts'
import { truncate } from '../stage/raft/layout.ts'

interface RegistryCardProps {
  readonly card: RegistryLayout
  readonly registry: Frame['registry']
  readonly t: number
  readonly service: string
  readonly state: Frame['service']
  readonly size: string | null
}

/** A running member refreshes its TTL of 7 days every 21 hours, so a lower TTL is running out. */
const LOW_TTL_US = hours(6 * 24)

/** What follows the registry's title while its service is not up. */
export const OUTAGE_NOTES: Partial<Record<Frame['service'], string>> = {
  down: ': service down',
  off: ': no power',
}

interface CardFaceProps extends Pick<RegistryLayout, 'x' | 'y' | 'width' | 'height'> {
  readonly state: Frame['service']
}

/** Draws the card of the registry. While its service is not up, it looks like a machine without power. */
export function CardFace({ state, ...box }: CardFaceProps) {
  if (state === 'up') return <rect class="registry-card" {...box} rx="12" />
  const [left, top, width, height] = [box.x + 12, box.y + 8, box.width - 24, box.height - 16]
  return (
    <g class="dead" data-testid="service-outage">
      <rect class="registry-card box" {...box} rx="12" />
      <path
        class="cross"
        d={`M${left} ${top}l${width} ${height}m0 ${-height}l${-width} ${height}`}
      />
    </g>
  )
}

/** Draws the discovery registry on the stage. A TTL that is running out is highlighted. */
export function RegistryCard({ card, registry, t, service, state, size }: RegistryCardProps) {
  const { x, y, width, height, columns, pitch } = card
  const cell = (width - 40) / columns
  const isShort = columns !== 1
  const rows = Object.entries(registry).filter(([key]) => !isShort || key !== '_state')
  const count = rows.filter(([, { isExpired }]) => !isExpired).length
  const name = isShort || width >= 400 ? 'Discovery registry' : 'Registry'
  const sized = name + (OUTAGE_NOTES[state] ?? (size === null ? '' : `, size ${size}`))
  const title = isShort && '_state' in registry ? `${sized}, started` : sized
  const heading = columns === 0 && count > 0 ? `${title}: ${count} peers` : title
  return (
    <g>
      <CardFace x={x} y={y} width={width} height={height} state={state} />
      <text class="start role" x={x + 20} y={y + 28}>
        {heading}
      </text>
      {(!isShort || width > 400) && (
        <text class="end quiet small" x={x + width - 20} y={y + 28}>
          {truncate(service, width - 60 - heading.length * 8.7, 7.8)}
        </text>
      )}
      {columns > 0 && <path class="rule" d={`M${x} ${y + 44}H${x + width}`} />}
      {(columns > 0 ? rows : []).map(([key, { value, until, isExpired }], position) => {
        const left = x + 20 + (position % columns) * cell
        const top = y + 46 + pitch + Math.floor(position / columns) * pitch
        const address = key === '_state' ? key : addressOf(value)
        const look = isExpired ? 'start code expired' : 'start code'
        if (isShort) {
          return (
            <text key={key} class={look} x={left} y={top}>
              {address.replace(/^.*(\.\d+):\d+$/, '$1')}
            </text>
          )
        }
        const ttl = until === null ? '' : isExpired ? 'expired' : formatTtl(until - t)
        const isMarked = until !== null && until - t < LOW_TTL_US
        const right = x + width - 20
        return (
          <g key={key} class="row">
            <text class={look} x={left} y={top}>
              {address}
            </text>
            {isMarked && (
              <rect class="pill" x={right - 88} y={top - 14} width="94" height="18" rx="9" />
            )}
            <text class={isMarked ? 'end on-now small' : 'end quiet small'} x={right} y={top}>
              {key === '_state' ? 'started' : ttl}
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
export function formatTtl(remainingUs: number): string {
  if (remainingUs <= seconds(120))
    return `TTL ${Math.max(0, Math.ceil(remainingUs / seconds(1)))} s`
  const left = remainingUs / hours(1)
  if (left > 47) return `TTL ${Math.round(left / 24)} days`
  return left > 1 ? `TTL ${Math.round(left)} h` : `TTL ${Math.round(left * 60)} min`
}
