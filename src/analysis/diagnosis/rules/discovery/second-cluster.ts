import { formatNameList } from '../../../../base/text/name-list.ts'
import type { Start } from '../../facts/facts.ts'
import { tokenOf } from '../../facts/separate-cluster.ts'
import { inTurn } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'

/** 0.4: a machine took the members behind its token for dead, and founded a second cluster beside them. */
export const secondCluster: DiagnosisRule = {
  names: ['second-cluster'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'apart' || facts.edition !== '0.4') return []
      const { machine, config, clusterId, at, seq } = symptom.start
      const running = facts.starts.filter(({ end }) => end === null)
      const first = running.find(
        (one) =>
          one.founded &&
          one.clusterId !== clusterId &&
          one.config.discovery !== '' &&
          tokenOf(one.config.discovery) === tokenOf(config.discovery),
      )
      if (first === undefined) return []
      const sideOf = (own: string): readonly Start[] => running.filter((one) => one.clusterId === own)
      const [old, young] = [sideOf(first.clusterId), sideOf(clusterId)]
      const [them, us] = [old, young].map((side) => formatNameList(side.map((one) => one.machine)))
      const bugs = [...new Set([...facts.bugs, ...facts.planted])]
      const why = bugs.length === 0 ? '' : ` The planted bug lets it do so: ${bugs.join(', ')}.`
      const all = young.map((one) => one.machine)
      return [
        {
          name: 'second-cluster',
          machine,
          also: all,
          at,
          seq,
          sentence: `${machine} reached nobody under its token and founded a second cluster, though the first one lives. Now ${them} are one cluster and ${us} another, and both take writes.${why}`,
          remedyParams: [all],
          mentionsBackup: true,
          remedy: `Mending the network leaves both alive. Copy what only ${us} ${all.length === 1 ? 'has' : 'have'}, then start ${all.length === 1 ? 'it' : 'them'} with empty disks: so they join the first cluster.`,
          explains: on(symptoms, ...all),
          isProven: true,
          fixes: [
            inTurn([
              [{ kind: 'heal' }],
              all.map((one) => ({ kind: 'crash', machine: one, disk: 'wiped' })),
              ...all.map((one) => [{ kind: 'boot', machine: one } as const]),
            ]),
          ],
        },
      ]
    }),
}
