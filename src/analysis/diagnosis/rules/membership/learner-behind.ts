import { mainClusterId, membersOf, ownerOf, runningOn } from '../../facts/members.ts'
import { inTurn } from '../../fixes/fix.ts'
import { formatStartAdvice, startNewcomer } from '../../fixes/start-added-member.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A learner may not vote before it has all that the leader has. */
export const learnerBehind: DiagnosisRule = {
  names: ['learner-behind'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'rejected') return []
      const { command } = symptom
      if (!/learner member which is in sync/.test(command.output)) return []
      const clusterId = mainClusterId(facts)
      const listed = membersOf(facts, clusterId).find(({ url }) => facts.learners.has(url))
      const machine = ownerOf(facts, listed?.url ?? '')
      const survivor = runningOn(facts, symptom.machine)
      if (listed === undefined || machine === undefined || survivor === undefined) return []
      const isThere = runningOn(facts, machine) !== undefined
      const { at, seq } = symptom
      const start = startNewcomer(facts, clusterId, survivor, { url: listed.url, machine })
      return [
        {
          name: 'learner-behind',
          machine,
          at,
          seq,
          sentence: isThere
            ? `${machine} was to vote at ${formatTime(at)}, and it had not yet got all that the leader has.`
            : `${machine} was to vote at ${formatTime(at)}, and no etcd has been started there yet.`,
          remedyParams: isThere ? [] : [listed.url],
          remedy: `${isThere ? '' : `${formatStartAdvice(machine, listed.url)} `}Promote it some seconds later, once it has caught up.`,
          explains: on(symptoms, symptom.machine, machine),
          isProven: true,
          fixes: isThere ? [inTurn([])] : start.fixes,
        },
      ]
    }),
}
