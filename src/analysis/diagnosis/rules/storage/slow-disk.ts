import { saySpan } from '../../../../base/text/format-time.ts'
import type { Situation } from '../../facts/facts.ts'
import { runningIn } from '../../facts/members.ts'
import { quorumOf } from '../../facts/quorum.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { inTurn, stopEtcd } from '../../fixes/fix.ts'
import { pace, withOtherPace } from '../../fixes/timeouts.ts'
import { restless, sayAt } from '../../symptom.ts'

/** The disk that a step has slowed. */
const slowedDisk = ({ faults }: Situation) =>
  faults.flatMap(({ does, at, seq }) =>
    does.kind === 'slow-disk' ? [{ machine: does.machine, byUs: does.byUs, at, seq }] : [],
  )[0]

/** Every write waits for a disk that is slower than the heartbeat. */
export const slowDisk: Suspect = (situation, symptoms) =>
  restless(symptoms).flatMap((symptom): readonly Finding[] => {
    const { lineage } = symptom
    const fault = slowedDisk(situation)
    const { machine, at, seq } = fault ?? symptom
    const syncUs = situation.syncUs + (fault?.byUs ?? 0)
    const members = runningIn(situation, lineage)
    const heartbeatUs = members[0]?.config.heartbeatUs ?? 0
    const isWarned = symptom.kind === 'slow' && situation.overloaded.has(machine)
    const since = fault === undefined ? '' : `Since ${sayAt(at)} `
    if (syncUs < 5 * heartbeatUs && !isWarned) return []
    const [written, flags] = pace(situation, Math.max(syncUs, 5 * heartbeatUs))
    const span = syncUs > heartbeatUs ? ` (up to ${saySpan(syncUs)})` : ''
    const own = members.find((start) => start.machine === machine)
    const isSpare =
      symptom.kind === 'slow' &&
      symptom.call !== undefined &&
      quorumOf(situation, lineage).needed < members.length
    const advice: Pick<Finding, 'remedy' | 'cures'> =
      own !== undefined && isSpare
        ? {
            remedy: `Give ${machine} a fast disk that it shares with nobody. Until then, stop its etcd: the others go on without it.`,
            cures: [inTurn([[stopEtcd(own)]])],
          }
        : {
            remedy: `Give etcd a fast disk that it shares with nobody. Until then, start every member with ${written}.`,
            cures: [withOtherPace(members, flags)],
          }
    return [
      {
        name: 'slow-disk',
        machine,
        at,
        seq,
        sentence: `${since}${since === '' ? 'The' : 'the'} disk of ${machine} ${since === '' ? 'needs' : 'has needed'} longer for a write${span} than the leader has between two heartbeats (${saySpan(heartbeatUs)}).`,
        explains: restless(symptoms).filter((one) => one.lineage === lineage),
        ...advice,
      },
    ]
  })
