import type { SimTime } from '../../../../base/time.ts'
import { seconds } from '../../../../base/time.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatFault, formatTime } from '../../text.ts'

/** A lease or TTL key expired although its holder tried to renew it, or outlived its TTL. */
export const lifetime: DiagnosisRule = {
  names: ['renewal-failed', 'lease-extended'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'lifetime') return []
      const { machine, at, seq, anomaly } = symptom
      const { subject, ttlSeconds, renewedAt } = anomaly
      const common = {
        machine,
        at,
        seq,
        explains: [symptom],
        problemKey: subject,
        fixParams: [subject],
      }
      const intro = `The TTL of ${subject} is ${ttlSeconds} s, and it was last renewed at ${formatTime(renewedAt)}.`
      const dueAt = renewedAt + seconds(ttlSeconds)
      if (anomaly.kind === 'extended') {
        const elections = facts.events.filter(
          ({ t, event }) => event.kind === 'raft.became-leader' && t > renewedAt && t < at,
        )
        if (elections.length === 0) return []
        return [
          {
            ...common,
            name: 'lease-extended',
            causeText: `${intro} It did not expire at ${formatTime(dueAt)}, because each new leader restarts the TTL of every lease, and a leader was elected at ${elections.map(({ t }) => formatTime(t)).join(', ')}.`,
            fix: advice(
              'Revoke a lease when you are done with it, instead of relying on it to expire on time.',
            ),
          },
        ]
      }
      const obstacles = findObstacles(facts, renewedAt, dueAt)
      const reason =
        obstacles.length === 0
          ? 'No later renewal succeeded'
          : `No later renewal succeeded, because of ${obstacles.join(' and ')}`
      return [
        {
          ...common,
          name: 'renewal-failed',
          causeText: `${intro} ${reason}, so it was due to expire at ${formatTime(dueAt)}.`,
          fix: advice(
            `The client on ${machine} must give up whatever it holds once a renewal is overdue, and should choose a TTL that outlasts the outages that it is to survive.`,
          ),
        },
      ]
    }),
}

/** Describes the first few faults that were active at any time between a renewal and the expiry. */
function findObstacles({ events }: RunFacts, from: SimTime, until: SimTime): readonly string[] {
  return events
    .flatMap(({ t, event }) => {
      if (event.kind !== 'action.applied' || t > until) return []
      const { action } = event
      const endsAt = 'durationUs' in action ? t + (action.durationUs ?? 0) : t
      const text = formatFault(action)
      return text === undefined || endsAt < from ? [] : [`${text} at ${formatTime(t)}`]
    })
    .slice(0, 3)
}
