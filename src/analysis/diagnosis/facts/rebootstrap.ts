import type { Fact, RunFacts, Start } from './facts.ts'
import { membersOf } from './members.ts'

/** A member that has founded its old cluster once more. */
export interface FoundedAgain {
  readonly start: Start
  /** When its disk was lost. */
  readonly disk: Fact
  /** Who is in the same cluster, runs, and still has its disk: of several the one that was away least. */
  readonly witness: Start | undefined
  /** Whether it is the only member of its cluster, and was before. */
  readonly isAlone: boolean
}

/** Members that lost their disks and were started as at first, while nobody told them that they are known. */
export function foundedAgain(facts: RunFacts): readonly FoundedAgain[] {
  const { starts, lostDisks } = facts
  if (lostDisks.length === 0) return []
  return starts.flatMap((start): readonly FoundedAgain[] => {
    const { machine, at, clusterId, founded } = start
    const disk = lostDisks.findLast((one) => one.machine === machine && one.at < at)
    if (!founded || disk === undefined) return []
    if (!starts.some((one) => one.clusterId === clusterId && one.at < disk.at)) return []
    const isWhole = (one: Start): boolean =>
      one.clusterId === clusterId &&
      one.end === null &&
      !lostDisks.some((lost) => lost.machine === one.machine) &&
      starts.some((first) => first.machine === one.machine && first.at < disk.at)
    const isAlone = membersOf(facts, clusterId).length < 2
    const witness = isAlone
      ? undefined
      : starts
          .filter(isWhole)
          .reduce<Start | undefined>((a, b) => (a && a.at <= b.at ? a : b), undefined)
    return [{ start, disk, witness, isAlone }]
  })
}
