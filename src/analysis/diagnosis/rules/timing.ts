// Rules for slow disks, slow or lossy networks, short timeouts and wrong clocks.

import { formatElapsed } from '../../../base/text/format-time.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { type Micros, seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../facts/facts.ts'
import { intendedWith } from '../facts/intended.ts'
import {
  etcdMachines,
  lastEtcdOn,
  machinesOf,
  runningEtcdOn,
  runningEtcdsIn,
} from '../facts/members.ts'
import { computeQuorum } from '../facts/quorum.ts'
import { advice, formatTimeoutFlags, MAX_HEARTBEAT_US } from '../fixes/fix.ts'
import { isOneOf } from '../one-of.ts'
import { type DiagnosisRule, perSymptom } from '../rule.ts'
import { cite } from '../statement.ts'
import { isFailedJoin, type Symptom, stalledSymptoms, symptomsOfKind } from '../symptom.ts'

const timingSymptoms = (symptoms: readonly Symptom[]) =>
  symptomsOfKind(symptoms, 'frequent-elections', 'slow')

/** The election timeout is too short for the heartbeat interval, so followers keep starting elections. */
export const electionTimeoutTooShort = perSymptom(
  ['frequent-elections'],
  ({ clusterId }, facts, symptoms) => {
    const start = runningEtcdsIn(facts, clusterId).find(
      ({ config }) => config.electionUs < 3 * config.heartbeatUs,
    )
    if (start === undefined) return undefined
    const { heartbeatUs, electionUs } = start.config
    const flag = hasV3Api(facts.etcdVersion) ? 'election-timeout' : 'peer-election-timeout'
    return {
      name: 'election-timeout-too-short',
      machine: start.machine,
      cause: cite(
        start,
      )`The election timeout (${formatElapsed(electionUs)}) is too short for the heartbeat interval (${formatElapsed(heartbeatUs)}), so followers start elections while the leader is healthy.`,
      problemKey: `${heartbeatUs} ${electionUs}`,
      fix: advice(
        `Set ${flag}: ${(heartbeatUs / 1000) * 10} on every machine, which is ten heartbeat intervals.`,
      ),
      explains: [...timingSymptoms(symptoms), ...symptoms.filter(isFailedJoin)],
      isProven: true,
    }
  },
)

/** The fsync latency exceeds the heartbeat interval, which delays every write. */
export const slowDisk = perSymptom(['frequent-elections', 'slow'], (symptom, facts, symptoms) => {
  const { clusterId } = symptom
  const members = runningEtcdsIn(facts, clusterId)
  const heartbeatUs = members[0]?.config.heartbeatUs ?? 0
  const faults = facts.faults
    .flatMap(({ action, ...fact }) =>
      action.kind === 'slow-disk' ? { ...fact, machine: action.machine, byUs: action.byUs } : [],
    )
    .filter(
      ({ machine, byUs }) =>
        machinesOf(members).includes(machine) && facts.fsyncUs + byUs > heartbeatUs,
    )
  const [fault] = faults
  const { machine } = fault ?? symptom
  const fsyncUs = facts.fsyncUs + Math.max(0, ...faults.map(({ byUs }) => byUs))
  const isWarned = symptom.kind === 'slow' && facts.overloaded.has(machine)
  if (fsyncUs <= heartbeatUs || (fsyncUs < 5 * heartbeatUs && !isWarned)) return undefined
  const slowed = fault === undefined ? [machine] : machinesOf(faults)
  const names = formatNameList(slowed)
  const quorum = computeQuorum(facts, clusterId)
  const isDispensable =
    symptom.kind === 'slow' &&
    symptom.call !== undefined &&
    quorum.needed <= members.length - slowed.length
  // A single-member cluster cannot lose its leader, so longer timeouts would not help.
  const canTune = quorum.members.length > 1 && heartbeatUs < MAX_HEARTBEAT_US
  const tuning = canTune
    ? `, and until then start every member with ${formatTimeoutFlags(facts, Math.max(fsyncUs, 5 * heartbeatUs))}`
    : ''
  const latency = `fsync latency on ${names} (up to ${formatElapsed(fsyncUs)})`
  return {
    name: 'slow-disk',
    isInjectedFault: fault !== undefined,
    machine,
    cause:
      fault === undefined
        ? cite(
            symptom,
          )`The ${latency} exceeds the heartbeat interval (${formatElapsed(heartbeatUs)}).`
        : cite(
            fault,
            ...faults,
          )`Since ${faults.at(-1) ?? fault} the ${latency} has exceeded the heartbeat interval (${formatElapsed(heartbeatUs)}).`,
    explains: timingSymptoms(symptoms).filter((other) => other.clusterId === clusterId),
    fix: advice(
      `Give ${names} a fast, dedicated disk${isDispensable ? ', and until then stop etcd there, because the other members have quorum without it' : tuning}.`,
    ),
  }
})

