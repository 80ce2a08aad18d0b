import { formatElapsed } from '../../../../base/text/format-time.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { runningEtcdsIn } from '../../facts/members.ts'
import { computeQuorum } from '../../facts/quorum.ts'
import { advice } from '../../fixes/fix.ts'
import { formatTimeoutFlags, MAX_HEARTBEAT_US } from '../../fixes/timeouts.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { timingSymptoms } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** Returns the active slow-disk faults. */
const listSlowedDisks = ({ faults }: RunFacts) =>
  faults.flatMap(({ action, at, seq }) =>
    action.kind === 'slow-disk' ? [{ machine: action.machine, byUs: action.byUs, at, seq }] : [],
  )

/** The fsync latency exceeds the heartbeat interval, which delays every write. */
export const slowDisk: DiagnosisRule = {
  names: ['slow-disk'],
  detect: (facts, symptoms) =>
    timingSymptoms(symptoms).flatMap((symptom): readonly Finding[] => {
      const { clusterId } = symptom
      const faults = listSlowedDisks(facts)
      const [fault] = faults
      const { machine, at, seq } = fault ?? symptom
      const members = runningEtcdsIn(facts, clusterId)
      const heartbeatUs = members[0]?.config.heartbeatUs ?? 0
      const fsyncUs = facts.fsyncUs + Math.max(0, ...faults.map(({ byUs }) => byUs))
      const slowed = [
        ...new Set([
          machine,
          ...faults.flatMap((one) => (one.byUs > heartbeatUs ? one.machine : [])),
        ]),
      ]
      const names = formatNameList(slowed)
      const isWarned = symptom.kind === 'slow' && facts.overloaded.has(machine)
      const since = fault === undefined ? '' : `Since ${formatTime(at)} `
      if (fsyncUs < 5 * heartbeatUs && !isWarned) return []
      const flags = formatTimeoutFlags(facts, Math.max(fsyncUs, 5 * heartbeatUs))
      const latencyNote = fsyncUs > heartbeatUs ? ` (up to ${formatElapsed(fsyncUs)})` : ''
      const own = members.find((start) => start.machine === machine)
      const quorum = computeQuorum(facts, clusterId)
      const isDispensable =
        symptom.kind === 'slow' &&
        symptom.call !== undefined &&
        quorum.needed <= members.length - slowed.length
      // A single-member cluster cannot lose its leader, so longer timeouts would not help.
      const stopgap =
        quorum.members.length === 1
          ? ''
          : own !== undefined && isDispensable
            ? ', and until then stop etcd there, because the other members have quorum without it'
            : heartbeatUs >= MAX_HEARTBEAT_US
              ? ''
              : `, and until then start every member with ${flags}`
      return [
        {
          name: 'slow-disk',
          isInjectedFault: true,
          machine,
          at,
          seq,
          causeText: `${since}${since === '' ? 'The' : 'the'} fsync latency on ${names}${latencyNote} ${since === '' ? 'exceeds' : 'has exceeded'} the heartbeat interval (${formatElapsed(heartbeatUs)}).`,
          explains: timingSymptoms(symptoms).filter((other) => other.clusterId === clusterId),
          fix: advice(`Give ${names} a fast, dedicated disk${stopgap}.`),
          fixParams: [stopgap],
        },
      ]
    }),
}
