import { formatNameList } from '../../../../base/text/name-list.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import {
  hostOf,
  hostPortOf,
  isLoopback,
  mainClusterId,
  parseInitialClusterUrls,
} from '../../facts/members.ts'
import { bootstrapTogetherFix } from '../../fixes/fix.ts'
import { joinExistingClusterFix } from '../../fixes/sequential-join.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'

/**
 * Whether the second member's `--initial-cluster` has the first member's machine, with any port or
 * scheme.
 */
const isNamedBy = (start: EtcdStart, other: EtcdStart): boolean =>
  parseInitialClusterUrls(other.config.cluster).some((url) =>
    start.config.peerUrls.some(
      (own) =>
        hostPortOf(url) === hostPortOf(own) ||
        (start.machine !== other.machine && hostOf(url) === hostOf(own)),
    ),
  )

/**
 * Initial members list each other but disagree on `--initial-cluster` or `--initial-cluster-token`.
 */
export const bootstrapMismatch: DiagnosisRule = {
  names: ['bootstrap-mismatch'],
  detect(facts, symptoms) {
    const initialMembers = facts.starts.filter(
      ({ bootstrapped, exit, config }) =>
        bootstrapped &&
        exit === null &&
        config.discovery === '' &&
        !config.peerUrls.every(isLoopback),
    )
    const reported = new Set<EtcdStart>()
    return initialMembers.flatMap((first): readonly Finding[] => {
      if (reported.has(first)) return []
      const all = initialMembers.filter(
        (start) => start === first || (isNamedBy(start, first) && isNamedBy(first, start)),
      )
      const clusterIds = [...new Set(all.map(({ clusterId }) => clusterId))]
      const groups = clusterIds
        .map((clusterId) => all.filter((start) => start.clusterId === clusterId))
        .sort((a, b) => b.length - a.length)
      const [majority, minority] = [groups[0]?.[0], groups.at(-1)?.[0]]
      if (clusterIds.length < 2 || majority === undefined || minority === undefined) return []
      for (const start of all) reported.add(start)
      return [describeMismatch(facts, symptoms, { all, majority, minority })]
    })
  },
}

interface InitialMembers {
  readonly all: readonly EtcdStart[]
  /**
   * A member of the largest group that shares a cluster ID. `minority` is a member of the smallest.
   */
  readonly majority: EtcdStart
  readonly minority: EtcdStart
}

function describeMismatch(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  initialMembers: InitialMembers,
): Finding {
  const { all, majority, minority } = initialMembers
  const names = formatNameList(all.map(({ machine }) => machine))
  const clusterIds = new Set(all.map(({ clusterId }) => clusterId))
  return {
    name: 'bootstrap-mismatch',
    machine: minority.machine,
    otherMachines: [majority, ...all].map(({ machine }) => machine),
    at: minority.at,
    seq: minority.seq,
    causeText:
      majority.config.cluster === minority.config.cluster
        ? `${names} were started with the same --initial-cluster but different values of --initial-cluster-token. Their cluster IDs differ, so they drop each other's messages.`
        : `${names} were started with different values of --initial-cluster, so they bootstrapped ${clusterIds.size} clusters instead of one. The value ${formatDifference(initialMembers)}.`,
    ...mergeClustersFix(facts, all),
    fixParams: all.map(({ clusterId }) => clusterId),
    explains: symptoms.filter(
      (symptom) =>
        // A failed client request has its own cause.
        (all.some(({ machine }) => machine === symptom.machine) &&
          !isOneOf(symptom.kind, 'request-failed', 'command-failed', 'member-unavailable')) ||
        ('clusterId' in symptom && clusterIds.has(symptom.clusterId)),
    ),
    isProven: true,
  }
}

/** If some members already form a working cluster, it may hold data, so the others join it. */
function mergeClustersFix(
  facts: RunFacts,
  all: readonly EtcdStart[],
): Pick<Finding, 'fixText' | 'fixes'> {
  const main = mainClusterId(facts)
  const formed = all.filter(({ clusterId }) => clusterId === main)
  const apart = all.filter(({ clusterId }) => clusterId !== main)
  if (formed.length > 0 && apart.length > 0) return joinExistingClusterFix(facts, main, apart)
  const { list, fix } = bootstrapTogetherFix(facts, all)
  return {
    fixText: `Stop these members, clear their data directories, and start them all with the same --initial-cluster-token and with --initial-cluster=${list}.`,
    fixes: [fix],
  }
}

/**
 * Formats the entries in which two `--initial-cluster` values differ, with the machines that use
 * each value.
 */
function formatDifference({ all, majority, minority }: InitialMembers): string {
  const [here, there] = [majority, minority].map(({ config }) => config.cluster.split(','))
  const only = (own: readonly string[] = [], others: readonly string[] = []): string =>
    own.filter((pair) => !others.includes(pair)).join(' and ')
  const ownersOf = ({ config }: EtcdStart): string =>
    formatNameList(
      all.filter((start) => start.config.cluster === config.cluster).map((start) => start.machine),
    )
  const sides = [
    { owners: ownersOf(majority), pairs: only(here, there) },
    { owners: ownersOf(minority), pairs: only(there, here) },
  ]
  return sides
    .sort((a, b) => Number(a.pairs === '') - Number(b.pairs === ''))
    .map(({ owners, pairs }) => `on ${owners} ${pairs === '' ? 'does not' : `has ${pairs}`}`)

    .join(', but the value ')
}
