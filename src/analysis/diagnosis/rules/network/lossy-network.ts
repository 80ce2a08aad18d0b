import type { DiagnosisRule, Finding } from '../../rule.ts'
import { timingSymptoms } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** So many lost packets are noticed by a cluster: each is sent again a fifth of a second later. */
const MANY_LOST_PPM = 50_000

/** A link that loses packets makes heartbeats late. */
export const lossyNetwork: DiagnosisRule = {
  names: ['lossy-network'],
  detect(facts, symptoms) {
    const affected = timingSymptoms(symptoms)
    return facts.faults.flatMap(({ does, at, seq }): readonly Finding[] => {
      if (does.kind !== 'lose' || does.perMillion < MANY_LOST_PPM || affected.length === 0)
        return []
      const where =
        does.from === '*' && does.to === '*'
          ? 'between all machines'
          : `from ${does.from} to ${does.to}`
      return [
        {
          name: 'lossy-network',
          machine: does.from === '*' ? (affected[0]?.machine ?? '') : does.from,
          at,
          seq,
          sentence: `${does.perMillion / 10_000} % of all packets ${where.replaceAll('*', 'everybody')} have been lost since ${formatTime(at)}: heartbeats come late, and leaders are given up.`,
          problemKey: `${seq}`,
          remedy: 'Mend the network: look at cables, cards and the load of the hosts in between.',
          explains: affected,
          fixes: [{ kind: 'now', moves: [{ afterUs: 0, does: { kind: 'heal' } }] }],
        },
      ]
    })
  },
}
