import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import { mainClusterId } from '../../facts/members.ts'
import { computeQuorum } from '../../facts/quorum.ts'
import { parseRemovedMember } from '../../facts/rejected-requests.ts'
import { fixFromSequence, memberCommand } from '../../fixes/fix.ts'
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
      const dead = missing.find(
        (member) => member.machine !== undefined && member.machine !== machine,
      )
      const common = {
        name: 'member-remove-rejected',
        at,
        seq,
        explains: [symptom],
        isProven: true,
      }
      if (dead?.machine === undefined) {
        const isLast = members.length === 1
        return [
          {
            ...common,
            machine,
            causeText: `The cluster rejected removing ${machine} at ${formatTime(request.at)}, because ${isLast ? 'it is the only member' : 'too few active members would have remained for quorum'}.`,
            fixParams: [isLast],
            fixText: isLast
              ? 'Stop etcd instead, or "member add" another machine first.'
              : 'Retry now that all members are active.',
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
          otherMachines: [machine],
          causeText: `The cluster rejected removing ${machine} at ${formatTime(request.at)}: ${dead.machine} is not responding, so the cluster would lose quorum without ${machine}.`,
          fixParams: [machine],
          fixText: `First "member remove" the failed member, ${dead.machine}, then remove ${machine}.`,
          fixes: [fixFromSequence([[memberCommand(facts, clusterId, remove)]])],
        },
      ]
    }),
}
