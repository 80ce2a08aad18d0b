import { formatElapsed } from '../../../base/text/format-time.ts'
import type { Fault } from '../../../world/actions/action.ts'

export type OneWay = Extract<Fault, { readonly kind: 'partition-oneway' }>

/** Lists each host, because a range would give "from m1 to m4 to m5". */
function formatHosts(hosts: readonly string[]): string {
  const names = [...new Set(hosts)].sort().map((host) => (host === '*' ? 'all other hosts' : host))
  return [names.slice(0, -1).join(', '), ...names.slice(-1)].filter(Boolean).join(' and ')
}

/** Describes one-way cuts that begin or end together. Receivers that lose the same senders share a sentence. */
export function describeOneWay(cuts: readonly OneWay[], isHealed: boolean): string {
  const endingOf = ({ durationUs }: OneWay) => {
    if (isHealed) return 'arrive again'
    return `are dropped${durationUs === undefined ? '' : ` for ${formatElapsed(durationUs)}`}`
  }
  const sendersOf = (cut: OneWay) =>
    formatHosts(
      cuts
        .filter((other) => other.to === cut.to && endingOf(other) === endingOf(cut))
        .map(({ from }) => from),
    )
  const sentences = cuts.map((cut) => {
    const receivers = cuts
      .filter((other) => sendersOf(other) === sendersOf(cut) && endingOf(other) === endingOf(cut))
      .map(({ to }) => to)
    return `Packets from ${sendersOf(cut)} to ${formatHosts(receivers)} ${endingOf(cut)}.`
  })
  return [...new Set(sentences)].join(' ')
}
