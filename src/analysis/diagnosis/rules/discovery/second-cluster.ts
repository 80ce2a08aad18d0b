import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { EtcdStart } from '../../facts/facts.ts'
import { tokenOf } from '../../facts/separate-cluster.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

/**
 * etcd 0.4 split-brain: a machine assumed that the registered peers were dead and bootstrapped a
 * second cluster.
 */
export const secondCluster: DiagnosisRule = {
  names: ['second-cluster'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'separate-cluster' || hasV3Api(facts.etcdVersion)) return []
      const { machine, config, clusterId, at, seq } = symptom.start
      const running = facts.starts.filter(({ exit }) => exit === null)
      const first = running.find(
        (start) =>
          start.bootstrapped &&
          start.clusterId !== clusterId &&
          start.config.discovery !== '' &&
          tokenOf(start.config.discovery) === tokenOf(config.discovery),
      )
      if (first === undefined) return []
      const sideOf = (own: string): readonly EtcdStart[] =>
        running.filter((start) => start.clusterId === own)
      const [old, newer] = [sideOf(first.clusterId), sideOf(clusterId)]
      const [firstNames, secondNames] = [old, newer].map((side) =>
        formatNameList(side.map((start) => start.machine)),
      )
      const bugs = [...new Set([...facts.bugs, ...facts.injectedBugs])]
      const bugNote = bugs.length === 0 ? '' : ` An injected bug allowed this: ${bugs.join(', ')}.`
      const all = newer.map((start) => start.machine)
      return [
        {
          name: 'second-cluster',
          machine,
          otherMachines: all,
          at,
          seq,
          causeText: `${machine} could not reach any peer registered at the discovery URL and bootstrapped a second cluster while the first was still running. This is a split-brain: one cluster on ${firstNames} and another on ${secondNames} both accept writes.${bugNote}`,
          fixParams: [all],
          fix: advice(
            `Repairing the network does not merge the clusters, so back up the keys that exist only on ${secondNames}, then restart ${all.length === 1 ? 'it' : 'them'} with the data directory moved aside.`,
          ),
          explains: symptomsOn(symptoms, ...all),
          isProven: true,
        },
      ]
    }),
}
