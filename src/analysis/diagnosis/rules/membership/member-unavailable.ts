import type { RunFacts } from '../../facts/facts.ts'
import { lastEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'
import { formatMissing } from './missing-members.ts'

/** A client sends a request to an unavailable member while the rest of the cluster has quorum. */
export const memberUnavailable: DiagnosisRule = {
  names: ['member-unavailable', 'partitioned'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'member-unavailable') return []
      const { machine, missing } = symptom
      const { at, seq, reason } = missing
      const start = lastEtcdOn(facts, machine)
      if (reason === 'removed' && start !== undefined)
        return [describeRemovedMember(facts, symptom)]

      return [
        {
          name: reason === 'partitioned' ? 'partitioned' : 'member-unavailable',
          isInjectedFault: reason === 'partitioned',
          machine,
          at,
          seq,
          causeText: `${formatMissing(facts, { missing: [missing] })}. The other members still have quorum.`,
          fix: advice(
            `Send requests to another member, and bring ${machine} back with its data directory.`,
          ),
          explains: [symptom],
        },
      ]
    }),
}

/** Describes a request to a machine whose member was removed from the cluster. */
function describeRemovedMember(
  facts: RunFacts,
  symptom: Extract<Symptom, { readonly kind: 'member-unavailable' }>,
): Finding {
  const { machine, missing } = symptom
  const { at, seq } = missing
  return {
    name: 'member-unavailable',
    machine,
    at,
    seq,
    causeText: `${formatMissing(facts, { missing: [missing] })}. The other members still have quorum.`,
    fixParams: ['removed'],
    fix: advice(`Send requests to another member, or add ${machine} again.`),
    explains: [symptom],
  }
}
