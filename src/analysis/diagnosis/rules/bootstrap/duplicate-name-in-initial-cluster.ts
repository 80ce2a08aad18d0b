import { ownerOf } from '../../facts/members.ts'
import { inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'

/** `--initial-cluster` has one name for two members: to etcd 3.4 that is one member with two addresses. */
export const nameTwice: DiagnosisRule = {
  names: ['duplicate-name-in-initial-cluster'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const pairs = config.cluster.split(',').map((pair) => pair.split('='))
      const own = pairs.find(([, url = '']) => config.peerUrls.includes(url))
      const [name = ''] = own ?? []
      const other = pairs.find(([one, url = '']) => {
        const owner = ownerOf(facts, url)
        return one === name && owner !== undefined && owner !== machine
      })
      if (facts.edition === '0.4' || own === undefined || other === undefined) return []
      const free = pairs.some(([one]) => one === machine) ? `${machine}-new` : machine
      const list = pairs.map((pair) => (pair === own ? [free, pair[1]] : pair).join('=')).join(',')
      return [
        {
          name: 'duplicate-name-in-initial-cluster',
          machine,
          at,
          seq,
          sentence: `--initial-cluster of ${machine} has the name "${name}" for ${other[1]} and for ${own[1]}: etcd takes them for one member with two addresses.`,
          remedyParams: [free, list],
          remedy: `Give ${machine} a name of its own: --name=${free} and --initial-cluster=${list}.`,
          explains: on(symptoms, machine),
          isProven: true,
          fixes: [inTurn([[startAgain(start, { name: free, 'initial-cluster': list })]])],
        },
      ]
    }),
}
