import { findMachineByUrl, mainClusterId, membersOf, runningEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A learner cannot be promoted until it has caught up with the leader's log. */
export const learnerNotReady: DiagnosisRule = {
  names: ['learner-not-ready'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'command-failed') return []
      const { command } = symptom
      if (!/learner member which is in sync/.test(command.output)) return []
      const clusterId = mainClusterId(facts)
      const listed = membersOf(facts, clusterId).find(({ id }) => facts.learners.has(id))
      const machine = findMachineByUrl(facts, listed?.url ?? '')
      const survivor = runningEtcdOn(facts, symptom.machine)
      if (listed === undefined || machine === undefined || survivor === undefined) return []
      const hasStarted = runningEtcdOn(facts, machine) !== undefined
      const { at, seq } = symptom

      return [
        {
          name: 'learner-not-ready',
          machine,
          at,
          seq,
          causeText: hasStarted
            ? `${machine} could not be promoted at ${formatTime(at)}, because the learner had not caught up with the leader's log.`
            : `${machine} could not be promoted at ${formatTime(at)}, because the learner has not been started.`,

          fix: advice(
            `${hasStarted ? 'Wait' : `Start etcd on ${machine} with --initial-cluster-state=existing, wait`} a few seconds for it to catch up, then promote it.`,
          ),
          explains: symptomsOn(symptoms, symptom.machine, machine),
          isProven: true,
        },
      ]
    }),
}
