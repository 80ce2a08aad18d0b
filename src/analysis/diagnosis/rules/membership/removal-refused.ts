import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import { mainLineage } from '../../facts/members.ts'
import { quorumOf } from '../../facts/quorum.ts'
import { leaverIn } from '../../facts/rejected-requests.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { inTurn, memberMove } from '../../fixes/fix.ts'
import { sayAt } from '../../symptom.ts'

/** A living member was to go while another one is dead: too few would be left. */
export const removalRefused: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'refused' || leaverIn(symptom.asked) === undefined) return []
    const { machine, at, seq, asked } = symptom
    const lineage = mainLineage(situation)
    const { missing, members } = quorumOf(situation, lineage)
    const dead = missing.find((one) => one.machine !== undefined && one.machine !== machine)
    const facts = { name: 'removal-refused', at, seq, explains: [symptom], isProven: true }
    if (dead?.machine === undefined) {
      const isLast = members.length === 1
      return [
        {
          ...facts,
          machine,
          sentence: `The cluster refused to take ${machine} off its list at ${sayAt(asked.at)}: ${isLast ? 'it is the only member' : 'too few would have been left that are there'}.`,
          remedy: isLast
            ? `Stop its etcd instead, or "member add" another machine before.`
            : `Ask once more now that all are there.`,
          cures: [],
        },
      ]
    }
    const hosts = situation.addresses.get(dead.machine) ?? []
    const remove: MemberChange = { kind: 'remove', member: dead.machine, hosts }
    return [
      {
        ...facts,
        machine: dead.machine,
        also: [machine],
        sentence: `The cluster refused to take ${machine} off its list at ${sayAt(asked.at)}: ${dead.machine} does not answer, and without ${machine}, too, there would be no majority.`,
        remedy: `First "member remove" the dead one, ${dead.machine}; then ${machine} can go.`,
        cures: [inTurn([[memberMove(situation, lineage, remove)]])],
      },
    ]
  })
