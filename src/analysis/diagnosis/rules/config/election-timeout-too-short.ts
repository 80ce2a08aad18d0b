import { formatElapsed } from '../../../../base/text/format-time.ts'
import { inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** Heartbeats that come later than a leader is waited for: everybody stands for election again and again. */
export const electionTooSoon: DiagnosisRule = {
  names: ['election-timeout-too-short'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'unsteady') return []
      const members = facts.starts.filter(
        ({ clusterId, end }) => clusterId === symptom.clusterId && end === null,
      )
      const start = members.find(({ config }) => config.electionUs < 3 * config.heartbeatUs)
      if (start === undefined) return []
      const { heartbeatUs, electionUs } = start.config
      const flag = facts.edition === '0.4' ? 'peer-election-timeout' : 'election-timeout'
      const value = `${(heartbeatUs / 1000) * 10}`
      return [
        {
          name: 'election-timeout-too-short',
          machine: start.machine,
          at: start.at,
          seq: start.seq,
          sentence: `A leader that is not heard for ${formatElapsed(electionUs)} is given up, and its heartbeats come every ${formatElapsed(heartbeatUs)} only.`,
          remedyParams: [value],
          problemKey: `${heartbeatUs} ${electionUs}`,
          remedy: `Write ${flag}: ${value} on every machine: ten heartbeats.`,
          explains: symptoms.filter((one) => one.kind === 'unsteady' || one.kind === 'slow'),
          isProven: true,
          fixes: [inTurn([members.map((one) => startAgain(one, { [flag]: value }))])],
        },
      ]
    }),
}
