import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import { mainClusterId } from '../../facts/members.ts'
import { quorumOf } from '../../facts/quorum.ts'
import { leaverIn } from '../../facts/rejected-requests.ts'
import { inTurn, memberMove } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatTime } from '../../text.ts'

/** A living member was to go while another one is dead: too few would be left. */
export const removalRefused: DiagnosisRule = {
  names: ['member-remove-rejected'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'refused' || leaverIn(symptom.asked) === undefined) return []
      const { machine, at, seq, asked } = symptom
      const clusterId = mainClusterId(facts)
      const { missing, members } = quorumOf(facts, clusterId)
      const dead = missing.find((one) => one.machine !== undefined && one.machine !== machine)
      const common = { name: 'member-remove-rejected', at, seq, explains: [symptom], isProven: true }
      if (dead?.machine === undefined) {
        const isLast = members.length === 1
        return [
          {
            ...common,
            machine,
            sentence: `The cluster refused to take ${machine} off its list at ${formatTime(asked.at)}: ${isLast ? 'it is the only member' : 'too few would have been left that are there'}.`,
            remedyParams: [isLast],
            remedy: isLast
              ? `Stop its etcd instead, or "member add" another machine before.`
              : `Ask once more now that all are there.`,
            fixes: [],
          },
        ]
      }
      const hosts = facts.addresses.get(dead.machine) ?? []
      const remove: MemberChange = { kind: 'remove', member: dead.machine, hosts }
      return [
        {
          ...common,
          machine: dead.machine,
          also: [machine],
          sentence: `The cluster refused to take ${machine} off its list at ${formatTime(asked.at)}: ${dead.machine} does not answer, and without ${machine}, too, there would be no majority.`,
          remedyParams: [machine],
          remedy: `First "member remove" the dead one, ${dead.machine}; then ${machine} can go.`,
          fixes: [inTurn([[memberMove(facts, clusterId, remove)]])],
        },
      ]
    }),
}
