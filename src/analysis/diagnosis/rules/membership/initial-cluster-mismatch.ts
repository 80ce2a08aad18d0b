import { mainClusterId, membersOf, parseInitialClusterUrls } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

const isOrAre = ({ length }: readonly unknown[]): string => (length === 1 ? 'is' : 'are')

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
          causeText: `${machine} was started with ${named.length} ${named.length === 1 ? 'member' : 'members'} in --initial-cluster, and the cluster has ${urls.length}: ${differences.join('; ')}.`,
          fix: advice('Start it with exactly the --initial-cluster that "member add" printed.'),
          explains: symptomsOn(symptoms, machine),
        },
      ]
    }),
}
