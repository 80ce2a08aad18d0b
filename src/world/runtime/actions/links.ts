import type { Link } from '../../../sim/network/link.ts'
import { getOrCreateLink } from '../../../sim/network/state.ts'
import type { Core } from '../core.ts'

/** Returns the directed links from `from` to `to`. `*` means every other host. */
export function linksBetween(core: Core, from: string, to: string): readonly Link[] {
  const links: Link[] = []
  for (const sender of numbersOf(core, from)) {
    for (const receiver of numbersOf(core, to)) {
      if (sender !== receiver)
        links.push(getOrCreateLink(core.network, core.prng, sender, receiver))
    }
  }
  return links
}

function numbersOf(core: Core, name: string): readonly number[] {
  if (name === '*') return core.machines.map((machine) => machine.number)
  const number = core.hostNumbers.get(name)
  return number === undefined ? [] : [number]
}

/** Returns the links between hosts of different groups, in both directions. */
export function linksAcross(core: Core, groups: readonly (readonly string[])[]): readonly Link[] {
  return groups.flatMap((group, index) => {
    const others = groups.filter((_, other) => other !== index).flat()
    return group.flatMap((from) => others.flatMap((to) => linksBetween(core, from, to)))
  })
}
