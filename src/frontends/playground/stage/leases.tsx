import { nameLease } from '../../../analysis/render/lease-changes.ts'
import type { SimTime } from '../../../base/time.ts'
import type { ObservedLease } from '../../../world/raft-history.ts'
import { formatTtl } from '../dock/registry-card.tsx'
import type { Size } from '../size.ts'
import { currentFrame } from '../state.ts'
import { truncate } from './raft/layout.ts'
import { members } from './raft/state.ts'

/** Formats the time that a lease has left on one member. Only a leader counts it. */
export function formatLeaseTtl({ expiresAt }: ObservedLease, now: SimTime): string {
  if (expiresAt === null) return 'no countdown'
  return expiresAt <= now ? 'expired' : formatTtl(expiresAt - now)
}

/** Lists the leases that the leader counts down, at the foot of a view of the whole state. */
export function LeaseLine({ width, height }: Size) {
  const { t } = currentFrame.value
  const parts = [...members.value].flatMap(([name, { leases }]) => {
    const counted = leases
      .filter(({ expiresAt }) => expiresAt !== null)
      .map((lease) => `${nameLease(lease.id, lease.keys)} ${formatLeaseTtl(lease, t)}`)
    return counted.length === 0 ? [] : `Leases on ${name}: ${counted.join('; ')}`
  })
  return parts.length === 0 ? null : (
    <text class="small aside" x={width / 2} y={height - 8} data-testid="leases">
      {truncate(parts.join('. '), width - 16, 7.8)}
    </text>
  )
}
