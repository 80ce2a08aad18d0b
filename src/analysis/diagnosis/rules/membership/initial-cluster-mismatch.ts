import { mainClusterId, membersOf, urlsIn } from '../../facts/members.ts'
import { clusterText, inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'

const isOrAre = ({ length }: readonly unknown[]): string => (length === 1 ? 'is' : 'are')

/** `--initial-cluster` of a newcomer is not the cluster's list. */
export const listsDiffer: DiagnosisRule = {
  names: ['initial-cluster-mismatch'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const clusterId = mainClusterId(facts)
      const urls = membersOf(facts, clusterId).map(({ url }) => url)
      const named = urlsIn(config.cluster)
      const extra = named.filter((url) => !urls.includes(url))
      const left = urls.filter((url) => !named.includes(url))
      const isJoiner =
        config.begins === 'existing' && config.peerUrls.some((url) => urls.includes(url))
      if (!isJoiner || extra.length + left.length === 0) return []
      const what = [
        ...(extra.length === 0 ? [] : [`${extra.join(', ')} ${isOrAre(extra)} too many`]),
        ...(left.length === 0 ? [] : [`${left.join(', ')} ${isOrAre(left)} missing`]),
      ]
      const list = clusterText(facts, clusterId, start)
      return [
        {
          name: 'initial-cluster-mismatch',
          machine,
          at,
          seq,
          sentence: `${machine} was started with a list of ${named.length} ${named.length === 1 ? 'member' : 'members'}, and the cluster has ${urls.length}: ${what.join('; ')}.`,
          remedyParams: [list],
          remedy: `Start ${machine} with the list that "member add" printed: --initial-cluster=${list}. Whoever is still to come is added after it.`,
          explains: on(symptoms, machine),
          fixes: [inTurn([[startAgain(start, { 'initial-cluster': list })]])],
        },
      ]
    }),
}
