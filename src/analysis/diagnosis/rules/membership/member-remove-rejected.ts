import { mainClusterId, membersAt } from '../../facts/members.ts'
import { computeQuorum } from '../../facts/quorum.ts'
import { parseRemovedMember } from '../../facts/rejected-requests.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatTime } from '../../text.ts'

/**
 * The strict reconfiguration check rejected `member remove` because the remaining members would not
 * have quorum.
 */
export const memberRemoveRejected: DiagnosisRule = {
  names: ['member-remove-rejected'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'request-failed' || parseRemovedMember(symptom.request) === undefined)
        return []
      const { machine, at, seq, request } = symptom
      const clusterId = mainClusterId(facts)
      const { missing, members } = computeQuorum(facts, clusterId)
      // The cause describes the cluster at the time of the request, and the fix its present state.
      const dead = missing.find(
        (member) =>
          member.machine !== undefined && member.machine !== machine && member.seq < request.seq,
      )
      const common = {
        name: 'member-remove-rejected',
        isNormalDuringSetup: true,
        at,
        seq,
        explains: [symptom],
        isProven: true,
      }
      if (dead?.machine === undefined) {
        const isLast = members.length === 1
        const listed = membersAt(facts, clusterId, request)
        const wasLast = listed.filter(({ id }) => !facts.learners.has(id)).length === 1
        return [
          {
            ...common,
            machine,
            causeText: `The cluster rejected removing ${machine} at ${formatTime(request.at)}, because ${wasLast ? 'it was the only member' : 'too few active members would have remained for quorum'}.`,
            fixParams: [isLast],
            fix: advice(
              isLast
                ? 'Stop etcd instead, or "member add" another machine first.'
                : 'Retry when all members are active.',
            ),
          },
        ]
      }
      const isLost = dead.reason === 'disk-lost'
      return [
        {
          ...common,
          machine: dead.machine,
          otherMachines: [machine],
          causeText: `The cluster rejected removing ${machine} at ${formatTime(request.at)}: ${dead.machine} is not responding, so the cluster would lose quorum without ${machine}.`,
          fixParams: [machine],
          fix: advice(
            `First ${isLost ? `"member remove" the failed member, ${dead.machine}` : `bring ${dead.machine} back`}, then remove ${machine}.`,
          ),
        },
      ]
    }),
}
