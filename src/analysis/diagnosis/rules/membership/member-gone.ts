import type { Situation, Start } from '../../facts/facts.ts'
import { lastOn } from '../../facts/members.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { inTurn, joinAfresh } from '../../fixes/fix.ts'
import type { Symptom } from '../../symptom.ts'
import { bringBack, sayMissing } from './missing-members.ts'

/** Somebody asks a member that is gone, while the others go on. */
export const memberGone: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'unanswered') return []
    const { machine, missing } = symptom
    const { at, seq, why } = missing
    const start = lastOn(situation, machine)
    if (why === 'removed' && start !== undefined) return [removedAsked(situation, symptom, start)]
    const moves = [{ kind: 'heal' } as const, ...bringBack(situation, missing)]
    return [
      {
        name: why === 'cut-off' ? 'cut-off' : 'member-gone',
        machine,
        at,
        seq,
        sentence: `${sayMissing(situation, { missing: [missing] })}. The others go on without it.`,
        remedy: `Ask another member meanwhile, and bring ${machine} back: with its disk it takes its old place by itself.`,
        explains: [symptom],
        cures: [inTurn([moves])],
      },
    ]
  })

/** Somebody asks a machine whose member was taken off the list. */
function removedAsked(
  situation: Situation,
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
    sentence: `${sayMissing(situation, { missing: [missing] })}. The others go on without it.`,
    remedy: `Ask one of the others. To have ${machine} back, "member add" it, empty its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing.`,
    explains: [symptom],
    cures: [joinAfresh(situation, start.lineage, start, 'not-at-all')],
  }
}
