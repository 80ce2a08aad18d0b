import { lastOn, mainClusterId } from '../../facts/members.ts'
import { rejoinEmpty } from '../../fixes/fix.ts'
import { isListed } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** The id on the disk was removed: it is never let in again. */
export const removedMember: DiagnosisRule = {
  names: ['removed-member'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap((symptom): readonly Finding[] => {
      const { machine } = symptom
      const start = lastOn(facts, machine) ?? symptom.start
      const removed = facts.lists.get(start.clusterId)?.get(start.id)?.removed
      const isForced = facts.starts.some(
        (one) => one.machine === removed?.by && one.config.traits.includes('forced'),
      )
      if (removed == null || isForced || start.config.onDisk !== start.id) return []
      const { at, seq } = removed
      const clusterId = mainClusterId(facts)
      const isBack = isListed(facts, clusterId, start)
      return [
        {
          name: 'removed-member',
          machine,
          at,
          seq,
          sentence: `${machine} still has the data of the member that was removed at ${formatTime(at)}, and a removed member is never let in again.`,
          remedyParams: [start.config.dataDir, isBack],
          remedy: `Empty the data directory of ${machine} (${start.config.dataDir}) and start it once more${isBack ? '' : ', after "member add"'}.`,
          explains: on(symptoms, machine),
          isProven: true,
          fixes: [rejoinEmpty(facts, clusterId, start, isBack ? 'anew' : 'not-at-all')],
        },
      ]
    }),
}
