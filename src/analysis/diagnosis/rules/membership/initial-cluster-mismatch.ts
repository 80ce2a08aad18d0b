import { formatCount } from '../../../../base/text/format-count.ts'
import type { Fact, RunFacts } from '../../facts/facts.ts'
import { mainClusterId, membersOf, parseInitialClusterUrls } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { runbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

const isOrAre = ({ length }: readonly unknown[]): string => (length === 1 ? 'is' : 'are')

const DEFAULT_PEER_URL = 'http://localhost:2380'

/**
 * Returns the `snapshot restore` that created a cluster, if it ran without
 * `--initial-advertise-peer-urls` and so used the default peer URL.
 */
function findRestoredWithoutPeerUrl(
  { events, succeededCommands }: RunFacts,
  clusterId: string,
): (Fact & { readonly machine: string }) | undefined {
  const record = events.findLast(
    ({ event }) => event.kind === 'snapshot.restored' && event.clusterId === clusterId,
  )
  const command = succeededCommands.findLast(
    ({ name, via }) => name === 'snapshot restore' && via === record?.machine,
  )
  if (
    record === undefined ||
    command === undefined ||
    command.flags.has('initial-advertise-peer-urls')
  )
    return undefined
  return { machine: command.via, at: record.t, seq: record.seq }
}

/** A joining member's `--initial-cluster` does not match the cluster's member list. */
export const initialClusterMismatch: DiagnosisRule = {
  names: ['initial-cluster-mismatch'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const clusterId = mainClusterId(facts)
      const urls = membersOf(facts, clusterId).map(({ url }) => url)
      const named = parseInitialClusterUrls(config.cluster)
      const extra = named.filter((url) => !urls.includes(url))
      const left = urls.filter((url) => !named.includes(url))
      const isJoiner =
        config.bootstrapMode === 'existing' && config.peerUrls.some((url) => urls.includes(url))
      if (!isJoiner || extra.length + left.length === 0) return []
      const restored = findRestoredWithoutPeerUrl(facts, clusterId)
      if (restored !== undefined) {
        return [
          {
            name: 'initial-cluster-mismatch',
            machine: restored.machine,
            otherMachines: [machine],
            at: restored.at,
            seq: restored.seq,
            causeText: `The snapshot was restored on ${restored.machine} without a peer URL, so the member list has ${DEFAULT_PEER_URL} for ${restored.machine}, and ${machine} cannot join. A restore needs --name, --initial-cluster and --initial-advertise-peer-urls.`,
            fix: runbook('restore-snapshot', restored.machine),
            explains: symptomsOn(symptoms, machine, restored.machine),
            isProven: true,
          },
        ]
      }
      const differences = [
        ...(extra.length === 0
          ? []
          : [`${extra.join(', ')} ${isOrAre(extra)} not in the member list`]),
        ...(left.length === 0 ? [] : [`${left.join(', ')} ${isOrAre(left)} missing`]),
      ]

      return [
        {
          name: 'initial-cluster-mismatch',
          machine,
          at,
          seq,
          causeText: `${machine} was started with ${formatCount(named.length, 'member')} in --initial-cluster, and the cluster has ${urls.length}: ${differences.join('; ')}.`,
          fix: advice('Start it with exactly the --initial-cluster that "member add" printed.'),
          explains: symptomsOn(symptoms, machine),
        },
      ]
    }),
}
