import { NEVER, type SimTime } from '../../../../base/time.ts'
import type { ObservedLease, ObservedMember } from '../../../../world/raft-history.ts'

/** The number of a member's current leases that a view has. */
export const MAX_LEASES = 3

/**
 * Chooses the leases of a member that a picture has, and counts the others. It prefers the newest that
 * was granted or has changed its keys since the time `since`, and then those that expire first. The
 * latest lease that the process has lost since then is added.
 *
 * @param members - The current states of all members, since only a leader knows the deadlines.
 */
export function chooseLeases(
  states: readonly ObservedMember[],
  now: ObservedMember,
  since: SimTime,
  members: readonly ObservedMember[],
) {
  const past = states.slice(0, states.indexOf(now) + 1)
  const first = Math.max(
    0,
    past.findLastIndex(({ t, isRunning }) => t <= since || !isRunning),
  )
  const isChanged = ({ id, keys }: ObservedLease) =>
    !past[first]?.leases.some((old) => old.id === id && `${old.keys}` === `${keys}`)
  const latest = now.leases.findLast(isChanged) ?? now.leases.at(-1)
  const counted = members.flatMap(({ leases }) => leases.filter((one) => one.expiresAt !== null))
  const rank = (lease: ObservedLease) =>
    lease === latest ? -1 : (counted.find(({ id }) => id === lease.id)?.expiresAt ?? NEVER)
  const chosen = now.leases.toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_LEASES)

  const seen = past.slice(first).flatMap(({ leases }) => leases)
  const all = [...new Map(seen.map((lease) => [lease.id, lease])).values()]
  const ended = all.findLast((lease) => now.leases.every(({ id }) => id !== lease.id))
  const shown = all
    .filter((lease) => lease === ended || chosen.includes(lease))
    .map((lease) => ({ ...lease, hasEnded: lease === ended }))
  return { shown, omitted: now.leaseCount - chosen.length }
}
