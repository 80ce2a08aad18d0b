import { formatNameList } from '../../../../base/text/name-list.ts'
import { seconds } from '../../../../base/time.ts'
import type { EtcdStart, MemberEntry, RunFacts } from '../../facts/facts.ts'
import { intendedWith } from '../../facts/intended.ts'
import { hasServed, isListed, reachesDialer } from '../../facts/members.ts'
import { advice, type Fix } from '../../fixes/fix.ts'
import { runbook } from '../../fixes/runbooks.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'

/**
 * Members that belong together disagree on `--initial-cluster` or `--initial-cluster-token`.
 */
export const bootstrapMismatch: DiagnosisRule = {
  names: ['bootstrap-mismatch'],
  detect(facts, symptoms) {
    const initialMembers = facts.starts.filter(
      ({ bootstrapped, exit, config }) =>
        bootstrapped &&
        exit === null &&
        config.discovery === '' &&
        !config.peerUrls.every((address) => reachesDialer(facts, address)),
    )
    const reported = new Set<EtcdStart>()
    return initialMembers.flatMap((first): readonly Finding[] => {
      if (reported.has(first)) return []
      const group = intendedWith(facts, first.machine)
      const all = initialMembers.filter(({ machine }) => group.includes(machine))
      // A member that was added with `member add` should have joined instead of bootstrapping,
      // which is a different problem.
      const isJoiner = ({ config }: EtcdStart) =>
        [...facts.memberLists.values()].some((list) =>
          [...list.values()].some(
            (listed) => config.peerUrls.includes(listed.url) && wasAdded(list, listed),
          ),
        )
      // If every member lists only itself, the members may be meant as separate clusters.
      const isAlone = ({ clusterId }: EtcdStart) => listInitialUrls(facts, clusterId).length < 2
      if (all.some(isJoiner) || all.every(isAlone)) return []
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

/** Whether an entry of a member list came from `member add` instead of the bootstrap. */
const wasAdded = (list: ReadonlyMap<string, MemberEntry>, { at }: MemberEntry): boolean =>
  [...list.values()].some((other) => at - other.at >= seconds(1))

/** Returns the peer URLs with which a cluster was bootstrapped, wherever they came from. */
function listInitialUrls({ memberLists }: RunFacts, clusterId: string): readonly string[] {
  const list = memberLists.get(clusterId) ?? new Map<string, MemberEntry>()
  return [...list.values()]
    .filter((entry) => !wasAdded(list, entry))
    .map(({ url }) => url)
    .sort()
}

const usesSrv = ({ events }: RunFacts, { machine }: EtcdStart): boolean =>
  events.some(
    (record) => record.machine === machine && record.event.kind === 'discovery.srv-resolved',
  )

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
  const clusterIds = new Set(all.map(({ clusterId }) => clusterId))
  return {
    name: 'bootstrap-mismatch',
    machine: minority.machine,
    otherMachines: [majority, ...all].map(({ machine }) => machine),
    at: minority.at,
    seq: minority.seq,
    causeText: formatCause(facts, initialMembers),
    fix: chooseFix(facts, initialMembers),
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

function formatCause(facts: RunFacts, initialMembers: InitialMembers): string {
  const { all, majority, minority } = initialMembers
  const names = formatNameList(all.map(({ machine }) => machine))
  const count = new Set(all.map(({ clusterId }) => clusterId)).size
  const [here, there] = [majority, minority].map(({ clusterId }) =>
    listInitialUrls(facts, clusterId).join(', '),
  )
  const hasSrv = all.some((start) => usesSrv(facts, start))
  if (hasSrv ? here === there : majority.config.cluster === minority.config.cluster)
    return `${names} were started with the same ${hasSrv ? 'SRV records' : '--initial-cluster'} but different values of --initial-cluster-token. Their cluster IDs differ, so they drop each other's messages.`
  return hasSrv
    ? `${names} did not get the same members from SRV records, so they bootstrapped ${count} clusters instead of one. ${majority.machine} has ${here}, but ${minority.machine} has ${there}.`
    : `${names} were started with different values of --initial-cluster, so they bootstrapped ${count} clusters instead of one. The value ${formatDifference(initialMembers)}.`
}

/**
 * Chooses the fix. A member outside the majority that has never served clients holds no data, so it
 * only needs the majority's settings. One that has served needs a runbook.
 */
function chooseFix(facts: RunFacts, { all, majority }: InitialMembers): Fix {
  const others = all.filter(({ clusterId }) => clusterId !== majority.clusterId)
  const serving = others.find(({ machine }) => hasServed(facts, machine))
  if (serving !== undefined) {
    const { machine } = hasServed(facts, majority.machine) ? serving : majority
    return runbook('rejoin-after-split-brain', machine)
  }
  // New settings cannot help a machine that is missing from the member list of a cluster that has
  // already served clients.
  const stranger = others.find((start) => !isListed(facts, majority.clusterId, start))
  if (stranger !== undefined && hasServed(facts, majority.machine))
    return runbook('rejoin-after-split-brain', stranger.machine)
  const source = all.some((start) => usesSrv(facts, start)) ? 'SRV records' : '--initial-cluster'
  return advice(`Give all initial members the same ${source} and --initial-cluster-token.`)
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
