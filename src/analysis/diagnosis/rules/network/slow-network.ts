import { formatElapsed } from '../../../../base/text/format-time.ts'
import type { Micros } from '../../../../base/time.ts'
import type { RunFacts, Start } from '../../facts/facts.ts'
import { runningIn } from '../../facts/members.ts'
import { restartWithTimeouts, timeoutFlags } from '../../fixes/timeouts.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { timingSymptoms } from '../../symptom.ts'

/** Messages take so long that a leader is given up before it is heard. */
export const slowNetwork: DiagnosisRule = {
  names: ['slow-network'],
  detect: (facts, symptoms) =>
    timingSymptoms(symptoms).flatMap((symptom): readonly Finding[] => {
      const { clusterId } = symptom
      const members = runningIn(facts, clusterId)
      const pairs = members.flatMap((one, place) =>
        members.slice(place + 1).map((other) => ({ one, other, us: roundTrip(facts, one, other) })),
      )
      const [slowest] = pairs.sort((a, b) => b.us - a.us)
      if (slowest === undefined) return []
      // A leader that is heard late, but steadily, only makes writes slow.
      const { config } = slowest.one
      const leastUs = symptom.kind === 'slow' ? config.electionUs / 2 : config.heartbeatUs
      if (slowest.us < leastUs) return []
      const { one, other, us } = slowest
      const { heartbeatUs, electionUs } = one.config
      const [written, flags] = timeoutFlags(facts, us)
      const fault = facts.faults.find(({ does }) => does.kind === 'slow')
      return [
        {
          name: 'slow-network',
          machine: one.machine,
          also: [other.machine],
          at: fault?.at ?? one.at,
          seq: fault?.seq ?? one.seq,
          sentence: `A message from ${one.machine} to ${other.machine} and back takes up to ${formatElapsed(us)}; heartbeats come every ${formatElapsed(heartbeatUs)}, and a leader that is not heard for ${formatElapsed(electionUs)} is given up.`,
          remedyParams: [flags],
          remedy: `Start every member with ${written}.`,
          explains: timingSymptoms(symptoms).filter((one) => one.clusterId === clusterId),
          fixes: [restartWithTimeouts(members, flags)],
        },
      ]
    }),
}

function roundTrip({ latencyUs, faults }: RunFacts, one: Start, other: Start): Micros {
  const [a, b] = [one.machine, other.machine]
  const slowed = faults.reduce((sum, { does }) => {
    if (does.kind !== 'slow') return sum
    const isOn = (from: string, to: string): boolean =>
      (does.from === '*' || does.from === from) && (does.to === '*' || does.to === to)
    return sum + (isOn(a, b) ? does.byUs : 0) + (isOn(b, a) ? does.byUs : 0)
  }, 0)
  return latencyUs(a, b) + latencyUs(b, a) + slowed
}
