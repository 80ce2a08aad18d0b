import { lastEtcdOn } from '../../facts/members.ts'
import { chooseRunbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A data directory holds the ID of a removed member, which can never rejoin. */
export const removedMember: DiagnosisRule = {
  names: ['removed-member'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap((symptom): readonly Finding[] => {
      const { machine } = symptom
      const start = lastEtcdOn(facts, machine) ?? symptom.start
      const removed = facts.memberLists.get(start.clusterId)?.get(start.id)?.removed
      const isForced = facts.starts.some(
        (other) =>
          other.machine === removed?.by && other.config.traits.includes('force-new-cluster'),
      )
      if (removed == null || isForced || start.config.storedMemberId !== start.id) return []
      const { at, seq } = removed

      return [
        {
          name: 'removed-member',
          machine,
          at,
          seq,
          causeText: `${machine} still has the data directory of the member that was removed at ${formatTime(at)}, and a removed member ID can never rejoin.`,
          fix: chooseRunbook(facts, machine),
          explains: symptomsOn(symptoms, machine),
          isProven: true,
        },
      ]
    }),
}
