import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { formatInitialCluster, parseInitialCluster } from '../../facts/flags.ts'
import { findMachineByUrl, hasServed } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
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
      const entries = parseInitialCluster(config.cluster)
      const name = entries.find(({ url }) => findMachineByUrl(facts, url) === machine)?.name
      const sharing = entries.filter((entry) => entry.name === name)
      const owners = new Set(sharing.flatMap(({ url }) => findMachineByUrl(facts, url) ?? []))
      if (!hasV3Api(facts.etcdVersion) || owners.size < 2) return []
      // Rename each duplicate entry after its machine. A machine that has already served clients
      // keeps its name.
      const renamed = entries.map((entry) => {
        const owner = findMachineByUrl(facts, entry.url)
        if (entry.name !== name || owner === undefined || hasServed(facts, owner)) return entry
        const isTaken = owner !== name && entries.some((other) => other.name === owner)
        return { ...entry, name: isTaken ? `${owner}-new` : owner }
      })
      const list = formatInitialCluster(renamed)
      return [
        {
          name: 'duplicate-name-in-initial-cluster',
          machine,
          at,
          seq,
          causeText: `On ${machine}, --initial-cluster uses the name "${name}" for ${formatNameList(sharing.map(({ url }) => url))}, so etcd treats them as one member with ${sharing.length} peer URLs.`,
          fixParams: [list],
          fix: advice(`Give each member its own --name, as in --initial-cluster=${list}.`),
          explains: symptomsOn(symptoms, machine),
          isProven: true,
        },
      ]
    }),
}
