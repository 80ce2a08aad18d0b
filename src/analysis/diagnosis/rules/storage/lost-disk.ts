import { mainClusterId } from '../../facts/members.ts'
import { rejoinEmpty } from '../../fixes/fix.ts'
import { isListed } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** The others know a member that knows nothing any more. */
export const lostDisk: DiagnosisRule = {
  names: ['lost-disk'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const disk = facts.lostDisks.findLast((one) => one.machine === machine && one.at < start.at)
      const clusterId = mainClusterId(facts)
      const isKnown = isListed(facts, clusterId, start)
      if (disk === undefined || !isKnown || facts.edition === '0.4') return []
      const { at, seq } = disk
      return [
        {
          name: 'lost-disk',
          machine,
          at,
          seq,
          sentence: `${machine} lost its disk at ${formatTime(at)}. The others expect the member that it was, and it remembers nothing.`,
          remedyParams: [start.config.dataDir],
          remedy: `"member remove" ${machine}, "member add" it again, empty its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing. That flag alone ends in a panic.`,
          explains: on(symptoms, machine),
          fixes: [rejoinEmpty(facts, clusterId, start, 'as-itself')],
        },
      ]
    }),
}
