import { findMachineByUrl } from '../../facts/members.ts'
import { advice, newTokenCommand } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

/** The discovery URL points at a machine that needs the same URL to bootstrap. */
export const discoveryOnMember: DiagnosisRule = {
  names: ['discovery-on-member'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'exited' && symptom.kind !== 'waiting') return []
      const { machine, start } = symptom
      const { discovery } = start.config
      const owner = discovery === '' ? undefined : findMachineByUrl(facts, discovery)
      const isToJoin = facts.starts.some(
        (other) => other.machine === owner && other.config.discovery === discovery,
      )
      if (owner === undefined || !isToJoin) return []
      return [
        {
          name: 'discovery-on-member',
          machine,
          at: start.at,
          seq: start.seq,
          causeText: `The discovery URL points at ${owner}, which needs the same URL to bootstrap. It cannot serve discovery requests until the cluster exists.`,
          problemKey: owner,
          fix: advice(
            `Use the public discovery service ("${newTokenCommand(facts)}"), or a separate etcd cluster that is already running.`,
          ),
          explains: symptomsOn(symptoms, machine),
          isProven: true,
        },
      ]
    }),
}
