import { hasV3Api } from '../../../../base/version.ts'
import { mainClusterId } from '../../facts/members.ts'
import { rejoinWithEmptyDisk } from '../../fixes/fix.ts'
import { isListed } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A member lost its data directory but is still in the member list. */
export const lostDisk: DiagnosisRule = {
  names: ['lost-disk'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const disk = facts.lostDisks.findLast(
        (wiped) => wiped.machine === machine && wiped.at < start.at,
      )
      const clusterId = mainClusterId(facts)
      const isKnown = isListed(facts, clusterId, start)
      if (disk === undefined || !isKnown || !hasV3Api(facts.etcdVersion)) return []
      const { at, seq } = disk
      return [
        {
          name: 'lost-disk',
          machine,
          at,
          seq,
          causeText: `${machine} lost its disk at ${formatTime(at)}. It is still in the member list, but no longer has the log that the other members expect it to have.`,
          fixParams: [start.config.dataDir],
          fixText: `Replace the member: "member remove" ${machine}, "member add" it again, clear its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing. Setting only that flag makes etcd panic.`,
          explains: symptomsOn(symptoms, machine),
          fixes: [rejoinWithEmptyDisk(facts, clusterId, start, 'old-id')],
        },
      ]
    }),
}
