import { formatElapsed } from '../../../../base/text/format-time.ts'
import type { Micros } from '../../../../base/time.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { runningEtcdsIn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { timeoutFlags } from '../../fixes/timeouts.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { timingSymptoms } from '../../symptom.ts'

/** Network latency is too high for the heartbeat interval and election timeout. */
export const slowNetwork: DiagnosisRule = {
  names: ['slow-network'],
  detect: (facts, symptoms) =>
    timingSymptoms(symptoms).flatMap((symptom): readonly Finding[] => {
      const { clusterId } = symptom
      const members = runningEtcdsIn(facts, clusterId)
      const pairs = members.flatMap((from, index) =>
        members.slice(index + 1).map((to) => ({ from, to, us: roundTrip(facts, from, to) })),
      )
      const [slowest] = pairs.sort((a, b) => b.us - a.us)
      if (slowest === undefined) return []
      // High but constant latency only slows down writes.
      const { config } = slowest.from
      const minUs = symptom.kind === 'slow' ? config.electionUs / 2 : config.heartbeatUs
      if (slowest.us < minUs) return []
      const { from, to, us } = slowest
      const { heartbeatUs, electionUs } = from.config
      const [formatted, flags] = timeoutFlags(facts, us)
      const fault = facts.faults.find(({ action }) => action.kind === 'delay')
      return [
        {
          name: 'slow-network',
          machine: from.machine,
          otherMachines: [to.machine],
          at: fault?.at ?? from.at,
          seq: fault?.seq ?? from.seq,
          causeText: `The round-trip time between ${from.machine} and ${to.machine} is up to ${formatElapsed(us)}, which is too long for a heartbeat interval of ${formatElapsed(heartbeatUs)} and an election timeout of ${formatElapsed(electionUs)}.`,
          fixParams: [flags],
          fix: advice(`Start every member with ${formatted}.`),
          explains: timingSymptoms(symptoms).filter((other) => other.clusterId === clusterId),
        },
      ]
    }),
}

function roundTrip({ latencyUs, faults }: RunFacts, from: EtcdStart, to: EtcdStart): Micros {
  const [a, b] = [from.machine, to.machine]
  const slowed = faults.reduce((sum, { action }) => {
    if (action.kind !== 'delay') return sum
    const isOn = (from: string, to: string): boolean =>
      (action.from === '*' || action.from === from) && (action.to === '*' || action.to === to)
    return sum + (isOn(a, b) ? action.byUs : 0) + (isOn(b, a) ? action.byUs : 0)
  }, 0)
  return latencyUs(a, b) + latencyUs(b, a) + slowed
}
