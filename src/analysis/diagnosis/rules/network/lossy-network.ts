import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { stalledSymptoms, timingSymptoms } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/**
 * The loss rate at which a cluster is affected, given that each lost packet is retransmitted after
 * 200 ms.
 */
const HIGH_LOSS_PPM = 50_000

/** The loss rate at which members can fail to join, or to elect or follow a leader at all. */
const STALLING_LOSS_PPM = 500_000

/** Packet loss delays heartbeats. */
export const lossyNetwork: DiagnosisRule = {
  names: ['lossy-network'],
  detect(facts, symptoms) {
    return facts.faults.flatMap(({ action, at, seq }): readonly Finding[] => {
      if (action.kind !== 'packet-loss' || action.perMillion < HIGH_LOSS_PPM) return []
      const stalled = action.perMillion < STALLING_LOSS_PPM ? [] : stalledSymptoms(facts, symptoms)
      const affected = [...timingSymptoms(symptoms), ...stalled]
      if (affected.length === 0) return []
      const where =
        action.from === '*' && action.to === '*'
          ? 'between all machines'
          : `from ${action.from} to ${action.to}`
      return [
        {
          name: 'lossy-network',
          machine: action.from === '*' ? (affected[0]?.machine ?? '') : action.from,
          at,
          seq,
          causeText: `${action.perMillion / 10_000}% of packets ${where.replaceAll('*', 'any machine')} have been lost since ${formatTime(at)}. ${stalled.length > 0 ? 'Too few messages arrive for the members to work together' : 'Heartbeats arrive late, so followers start elections'}.`,
          problemKey: `${seq}`,
          fix: advice(
            'Repair the network: check the cables, the network cards and the load on intermediate hosts.',
          ),
          explains: affected,
        },
      ]
    })
  },
}
