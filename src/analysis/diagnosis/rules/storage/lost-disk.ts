import { mainLineage } from '../../facts/members.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { joinAfresh } from '../../fixes/fix.ts'
import { isListed } from '../../fixes/sequential-join.ts'
import { endings, on, sayAt } from '../../symptom.ts'

/** The others know a member that knows nothing any more. */
export const lostDisk: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const disk = situation.lostDisks.findLast((one) => one.machine === machine && one.at < start.at)
    const lineage = mainLineage(situation)
    const isKnown = isListed(situation, lineage, start)
    if (disk === undefined || !isKnown || situation.edition === '0.4') return []
    const { at, seq } = disk
    return [
      {
        name: 'lost-disk',
        machine,
        at,
        seq,
        sentence: `${machine} lost its disk at ${sayAt(at)}. The others expect the member that it was, and it remembers nothing.`,
        remedy: `"member remove" ${machine}, "member add" it again, empty its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing. That flag alone ends in a panic.`,
        explains: on(symptoms, machine),
        cures: [joinAfresh(situation, lineage, start, 'as-itself')],
      },
    ]
  })
