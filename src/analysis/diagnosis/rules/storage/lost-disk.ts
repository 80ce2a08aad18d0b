import { hasV3Api } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { isListed, mainClusterId } from '../../facts/members.ts'
import { chooseRunbook } from '../../fixes/runbooks.ts'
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
      return [
        { machine, explains: symptomsOn(symptoms, machine), ...describeLostDisk(facts, machine) },
      ]
    }),
}

export function describeLostDisk(
  facts: RunFacts,
  machine: string,
): Omit<Finding, 'machine' | 'explains'> {
  const { at = 0, seq = 0 } = facts.lostDisks.findLast((disk) => disk.machine === machine) ?? {}
  return {
    name: 'lost-disk',
    at,
    seq,
    causeText: `${machine} lost its disk at ${formatTime(at)}. It is still in the member list, but no longer has the log that the other members expect it to have.`,
    fix: chooseRunbook(facts, machine),
  }
}
