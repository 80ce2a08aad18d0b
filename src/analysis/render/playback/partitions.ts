import { isSameJson } from '../../../base/json.ts'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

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

type Event = TraceRecord['event']
type AppliedAction = Extract<Event, { readonly kind: 'action.applied' | 'fault.healed' }>['action']

/**
 * Returns the partitions that are active after an event. Events that cannot affect them return the
 * same array.
 */
export function updatePartitions(
  partitions: readonly ActivePartition[],
  event: Event,
): readonly ActivePartition[] {
  if (event.kind !== 'action.applied' && event.kind !== 'fault.healed') return partitions
  const { action } = event
  if (action.kind === 'heal' && partitions.length > 0) {
    return action.id === undefined ? [] : partitions.filter(({ id }) => id !== action.id)
  }
  const partition = toPartition(action)
  if (partition === undefined) return partitions
  if (event.kind === 'action.applied') return [...partitions, partition]
  const healedIndex = partitions.findIndex((one) => isSameJson(one, partition))
  return partitions.filter((_, position) => position !== healedIndex)
}

function toPartition(action: AppliedAction): ActivePartition | undefined {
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
