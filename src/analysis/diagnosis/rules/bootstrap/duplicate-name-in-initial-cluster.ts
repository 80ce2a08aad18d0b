import { hasV3Api } from '../../../../base/version.ts'
import { findMachineByUrl } from '../../facts/members.ts'
import { fixFromSequence, startEtcdAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

/**
 * `--initial-cluster` uses one name for two machines, which etcd 3.4 reads as one member with two
 * peer URLs.
 */
export const duplicateNameInInitialCluster: DiagnosisRule = {
  names: ['duplicate-name-in-initial-cluster'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const pairs = config.cluster.split(',').map((pair) => pair.split('='))
      const own = pairs.find(([, url = '']) => config.peerUrls.includes(url))
      const [name = ''] = own ?? []
      const other = pairs.find(([candidate, url = '']) => {
        const owner = findMachineByUrl(facts, url)
        return candidate === name && owner !== undefined && owner !== machine
      })
      if (!hasV3Api(facts.etcdVersion) || own === undefined || other === undefined) return []
      const free = pairs.some(([candidate]) => candidate === machine) ? `${machine}-new` : machine
      const list = pairs.map((pair) => (pair === own ? [free, pair[1]] : pair).join('=')).join(',')
      return [
        {
          name: 'duplicate-name-in-initial-cluster',
          machine,
          at,
          seq,
          causeText: `On ${machine}, --initial-cluster uses the name "${name}" for both ${other[1]} and ${own[1]}, so etcd treats them as one member with two peer URLs.`,
          fixParams: [free, list],
          fixText: `Give ${machine} a unique name: --name=${free} and --initial-cluster=${list}.`,
          explains: symptomsOn(symptoms, machine),
          isProven: true,
          fixes: [
            fixFromSequence([[startEtcdAgain(start, { name: free, 'initial-cluster': list })]]),
          ],
        },
      ]
    }),
}
