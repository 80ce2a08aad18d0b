import { formatElapsed } from '../../../../base/text/format-time.ts'
import type { Micros } from '../../../../base/time.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { intendedWith } from '../../facts/intended.ts'
import { etcdMachines, lastEtcdOn, runningEtcdsIn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { formatTimeoutFlags, MAX_HEARTBEAT_US } from '../../fixes/timeouts.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { type Symptom, stalledSymptoms, timingSymptoms } from '../../symptom.ts'

/** Network latency is too high for the heartbeat interval and election timeout. */
export const slowNetwork: DiagnosisRule = {
  names: ['slow-network'],
  detect(facts, symptoms) {
    // Latency does not explain why members wait for a peer that they cannot dial at all.
    const stalled = facts.blocked.size > 0 ? [] : stalledSymptoms(facts, symptoms)
    const affected = [...timingSymptoms(symptoms), ...stalled].flatMap((symptom) => {
      const link = findSlowestLink(facts, symptom)
      return link !== undefined && link.us >= minRoundTripUs(facts, symptom, link.from)
        ? { symptom, ...link }
        : []
    })
    const [slowest] = affected.toSorted((a, b) => b.us - a.us)
    if (slowest === undefined) return []
    const { from, to, us } = slowest
    const { heartbeatUs, electionUs } = from.config
    // etcd 0.4 has one heartbeat interval for a request to a peer, which may first need a connection.
    const wantedUs = hasV3Api(facts.etcdVersion) ? us : 2 * us
    const flags = formatTimeoutFlags(facts, wantedUs)
    const isTunable =
      wantedUs <= MAX_HEARTBEAT_US && (wantedUs > heartbeatUs || 10 * wantedUs > electionUs)
    const fault = facts.faults.find(({ action }) => action.kind === 'delay')
    const finding: Finding = {
      name: 'slow-network',
      machine: from.machine,
      otherMachines: [to.machine],
      at: fault?.at ?? from.at,
      seq: fault?.seq ?? from.seq,
      causeText: `The round-trip time between ${from.machine} and ${to.machine} is up to ${formatElapsed(us)}, which is too long for a heartbeat interval of ${formatElapsed(heartbeatUs)} and an election timeout of ${formatElapsed(electionUs)}.`,
      fixParams: [flags],
      fix: advice(
        isTunable ? `Start every member with ${flags}.` : 'Reduce the latency between the members.',
      ),
      explains: affected.map(({ symptom }) => symptom),
    }
    return [finding]
  },
}

/** Returns the shortest round-trip time that can cause a symptom. */
function minRoundTripUs(
  { etcdVersion }: RunFacts,
  { kind }: Symptom,
  { config }: EtcdStart,
): Micros {
  // High but constant latency only slows down writes.
  if (kind === 'slow') return config.electionUs / 2
  return kind === 'frequent-elections' || !hasV3Api(etcdVersion)
    ? config.heartbeatUs
    : config.electionUs
}

/** Looks at the symptom's cluster, and at the machines that have failed to join it. */
function findSlowestLink(facts: RunFacts, symptom: Symptom) {
  const members =
    symptom.kind === 'slow' || symptom.kind === 'frequent-elections'
      ? runningEtcdsIn(facts, symptom.clusterId)
      : (hasV3Api(facts.etcdVersion)
          ? intendedWith(facts, symptom.machine)
          : etcdMachines(facts)
        ).flatMap((machine) => lastEtcdOn(facts, machine) ?? [])
  return members
    .flatMap((from, index) =>
      members.slice(index + 1).map((to) => ({ from, to, us: roundTrip(facts, from, to) })),
    )
    .sort((a, b) => b.us - a.us)[0]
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