/** Network latency is too high for the heartbeat interval and election timeout. */
export const slowNetwork: DiagnosisRule = (facts, symptoms) => {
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
  const { from, to, us, delays } = slowest
  const { heartbeatUs, electionUs } = from.config
  // etcd 0.4 has one heartbeat interval for a request to a peer, which may first need a connection.
  const wantedUs = hasV3Api(facts.etcdVersion) ? us : 2 * us
  const isTunable =
    wantedUs <= MAX_HEARTBEAT_US && (wantedUs > heartbeatUs || 10 * wantedUs > electionUs)
  return [
    {
      name: 'slow-network',
      machine: from.machine,
      otherMachines: [to.machine],
      cause: cite(
        delays[0] ?? from,
        ...delays,
      )`The round-trip time between ${from.machine} and ${to.machine} is up to ${formatElapsed(us)}, which is too long for a heartbeat interval of ${formatElapsed(heartbeatUs)} and an election timeout of ${formatElapsed(electionUs)}.`,
      fix: advice(
        isTunable
          ? `Start every member with ${formatTimeoutFlags(facts, wantedUs)}.`
          : 'Reduce the latency between the members.',
      ),
      explains: affected.map(({ symptom }) => symptom),
    },
  ]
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
  const intended = hasV3Api(facts.etcdVersion)
    ? intendedWith(facts, symptom.machine)
    : etcdMachines(facts)
  const members =
    symptom.kind === 'slow' || symptom.kind === 'frequent-elections'
      ? runningEtcdsIn(facts, symptom.clusterId)
      : intended.flatMap((machine) => lastEtcdOn(facts, machine) ?? [])
  const findDelays = (from: string, to: string) =>
    facts.faults.flatMap(({ action, ...fact }) =>
      action.kind === 'delay' && isOneOf(action.from, '*', from) && isOneOf(action.to, '*', to)
        ? { ...fact, byUs: action.byUs }
        : [],
    )
  const toLink = (from: EtcdStart, to: EtcdStart) => {
    const [a, b] = [from.machine, to.machine]
    const delays = [...findDelays(a, b), ...findDelays(b, a)]
    const us = delays.reduce(
      (sum, { byUs }) => sum + byUs,
      facts.latencyUs(a, b) + facts.latencyUs(b, a),
    )
    return { from, to, us, delays }
  }
  return members
    .flatMap((from, index) => members.slice(index + 1).map((to) => toLink(from, to)))
    .sort((a, b) => b.us - a.us)[0]
}

/** The loss rate that affects a cluster, given that a lost packet is retransmitted after 200 ms. */
const HIGH_LOSS_PPM = 50_000

/** The loss rate at which members can fail to join, or to elect or follow a leader at all. */
const STALLING_LOSS_PPM = 500_000

/** Packet loss delays heartbeats. */
export const lossyNetwork: DiagnosisRule = (facts, symptoms) =>
  facts.faults.flatMap(({ action, ...fault }) => {
    if (action.kind !== 'packet-loss' || action.perMillion < HIGH_LOSS_PPM) return []
    const ends = ['*', ...etcdMachines(facts)]
    if (!ends.includes(action.from) || !ends.includes(action.to)) return []
    const stalled = action.perMillion < STALLING_LOSS_PPM ? [] : stalledSymptoms(facts, symptoms)
    const affected = [...timingSymptoms(symptoms), ...stalled]
    if (affected[0] === undefined) return []
    const where =
      action.from === '*' && action.to === '*'
        ? 'between all machines'
        : `from ${action.from} to ${action.to}`
    return {
      name: 'lossy-network',
      machine: action.from === '*' ? affected[0].machine : action.from,
      cause: cite(
        fault,
      )`${action.perMillion / 10_000}% of packets ${where.replaceAll('*', 'any machine')} have been lost since ${fault}. ${stalled.length > 0 ? 'That can keep the members from working together' : 'That delays writes and heartbeats, and can make followers start elections'}.`,
      problemKey: `${fault.seq}`,
      fix: advice(
        'Repair the network: check the cables, the network cards and the load on intermediate hosts.',
      ),
      explains: affected,
    }
  })

/** Keys expire early because v2 TTLs are measured against the leader's wall clock. */
export const clockSkew: DiagnosisRule = (facts, symptoms) =>
  [...facts.skews]
    .filter(
      ([machine, { byUs }]) =>
        Math.abs(byUs) >= seconds(1) && runningEtcdOn(facts, machine) !== undefined,
    )
    .sort(([, a], [, b]) => Math.abs(b.byUs) - Math.abs(a.byUs))
    .slice(0, 1)
    .map(([machine, skew]) => ({
      name: 'clock-skew',
      machine,
      cause: cite(
        skew,
      )`The clock on ${machine} has been ${formatElapsed(Math.abs(skew.byUs))} ${skew.byUs > 0 ? 'ahead' : 'behind'} since ${skew}, and TTLs expire according to the leader's clock.`,
      fix: advice(
        'Synchronize all clocks with NTP ("timedatectl set-ntp true"), and write the keys again.',
      ),
      explains: symptomsOfKind(symptoms, 'expired-early'),
    }))
