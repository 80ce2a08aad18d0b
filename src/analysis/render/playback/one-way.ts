import { formatElapsed } from '../../../base/text/format-time.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import type { Fault } from '../../../world/actions/action.ts'

export type OneWay = Extract<Fault, { readonly kind: 'partition-oneway' }>

const formatHosts = (hosts: readonly string[]): string =>
  formatNameList([...new Set(hosts)]).replace('*', 'all other hosts')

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
