import { isSameJson } from '../../../base/json.ts'
import { capitalize } from '../../../base/text/capitalize.ts'
import { formatElapsed } from '../../../base/text/format-time.ts'
import type { LinkFault } from '../../../sim/network/link-faults.ts'
import type { Action, Fault, LinkEnds } from '../../../world/actions/action.ts'
import { hasProperty } from '../../../world/actions/action-properties.ts'
import { formatAction, formatHealedFault } from '../format-action.ts'

/** A fault of the packets from one host to another. A step creates one for each link. */
export type OneWay = Extract<Fault, LinkEnds & { readonly kind: LinkFault['kind'] }>

export const isOneWay = (action: Action): action is OneWay =>
  hasProperty(action, 'link') && action.kind !== 'partition'

/** Lists each host, because a range would give "from m1 to m4 to m5". */
function formatHosts(hosts: readonly string[]): string {
  const names = [...new Set(hosts)].sort().map((host) => (host === '*' ? 'all other hosts' : host))
  return [names.slice(0, -1).join(', '), ...names.slice(-1)].filter(Boolean).join(' and ')
}

/**
 * Merges one-way cuts that begin or end together, for display: `from` and `to` become lists of hosts.
 * Receivers that lose the same senders share a cut.
 */
export function mergeOneWay(cuts: readonly OneWay[], isHealed: boolean): readonly OneWay[] {
  const effectOf = ({ from, to, id, durationUs, lastsForever, ...effect }: OneWay) => effect
  const isAlike = (a: OneWay, b: OneWay) =>
    isSameJson(effectOf(a), effectOf(b)) && (isHealed || a.durationUs === b.durationUs)
  const sendersOf = (cut: OneWay) =>
    formatHosts(
      cuts.filter((other) => other.to === cut.to && isAlike(other, cut)).map(({ from }) => from),
    )
  return cuts.flatMap((cut) => {
    const group = cuts.filter((other) => sendersOf(other) === sendersOf(cut) && isAlike(other, cut))
    if (group[0] !== cut) return []
    return { ...cut, from: sendersOf(cut), to: formatHosts(group.map(({ to }) => to)) }
  })
}

/** Describes one-way cuts that begin or end together. */
export function describeOneWay(cuts: readonly OneWay[], isHealed: boolean): string {
  const sentences = mergeOneWay(cuts, isHealed).map(({ id: _, ...cut }) => {
    const { from, to, durationUs } = cut
    if (cut.kind !== 'partition-oneway') {
      const phrase = isHealed ? formatHealedFault(cut) : formatAction(cut)
      return `${phrase.startsWith(from) ? `From ${phrase}` : capitalize(phrase)}.`
    }
    const length = durationUs === undefined ? '' : ` for ${formatElapsed(durationUs)}`
    // Another fault may still drop those packets.
    return isHealed
      ? `The one-way partition from ${from} to ${to} heals.`
      : `Packets from ${from} to ${to} are dropped${length}.`
  })
  return sentences.join(' ')
}
