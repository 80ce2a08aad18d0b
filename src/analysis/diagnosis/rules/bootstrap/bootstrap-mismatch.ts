import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts, Start } from '../../facts/facts.ts'
import { hostOf, isLoopback, mainClusterId, placeOf, urlsIn } from '../../facts/members.ts'
import { foundTogether } from '../../fixes/fix.ts'
import { joinFormed } from '../../fixes/sequential-join.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'

/** Whether the list of one founder has the machine of another one, at whatever port and with whatever scheme. */
const isNamedBy = (one: Start, other: Start): boolean =>
  urlsIn(other.config.cluster).some((url) =>
    one.config.peerUrls.some(
      (own) =>
        placeOf(url) === placeOf(own) ||
        (one.machine !== other.machine && hostOf(url) === hostOf(own)),
    ),
  )

/** Founders that name each other and do not agree on the whole list or on `--initial-cluster-token`. */
export const bootstrapMismatch: DiagnosisRule = {
  names: ['bootstrap-mismatch'],
  detect(facts, symptoms) {
    const founders = facts.starts.filter(
      ({ founded, end, config }) =>
        founded && end === null && config.discovery === '' && !config.peerUrls.every(isLoopback),
    )
    const reported = new Set<Start>()
    return founders.flatMap((first): readonly Finding[] => {
      if (reported.has(first)) return []
      const all = founders.filter(
        (one) => one === first || (isNamedBy(one, first) && isNamedBy(first, one)),
      )
      const clusterIds = [...new Set(all.map(({ clusterId }) => clusterId))]
      const groups = clusterIds
        .map((clusterId) => all.filter((one) => one.clusterId === clusterId))
        .sort((a, b) => b.length - a.length)
      const [most, least] = [groups[0]?.[0], groups.at(-1)?.[0]]
      if (clusterIds.length < 2 || most === undefined || least === undefined) return []
      for (const one of all) reported.add(one)
      return [disagreement(facts, symptoms, { all, most, least })]
    })
  },
}

interface Founders {
  readonly all: readonly Start[]
  /** One of those who agree with most others, and one of those who agree with fewest. */
  readonly most: Start
  readonly least: Start
}

function disagreement(facts: RunFacts, symptoms: readonly Symptom[], founders: Founders): Finding {
  const { all, most, least } = founders
  const names = formatNameList(all.map(({ machine }) => machine))
  const clusterIds = new Set(all.map(({ clusterId }) => clusterId))
  return {
    name: 'bootstrap-mismatch',
    machine: least.machine,
    also: [most, ...all].map(({ machine }) => machine),
    at: least.at,
    seq: least.seq,
    sentence:
      most.config.cluster === least.config.cluster
        ? `${names} were started with the same members and different --initial-cluster-token: their clusters have different ids, and each drops what the other sends.`
        : `${names} were started with different lists, so that they have founded ${clusterIds.size} clusters in place of one: --initial-cluster ${formatDifference(founders)}.`,
    ...uniting(facts, all),
    remedyParams: all.map(({ clusterId }) => clusterId),
    explains: symptoms.filter(
      (one) =>
        // A call that is refused has a reason of its own.
        (all.some(({ machine }) => machine === one.machine) &&
          !isOneOf(one.kind, 'refused', 'rejected', 'unanswered')) ||
        ('clusterId' in one && clusterIds.has(one.clusterId)),
    ),
    isProven: true,
  }
}

/** Where some of them are a cluster already, it has keys: then the others join it. */
function uniting(facts: RunFacts, all: readonly Start[]): Pick<Finding, 'remedy' | 'fixes'> {
  const main = mainClusterId(facts)
  const formed = all.filter(({ clusterId }) => clusterId === main)
  const apart = all.filter(({ clusterId }) => clusterId !== main)
  if (formed.length > 0 && apart.length > 0) return joinFormed(facts, main, apart)
  const { list, fix } = foundTogether(facts, all)
  return {
    remedy: `Stop them, empty their data directories, and start all with the same --initial-cluster-token and the same list: --initial-cluster=${list}.`,
    fixes: [fix],
  }
}

/** What only one of two lists has, and who was started with it. */
function formatDifference({ all, most, least }: Founders): string {
  const [here, there] = [most, least].map(({ config }) => config.cluster.split(','))
  const only = (own: readonly string[] = [], others: readonly string[] = []): string =>
    own.filter((pair) => !others.includes(pair)).join(' and ')
  const ownersOf = ({ config }: Start): string =>
    formatNameList(all.filter((one) => one.config.cluster === config.cluster).map((one) => one.machine))
  const sides = [
    { owners: ownersOf(most), pairs: only(here, there) },
    { owners: ownersOf(least), pairs: only(there, here) },
  ]
  return sides
    .sort((a, b) => Number(a.pairs === '') - Number(b.pairs === ''))
    .map(({ owners, pairs }) => `of ${owners} ${pairs === '' ? 'has not' : `has ${pairs}`}`)

    .join(', that ')
}
