import type { RunFacts, Start } from '../../facts/facts.ts'
import { lastOn } from '../../facts/members.ts'
import { inTurn, rejoinEmpty } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'
import { bringBack, formatMissing } from './missing-members.ts'

/** Somebody asks a member that is gone, while the others go on. */
export const memberGone: DiagnosisRule = {
  names: ['member-gone', 'partitioned'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'unanswered') return []
      const { machine, missing } = symptom
      const { at, seq, why } = missing
      const start = lastOn(facts, machine)
      if (why === 'removed' && start !== undefined) return [removedAsked(facts, symptom, start)]
      const moves = [{ kind: 'heal' } as const, ...bringBack(facts, missing)]
      return [
        {
          name: why === 'partitioned' ? 'partitioned' : 'member-gone',
          machine,
          at,
          seq,
          sentence: `${formatMissing(facts, { missing: [missing] })}. The others go on without it.`,
          remedy: `Ask another member meanwhile, and bring ${machine} back: with its disk it takes its old place by itself.`,
          explains: [symptom],
          fixes: [inTurn([moves])],
        },
      ]
    }),
}

/** Somebody asks a machine whose member was taken off the list. */
function removedAsked(
  facts: RunFacts,
  symptom: Extract<Symptom, { readonly kind: 'unanswered' }>,
  start: Start,
): Finding {
  const { machine, missing } = symptom
  const { at, seq } = missing
  return {
    name: 'member-gone',
    machine,
    at,
    seq,
    sentence: `${formatMissing(facts, { missing: [missing] })}. The others go on without it.`,
    remedyParams: [start.config.dataDir],
    remedy: `Ask one of the others. To have ${machine} back, "member add" it, empty its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing.`,
    explains: [symptom],
    fixes: [rejoinEmpty(facts, start.clusterId, start, 'not-at-all')],
  }
}
