import type { Fault } from '../../../world/actions/action.ts'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'

/** An active network partition. */
export interface ActivePartition {
  /** The fault ID, as used by `heal`. */
  readonly id: string | undefined
  /**
   * Hosts in different groups cannot reach each other. `*` matches every host.
   */
  readonly groups: readonly (readonly string[])[]
  /** If true, only packets from the first group to the second are dropped. */
  readonly isOneWay: boolean
}

/** Returns the partitions among some faults. */
export const listPartitions = (faults: readonly Fault[]): readonly ActivePartition[] =>
  faults.flatMap((fault) => toPartition(fault) ?? [])

function toPartition(action: Fault): ActivePartition | undefined {
  if (action.kind === 'partition') return { id: action.id, groups: action.groups, isOneWay: false }
  if (action.kind !== 'partition-oneway') return undefined
  return { id: action.id, groups: [[action.from], [action.to]], isOneWay: true }
}

/** Returns the first partition that drops packets from `from` to `to`, if any. */
export const findPartitionBetween = (
  partitions: readonly ActivePartition[],
  from: string,
  to: string,
): ActivePartition | undefined =>
  partitions.find(({ groups, isOneWay }) => {
    const has = (group: readonly string[], host: string) =>
      group.includes(host) || group.includes('*')
    return (
      from !== to &&
      groups.some(
        (senders, position) =>
          has(senders, from) &&
          groups.some(
            (receivers, other) =>
              (isOneWay ? other > position : other !== position) && has(receivers, to),
          ),
      )
    )
  })

/**
 * Returns the groups of machines that are partitioned from the main side: the side that reaches the
 * discovery service, or else the largest. A member that still reaches two groups merges them.
 *
 * @param actors - All machines in scenario order, with their terms; null for non-members.
 */
export function findIsolatedGroups(
  partitions: readonly ActivePartition[],
  actors: Readonly<Record<string, { readonly term: number | null }>>,
): readonly (readonly string[])[] {
  if (partitions.length === 0) return []
  const names = Object.keys(actors)
  // A link that is blocked in either direction counts as partitioned.
  const isPartitioned = (one: string, other: string): boolean =>
    (findPartitionBetween(partitions, one, other) ??
      findPartitionBetween(partitions, other, one)) !== undefined
  let groups: (readonly string[])[] = []
  for (const name of names) {
    if (actors[name]?.term === null && !names.some((other) => isPartitioned(name, other))) continue
    const isConnected = (group: readonly string[]): boolean =>
      group.some((other) => !isPartitioned(name, other))
    groups = [
      ...groups.filter((group) => !isConnected(group)),
      [...groups.filter(isConnected).flat(), name],
    ]
  }
  const weightOf = (group: readonly string[]): number =>
    group.length + (group.some((name) => !isPartitioned(name, DISCOVERY_HOST)) ? names.length : 0)
  const maxWeight = Math.max(...groups.map(weightOf))
  const main = groups.find((group) => weightOf(group) === maxWeight)
  return groups.filter((group) => group !== main)
}
