import type { Link } from '../../../sim/network/link.ts'
import { linkOf } from '../../../sim/network/state.ts'
import type { Core } from '../core.ts'

/** The links of a direction; `*` stands for every other host. */
export function linksBetween(core: Core, from: string, to: string): readonly Link[] {
  const links: Link[] = []
  for (const sender of numbersOf(core, from)) {
    for (const receiver of numbersOf(core, to)) {
      if (sender !== receiver) links.push(linkOf(core.network, core.chance, sender, receiver))
    }
  }
  return links
}

function numbersOf(core: Core, name: string): readonly number[] {
  if (name === '*') return core.machines.map((machine) => machine.number)
  const number = core.hostNumbers.get(name)
  return number === undefined ? [] : [number]
}

/** Every link between hosts of different groups, both ways. */
export function linksAcross(core: Core, groups: readonly (readonly string[])[]): readonly Link[] {
  return groups.flatMap((group, position) => {
    const others = groups.filter((_, other) => other !== position).flat()
    return group.flatMap((from) => others.flatMap((to) => linksBetween(core, from, to)))
  })
}
