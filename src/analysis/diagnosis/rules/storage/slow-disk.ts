import { formatElapsed } from '../../../../base/text/format-time.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { runningIn } from '../../facts/members.ts'
import { quorumOf } from '../../facts/quorum.ts'
import { inTurn, stopEtcd } from '../../fixes/fix.ts'
import { restartWithTimeouts, timeoutFlags } from '../../fixes/timeouts.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { timingSymptoms } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** The disk that a step has slowed. */
const slowedDisk = ({ faults }: RunFacts) =>
  faults.flatMap(({ does, at, seq }) =>
    does.kind === 'slow-disk' ? [{ machine: does.machine, byUs: does.byUs, at, seq }] : [],
  )[0]

/** Every write waits for a disk that is slower than the heartbeat. */
export const slowDisk: DiagnosisRule = {
  names: ['slow-disk'],
  detect: (facts, symptoms) =>
    timingSymptoms(symptoms).flatMap((symptom): readonly Finding[] => {
      const { clusterId } = symptom
      const fault = slowedDisk(facts)
      const { machine, at, seq } = fault ?? symptom
      const syncUs = facts.syncUs + (fault?.byUs ?? 0)
      const members = runningIn(facts, clusterId)
      const heartbeatUs = members[0]?.config.heartbeatUs ?? 0
      const isWarned = symptom.kind === 'slow' && facts.overloaded.has(machine)
      const since = fault === undefined ? '' : `Since ${formatTime(at)} `
      if (syncUs < 5 * heartbeatUs && !isWarned) return []
      const [written, flags] = timeoutFlags(facts, Math.max(syncUs, 5 * heartbeatUs))
      const span = syncUs > heartbeatUs ? ` (up to ${formatElapsed(syncUs)})` : ''
      const own = members.find((start) => start.machine === machine)
      const isSpare =
        symptom.kind === 'slow' &&
        symptom.call !== undefined &&
        quorumOf(facts, clusterId).needed < members.length
      const advice: Pick<Finding, 'remedy' | 'remedyParams' | 'fixes'> =
        own !== undefined && isSpare
          ? {
              remedy: `Give ${machine} a fast disk that it shares with nobody. Until then, stop its etcd: the others go on without it.`,
              fixes: [inTurn([[stopEtcd(own)]])],
            }
          : {
              remedyParams: [flags],
              remedy: `Give etcd a fast disk that it shares with nobody. Until then, start every member with ${written}.`,
              fixes: [restartWithTimeouts(members, flags)],
            }
      return [
        {
          name: 'slow-disk',
          machine,
          at,
          seq,
          sentence: `${since}${since === '' ? 'The' : 'the'} disk of ${machine} ${since === '' ? 'needs' : 'has needed'} longer for a write${span} than the leader has between two heartbeats (${formatElapsed(heartbeatUs)}).`,
          explains: timingSymptoms(symptoms).filter((one) => one.clusterId === clusterId),
          ...advice,
        },
      ]
    }),
}
