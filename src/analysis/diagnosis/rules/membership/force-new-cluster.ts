import { formatNameList } from '../../../../base/text/name-list.ts'
import { advice } from '../../fixes/fix.ts'
import { runbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/**
 * `--force-new-cluster` removed the other members, which lost committed entries or made those
 * members exit.
 */
export const forceNewCluster: DiagnosisRule = {
  names: ['force-new-cluster-single', 'force-new-cluster-split'],
  detect: (facts, symptoms) =>
    facts.starts.flatMap((start): readonly Finding[] => {
      const { machine, at, seq, config, clusterId } = start
      if (!config.traits.includes('force-new-cluster')) return []
      const removedMembers = [...(facts.memberLists.get(clusterId)?.values() ?? [])].filter(
        ({ removed }) =>
          removed?.by === machine &&
          removed.at >= at &&
          (start.exit === null || removed.at <= start.exit.at),
      )
      const gone = exitSymptoms(symptoms).filter(
        (symptom) => removedMembers.some(({ id }) => id === symptom.start.id) && symptom.at >= at,
      )
      const broken = symptoms.filter((symptom) => symptom.kind === 'violated' && symptom.at >= at)
      if (gone.length === 0) {
        return [
          {
            name: 'force-new-cluster-single',
            machine,
            at,
            seq,
            causeText: `${machine} was started with --force-new-cluster at ${formatTime(at)}. It is now a single-member cluster, and entries that the other members committed without it are lost.`,
            fix: advice(
              'Keep the data directories of the other members, which hold the only copies of those entries.',
            ),
            explains: [
              ...broken,
              ...symptoms.filter(
                (symptom) =>
                  symptom.kind === 'unhealthy' && symptom.problem.kind === 'stranded-keys',
              ),
            ],
          },
        ]
      }
      const names = formatNameList(gone.map((symptom) => symptom.machine))
      const ended = gone.map((symptom) => symptom.start)

      const isReturn = ended.every((other) => other.at > at)
      return [
        {
          name: 'force-new-cluster-split',
          machine,
          at,
          seq,
          causeText: isReturn
            ? `${machine} was started with --force-new-cluster at ${formatTime(at)}, which removed ${names} from the member list. ${gone.length === 1 ? 'That member has' : 'Those members have'} since restarted with old data and cannot rejoin.`
            : `${machine} was started with --force-new-cluster at ${formatTime(at)} while etcd was still running on ${names}. That removed them from the member list, so they shut down.`,
          fixParams: [isReturn, gone.map((symptom) => symptom.machine)],
          fix: runbook('rejoin-after-split-brain', gone[0]?.machine ?? machine),
          explains: [...gone, ...symptoms.filter(({ kind }) => kind === 'violated')],
          isProven: true,
        },
      ]
    }),
}
