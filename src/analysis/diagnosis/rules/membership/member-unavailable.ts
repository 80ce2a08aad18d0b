import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { lastEtcdOn } from '../../facts/members.ts'
import { fixFromSequence, rejoinWithEmptyDisk } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'
import { formatMissing, recoveryActions } from './missing-members.ts'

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
        return [describeRemovedMember(facts, symptom, start)]
      const steps = [{ kind: 'heal' } as const, ...recoveryActions(facts, missing)]
      return [
        {
          name: reason === 'partitioned' ? 'partitioned' : 'member-unavailable',
          machine,
          at,
          seq,
          causeText: `${formatMissing(facts, { missing: [missing] })}. The other members still have quorum.`,
          fixText: `Send requests to another member, and bring ${machine} back. With its data directory intact, it rejoins automatically.`,
          explains: [symptom],
          fixes: [fixFromSequence([steps])],
        },
      ]
    }),
}

/** Describes a request to a machine whose member was removed from the cluster. */
function describeRemovedMember(
  facts: RunFacts,
  symptom: Extract<Symptom, { readonly kind: 'member-unavailable' }>,
  start: EtcdStart,
): Finding {
  const { machine, missing } = symptom
  const { at, seq } = missing
  return {
    name: 'member-unavailable',
    machine,
    at,
    seq,
    causeText: `${formatMissing(facts, { missing: [missing] })}. The other members still have quorum.`,
    fixParams: [start.config.dataDir],
    fixText: `Send requests to another member. To bring ${machine} back, "member add" it, clear its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing.`,
    explains: [symptom],
    fixes: [rejoinWithEmptyDisk(facts, start.clusterId, start, 'absent')],
  }
}
