import { seconds } from '../../../base/time.ts'
import type { Fact, Listed, RunFacts, Start } from './facts.ts'
import { lastOn, membersOf, ownerOf } from './members.ts'
import { isHeard } from './reachability.ts'

/** A listed member that cannot agree to anything now. */
export interface Missing extends Fact {
  readonly listed: Listed
  /** Undefined when its address is nobody's. */
  readonly machine: string | undefined
  /** `not-begun`: it stands on the list with which the cluster was founded, and has never run. */
  readonly why:
    | 'not-begun'
    | 'never-started'
    | 'off'
    | 'stopped'
    | 'paused'
    | 'partitioned'
    /** Nobody finds it at the address on the list. */
    | 'moved'
    | 'disk-lost'
    /** Taken off the list, and its etcd has ended with that. */
    | 'removed'
}

/** Who of a cluster can agree now, and who is missing. */
export interface Quorum {
  readonly needed: number
  readonly members: readonly Listed[]
  readonly present: readonly Start[]
  /** In the order in which they went. */
  readonly missing: readonly Missing[]
}

/**
 * Counts who of a cluster's members can agree: who runs with a listed id and reaches the others. It is counted
 * and not heard, as a leader of 0.4 never steps down.
 */
export function quorumOf(facts: RunFacts, clusterId: string): Quorum {
  const { starts, down, cut, learners, edition } = facts
  const members = membersOf(facts, clusterId).filter(({ url }) => !learners.has(url))
  const alive = starts.filter(
    (start) =>
      start.end === null &&
      start.clusterId === clusterId &&
      members.some(({ id }) => id === start.id) &&
      !down.has(start.machine),
  )
  // Connections are used both ways: one of two has to find the other.
  const lost = new Set(
    alive.filter((start) => {
      const listed = members.find(({ id }) => id === start.id)
      return edition === '3.4' && listed !== undefined && !isHeard(facts, listed, start)
    }),
  )
  const isCut = (a: Start, b: Start): boolean =>
    cut.has(`${a.machine}>${b.machine}`) ||
    cut.has(`${b.machine}>${a.machine}`) ||
    (a !== b && lost.has(a) && lost.has(b))
  const groups =
    cut.size === 0 && lost.size < 2
      ? [alive]
      : alive.map((one) => alive.filter((other) => !isCut(one, other)))
  const present = groups.reduce((a, b) => (b.length > a.length ? b : a), [])
  const missing = members
    .filter(({ id }) => !present.some((start) => start.id === id))
    .map((listed) => missingOf(facts, clusterId, listed))
    .sort((a, b) => a.at - b.at || ((a.machine ?? '') < (b.machine ?? '') ? -1 : 1))
  return { needed: Math.floor(members.length / 2) + 1, members, present, missing }
}

/** Etcds of machines that were added, and that go on in a cluster of their own. */
export const strangers = (
  { starts }: RunFacts,
  { missing }: Pick<Quorum, 'missing'>,
): readonly Start[] =>
  starts.filter(
    (start) =>
      start.end === null &&
      start.serving !== null &&
      start.clusterId !== '' &&
      missing.some(({ why, machine }) => why === 'never-started' && machine === start.machine),
  )

/** Former members of a cluster of 3.4, on whose machines no etcd runs any more. */
export function removedFrom(facts: RunFacts, clusterId: string): readonly Missing[] {
  const { lists, starts, edition } = facts
  if (edition !== '3.4') return []
  return [...(lists.get(clusterId)?.values() ?? [])].flatMap((listed): readonly Missing[] => {
    const { removed, id } = listed
    const was = starts.findLast((start) => start.id === id && start.clusterId === clusterId)
    if (removed === null || was === undefined || lastOn(facts, was.machine) !== was) return []
    const { at, seq } = removed
    return was.end === null ? [] : [{ listed, machine: was.machine, at, seq, why: 'removed' }]
  })
}

function missingOf(facts: RunFacts, clusterId: string, listed: Listed): Missing {
  const { starts, down, cut, lostDisks } = facts
  const was = starts.findLast((start) => start.id === listed.id && start.clusterId === clusterId)
  const machine = was?.machine ?? ownerOf(facts, listed.url)
  const because = (why: Missing['why'], { at, seq }: Fact): Missing => {
    return { listed, machine, at, seq, why }
  }
  if (was === undefined) {
    const founder = starts.find((start) => start.clusterId === clusterId && start.founded)
    const isFirst = founder !== undefined && listed.at - founder.at < seconds(1)
    return because(isFirst ? 'not-begun' : 'never-started', listed)
  }
  const lost = lostDisks.find((disk) => disk.machine === machine && disk.at >= was.at)
  if (lost !== undefined) return because('disk-lost', lost)
  const off = down.get(was.machine)
  if (off !== undefined) return because(off.how, off)
  if (was.end !== null) return because('stopped', was.end)
  const faults = [...cut].filter(([pair]) => pair.split('>').includes(was.machine))
  const first = faults.map(([, fact]) => fact).sort((a, b) => a.at - b.at)[0]
  return first === undefined ? because('moved', was) : because('partitioned', first)
}
