import type { EtcdStart, Fact, RunFacts } from './facts.ts'
import { membersOf } from './members.ts'

/** A member that lost its disk and bootstrapped its old cluster again. */
export interface Rebootstrap {
  readonly start: EtcdStart
  /** When the disk was lost. */
  readonly disk: Fact
  /** The longest-running member of the same cluster that still has its data. */
  readonly survivor: EtcdStart | undefined
  /** Whether the cluster has only this member. */
  readonly isAlone: boolean
}

/**
 * Finds members that lost their disk and then bootstrapped again, because no peer reported them as
 * already bootstrapped.
 */
export function findRebootstraps(facts: RunFacts): readonly Rebootstrap[] {
  const { starts, lostDisks } = facts
  if (lostDisks.length === 0) return []
  return starts.flatMap((start): readonly Rebootstrap[] => {
    const { machine, at, clusterId, bootstrapped } = start
    const disk = lostDisks.findLast((wiped) => wiped.machine === machine && wiped.at < at)
    if (!bootstrapped || disk === undefined) return []
    if (!starts.some((other) => other.clusterId === clusterId && other.at < disk.at)) return []
    const hasData = (other: EtcdStart): boolean =>
      other.clusterId === clusterId &&
      other.exit === null &&
      !lostDisks.some((lost) => lost.machine === other.machine) &&
      starts.some((first) => first.machine === other.machine && first.at < disk.at)
    const isAlone = membersOf(facts, clusterId).length < 2
    const survivor = isAlone
      ? undefined
      : starts
          .filter(hasData)
          .reduce<EtcdStart | undefined>((a, b) => (a && a.at <= b.at ? a : b), undefined)
    return [{ start, disk, survivor, isAlone }]
  })
}
