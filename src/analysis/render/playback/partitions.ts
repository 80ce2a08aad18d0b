import type { Recorded } from '../../../world/trace/event.ts'

/** Links on which nothing passes while one fault is in force. */
export interface Cut {
  /** Its name, for `heal`. */
  readonly id: string | undefined
  /** Hosts of different groups do not reach each other; `*` stands for all that have no group. */
  readonly groups: readonly (readonly string[])[]
  /** True: only what the first group sends to the second one is lost. */
  readonly isOneWay: boolean
}

type Event = Recorded['event']
type Deed = Extract<Event, { readonly kind: 'action.applied' | 'fault.healed' }>['does']

/** The cuts in force after an event; the very same list when it is about none. */
export function cutsAfter(cuts: readonly Cut[], event: Event): readonly Cut[] {
  if (event.kind !== 'action.applied' && event.kind !== 'fault.healed') return cuts
  const { does } = event
  if (does.kind === 'heal' && cuts.length > 0) {
    return does.id === undefined ? [] : cuts.filter(({ id }) => id !== does.id)
  }
  const cut = cutOf(does)
  if (cut === undefined) return cuts
  if (event.kind === 'action.applied') return [...cuts, cut]
  const over = cuts.findIndex((one) => JSON.stringify(one) === JSON.stringify(cut))
  return cuts.filter((_, position) => position !== over)
}

function cutOf(does: Deed): Cut | undefined {
  if (does.kind === 'partition') return { id: does.id, groups: does.groups, isOneWay: false }
  if (does.kind !== 'cut') return undefined
  return { id: does.id, groups: [[does.from], [does.to]], isOneWay: true }
}

/** The first cut that keeps what one host sends from another; undefined when it arrives. */
export const cutBetween = (cuts: readonly Cut[], from: string, to: string): Cut | undefined =>
  cuts.find((cut) => {
    const [here, there] = [groupOf(cut, from), groupOf(cut, to)]
    if (cut.isOneWay) return here === 0 && there === 1
    return here >= 0 && there >= 0 && here !== there
  })

function groupOf({ groups }: Cut, host: string): number {
  const named = groups.findIndex((group) => group.includes(host))
  return named < 0 ? groups.findIndex((group) => group.includes('*')) : named
}

/**
 * Machines that are cut off, by group. Who reaches the discovery service is on the mainland, or else the largest
 * group. A machine that still reaches both sides joins them if it is a member: then there is no island.
 *
 * @param actors All machines, in the scenario's order, with their terms; null for who is no member.
 */
export function islandsOf(
  cuts: readonly Cut[],
  actors: Readonly<Record<string, { readonly term: number | null }>>,
): readonly (readonly string[])[] {
  if (cuts.length === 0) return []
  const names = Object.keys(actors)
  // Nobody can talk over a link that works one way only.
  const isApart = (one: string, other: string): boolean =>
    (cutBetween(cuts, one, other) ?? cutBetween(cuts, other, one)) !== undefined
  let groups: (readonly string[])[] = []
  for (const name of names) {
    if (actors[name]?.term === null && !names.some((other) => isApart(name, other))) continue
    const isNear = (group: readonly string[]): boolean =>
      group.some((other) => !isApart(name, other))
    groups = [...groups.filter((group) => !isNear(group)), [...groups.filter(isNear).flat(), name]]
  }
  const weightOf = (group: readonly string[]): number =>
    group.length + (group.some((name) => !isApart(name, 'discovery')) ? names.length : 0)
  const most = Math.max(...groups.map(weightOf))
  const main = groups.find((group) => weightOf(group) === most)
  return groups.filter((group) => group !== main)
}
