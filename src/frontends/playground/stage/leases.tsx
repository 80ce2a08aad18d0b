import { listLeaseLabels } from '../../../analysis/render/lease-owners.ts'
import type { SimTime } from '../../../base/time.ts'
import type { ObservedLease } from '../../../world/raft-history.ts'
import { formatTtl } from '../dock/registry-card.tsx'
import type { Size } from '../size.ts'
import { currentFrame, playback } from '../state.ts'
import { MAX_LEASES } from './picture/choose-leases.ts'
import { truncate } from './raft/layout.ts'
import { members } from './raft/state.ts'

/** Formats the time that a lease has left on one member. Only a leader counts it. */
export function formatLeaseTtl({ expiresAt }: ObservedLease, now: SimTime): string {
  if (expiresAt === null) return 'no countdown'
  return expiresAt <= now ? 'expired' : formatTtl(expiresAt - now)
}

/** Returns the labels of a lease, longest first. */
export const labelLease = (lease: ObservedLease) =>
  listLeaseLabels(lease, playback.value.raft?.leaseOwners[lease.id])

/** Lists the leader's leases that expire first, at the foot of a view of the whole state. */
export function LeaseLine({ width, height }: Size) {
  const { t } = currentFrame.value
  const parts = [...members.value].flatMap(([name, { leases, leaseCount }]) => {
    const counted = leases
      .filter(({ expiresAt }) => expiresAt !== null)
      .toSorted((a, b) => (a.expiresAt ?? 0) - (b.expiresAt ?? 0))
      .slice(0, MAX_LEASES)
      .map((lease) => `${labelLease(lease)[0]} ${formatLeaseTtl(lease, t)}`)
    const more = leaseCount > MAX_LEASES ? `; +${leaseCount - MAX_LEASES} more` : ''
    return counted.length === 0 ? [] : `Leases on ${name}: ${counted.join('; ')}${more}`
  })
  return parts.length === 0 ? null : (
    <text class="small aside" x={width / 2} y={height - 8} data-testid="leases">
      {truncate(parts.join('. '), width - 16, 7.8)}
    </text>
  )
}
