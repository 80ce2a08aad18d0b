import { mainLineage, membersOf, ownerOf, runningOn } from '../../facts/members.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { inTurn } from '../../fixes/fix.ts'
import { startNewcomer } from '../../fixes/start-added-member.ts'
import { on, sayAt } from '../../symptom.ts'

/** A learner may not vote before it has all that the leader has. */
export const learnerBehind: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'rejected') return []
    const { complaint } = symptom
    if (!/learner member which is in sync/.test(complaint.output)) return []
    const lineage = mainLineage(situation)
    const listed = membersOf(situation, lineage).find(({ url }) => situation.learners.has(url))
    const machine = ownerOf(situation, listed?.url ?? '')
    const survivor = runningOn(situation, symptom.machine)
    if (listed === undefined || machine === undefined || survivor === undefined) return []
    const isThere = runningOn(situation, machine) !== undefined
    const { at, seq } = symptom
    const start = startNewcomer(situation, lineage, survivor, { url: listed.url, machine })
    return [
      {
        name: 'learner-behind',
        machine,
        at,
        seq,
        sentence: isThere
          ? `${machine} was to vote at ${sayAt(at)}, and it had not yet got all that the leader has.`
          : `${machine} was to vote at ${sayAt(at)}, and no etcd has been started there yet.`,
        remedy: `${isThere ? '' : `${start.remedy.replace(/ Another address.*/, '')} `}Promote it some seconds later, once it has caught up.`,
        explains: on(symptoms, symptom.machine, machine),
        isProven: true,
        cures: isThere ? [inTurn([])] : start.cures,
      },
    ]
  })
