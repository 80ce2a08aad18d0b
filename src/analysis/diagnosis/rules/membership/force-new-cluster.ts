import { formatNameList } from '../../../../base/text/name-list.ts'
import { sequentialJoinSteps } from '../../fixes/sequential-join.ts'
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
            fixText:
              'This is the intended effect of the flag. Do not restart the other members with their old data.',
            explains: broken,
            fixes: [],
          },
        ]
      }
      const names = formatNameList(gone.map((symptom) => symptom.machine))
      const ended = gone.map((symptom) => symptom.start)
      const steps = sequentialJoinSteps(facts, clusterId, ended).flat()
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
          fixText: `${isReturn ? 'Add' : 'Use that flag only once, after all other members have been stopped permanently. Now add'} ${names} again, one member at a time, with empty data directories.`,
          explains: [...gone, ...symptoms.filter(({ kind }) => kind === 'violated')],
          isProven: true,
          fixes: [{ kind: 'now', steps }],
        },
      ]
    }),
}
