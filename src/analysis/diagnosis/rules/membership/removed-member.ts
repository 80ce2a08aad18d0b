import { lastOn, mainLineage } from '../../facts/members.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { joinAfresh } from '../../fixes/fix.ts'
import { isListed } from '../../fixes/sequential-join.ts'
import { endings, on, sayAt } from '../../symptom.ts'

/** The id on the disk was removed: it is never let in again. */
export const removedMember: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap((symptom): readonly Finding[] => {
    const { machine } = symptom
    const start = lastOn(situation, machine) ?? symptom.start
    const removed = situation.lists.get(start.lineage)?.get(start.id)?.removed
    const isForced = situation.starts.some(
      (one) => one.machine === removed?.by && one.config.traits.includes('forced'),
    )
    if (removed == null || isForced || start.config.onDisk !== start.id) return []
    const { at, seq } = removed
    const lineage = mainLineage(situation)
    const isBack = isListed(situation, lineage, start)
    return [
      {
        name: 'removed-member',
        machine,
        at,
        seq,
        sentence: `${machine} still has the data of the member that was removed at ${sayAt(at)}, and a removed member is never let in again.`,
        remedy: `Empty the data directory of ${machine} (${start.config.dataDir}) and start it once more${isBack ? '' : ', after "member add"'}.`,
        explains: on(symptoms, machine),
        isProven: true,
        cures: [joinAfresh(situation, lineage, start, isBack ? 'anew' : 'not-at-all')],
      },
    ]
  })
