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
    if (!bootstrapped || disk === undefined || start.config.bootstrapMode !== 'new') return []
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

/**
 * Returns the data directory that a member used to serve from, if it has since started with an
 * empty one although its disk is intact.
 */
export function findAbandonedDataDir(facts: RunFacts, start: EtcdStart): string | undefined {
  const { machine, config } = start
  const own = facts.starts.filter((other) => other.machine === machine)
  const first = own.find((other) => other.config.dataDir === config.dataDir) ?? start
  const was = own.findLast(
    (other) => other.servingSince !== null && other.exit !== null && other.exit.seq < first.seq,
  )
  if (was === undefined || first.config.storedMemberId !== '' || was.id === '') return undefined
  const isLost = facts.lostDisks.some((disk) => disk.machine === machine && disk.at >= was.at)
  // After `member remove`, joining with an empty directory is the correct procedure.
  const isRemoved = facts.memberLists.get(was.clusterId)?.get(was.id)?.removed != null
  const hasJoined = first.config.bootstrapMode === 'existing' && start.servingSince !== null
  return isLost || isRemoved || hasJoined ? undefined : was.config.dataDir
}
