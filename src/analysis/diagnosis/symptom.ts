import { type Micros, type SimTime, seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import type { HealthProblem } from '../health/health-problems.ts'
import type {
  ClientRequest,
  EarlyExpiry,
  EtcdctlCommand,
  EtcdStart,
  Fact,
  MemberEntry,
  RunFacts,
  StartAction,
  StartupFailure,
} from './facts/facts.ts'
import { findLifetimeAnomalies, type LifetimeAnomaly } from './facts/lifetimes.ts'
import {
  errorPatternOf,
  etcdAt,
  findMachineByUrl,
  lastEtcdOn,
  mainClusterId,
  membersOf,
  runningEtcdOn,
} from './facts/members.ts'
import {
  computeQuorum,
  findMembersInOtherClusters,
  findOutageStart,
  findRemovedMembers,
  type MissingMember,
} from './facts/quorum.ts'
import {
  findBlockedAddress,
  findDialledSince,
  findFirewalledPeers,
  isOrphanedProxy,
  isPeerReachable,
} from './facts/reachability.ts'
import { findAbandonedDataDir, findRebootstraps } from './facts/rebootstrap.ts'
import { eventsOf } from './facts/records.ts'
import {
  findCommandErrors,
  findRejectedChangeTarget,
  findUnreachableCommands,
} from './facts/rejected-requests.ts'
import { findSeparateClusters } from './facts/separate-cluster.ts'
import { isOneOf } from './one-of.ts'

/** A problem that an operator would notice, without its cause. */
export type Symptom = Fact & { readonly machine: string } & (
    | {
        readonly kind: 'exited'
        readonly start: EtcdStart
        /** The processes that have exited. There are several if etcd was restarted. */
        readonly exited: readonly EtcdStart[]
        /**
         * The etcd that was started after the last exit, if it is running but does not serve yet.
         */
        readonly running: EtcdStart | undefined
      }
    /**
     * No etcd on the machine got as far as loading its configuration. `errorMessage` may be empty.
     */
    | {
        readonly kind: 'not-started'
        readonly startAction: StartAction | null
        readonly errorMessage: string
      }
    | {
        readonly kind: 'no-quorum'
        readonly clusterId: string
        /** This cluster has committed nothing after this time. */
        readonly idleSince: SimTime
        /** True if another cluster has committed something since. */
        readonly isAnotherActive: boolean
      }
    | {
        readonly kind: 'frequent-elections'
        readonly clusterId: string
        readonly elections: number
      }
    /** `call` is the label of a request that failed because the cluster was slow. */
    | {
        readonly kind: 'slow'
        readonly clusterId: string
        readonly durationUs: Micros
        readonly call?: string
      }
    | { readonly kind: 'waiting'; readonly start: EtcdStart }
    | { readonly kind: 'separate-cluster'; readonly start: EtcdStart }
    | { readonly kind: 'peer-unreachable'; readonly listed: MemberEntry }
    | { readonly kind: 'peer-blocked'; readonly to: string }
    | { readonly kind: 'request-failed'; readonly request: ClientRequest }
    /** An etcdctl command failed with a specific error, not a timeout. */
    | { readonly kind: 'command-failed'; readonly command: EtcdctlCommand }
    /** A member bootstrapped again, after losing its disk or with another data directory. */
    | { readonly kind: 'data-lost'; readonly start: EtcdStart }
    /** A request to an unavailable member failed while the rest of the cluster has quorum. */
    | {
        readonly kind: 'member-unavailable'
        readonly label: string
        readonly missing: MissingMember
      }
    | { readonly kind: 'expired-early'; readonly key: EarlyExpiry }
    | { readonly kind: 'violated'; readonly invariant: string }
    /** A lease or TTL key expired although its holder tried to renew it, or outlived its TTL. */
    | { readonly kind: 'lifetime'; readonly anomaly: LifetimeAnomaly }
    /** The health check found a problem that no symptom in the trace accounts for. */
    | { readonly kind: 'unhealthy'; readonly problem: HealthProblem }
  )

export type SymptomOf<K extends Symptom['kind']> = Extract<Symptom, { readonly kind: K }>

/** Returns the current symptoms, ordered by when they began. */
export function detectSymptoms(facts: RunFacts): readonly Symptom[] {
  const symptoms = detectInTrace(facts)
  const seen = symptoms.filter(isMemberSymptom)
  // Ignore the health check's problems if the trace already shows a symptom on one of their
  // machines.
  const isCovered = facts.problems.some(({ machine }) => symptomsOn(seen, machine).length > 0)
  const unhealthy = facts.problems
    .filter(({ kind }) => !isOneOf(kind, 'stopped', 'alarm') && !isCovered)
    .map((problem): Symptom => {
      const { at = facts.now, seq = 0 } = lastEtcdOn(facts, problem.machine) ?? {}
      return { kind: 'unhealthy', at, seq, machine: problem.machine, problem }
    })
  return [...symptoms, ...unhealthy]
}

/** Whether a symptom is about the present state of a member, as opposed to a past event. */
export const isMemberSymptom = ({ kind }: Symptom): boolean =>
  isOneOf(
    kind,
    'exited',
    'not-started',
    'no-quorum',
    'waiting',
    'separate-cluster',
    'peer-unreachable',
    'peer-blocked',
    'data-lost',
    'unhealthy',
  )

function detectInTrace(facts: RunFacts): readonly Symptom[] {
  const { starts, now, violated, earlyExpiries } = facts
  const machines = new Set(starts.map(({ machine }) => machine))
  return [
    ...[...machines].flatMap((machine) => detectExit(facts, machine)),
    ...detectNotStarted(facts),
    ...[...facts.memberLists.keys()].flatMap((clusterId) =>
      detectClusterSymptoms(facts, clusterId),
    ),
    ...starts.filter((start) => isWaiting(facts, start)).map((start) => ofStart('waiting', start)),
    // Use the time when it began serving: it may have tried to reach its peers for a long time first.
    ...findSeparateClusters(facts).map((start) => ({
      ...ofStart('separate-cluster', start),
      at: start.servingSince ?? start.at,
    })),
    ...detectFailedRequests(facts),
    ...findCommandErrors(facts).map((candidate) => ({
      ...candidate,
      kind: 'command-failed' as const,
    })),
    ...findRebootstraps(facts).flatMap(({ start, hasSurvivor, isAlone }) =>
      (!hasSurvivor && !isAlone && facts.writtenKeys.size === 0) || start.exit !== null
        ? []
        : ofStart('data-lost', start),
    ),
    ...starts.flatMap((start) =>
      start.exit === null &&
      start.servingSince !== null &&
      findAbandonedDataDir(facts, start) !== undefined
        ? ofStart('data-lost', start)
        : [],
    ),
    ...findLifetimeAnomalies(facts).map((anomaly): Symptom => {
      const { at, seq, machine } = anomaly
      return { kind: 'lifetime', at, seq, machine, anomaly }
    }),
    ...earlyExpiries.map((key) => ({ ...key, kind: 'expired-early' as const, machine: '', key })),
    ...violated.map((violation) => ({ ...violation, kind: 'violated' as const, machine: '' })),
  ]
    .filter(({ at }) => at <= now)
    .sort((a, b) => a.at - b.at || a.seq - b.seq)
}

const ofStart = (
  kind: 'waiting' | 'separate-cluster' | 'data-lost',
  start: EtcdStart,
): Symptom => ({ kind, start, machine: start.machine, at: start.at, seq: start.seq })

/** Detects an unexpected etcd exit on a machine where no etcd is serving now. */
function detectExit(facts: RunFacts, machine: string): readonly SymptomOf<'exited'>[] {
  const { starts, down } = facts
  if (down.has(machine)) return []
  const own = starts.filter((start) => start.machine === machine)
  const served = own.findLastIndex(
    ({ servingSince, exit }) => servingSince !== null && exit === null,
  )
  // An exit with earlier flags may have had another cause. So may an exit with another error than
  // the latest, if a fault or a repair came in between.
  const flags = JSON.stringify(own.at(-1)?.startAction)
  const failed = own
    .slice(served + 1)
    .filter(
      ({ exit, startAction }) =>
        exit?.isExpected === false && JSON.stringify(startAction) === flags,
    )
  const start = failed.find(
    (one) =>
      errorPatternOf(one) === errorPatternOf(failed.at(-1)) ||
      (one.exit?.at ?? 0) >= facts.lastActionAt,
  )
  if (hasFailedSince(facts, machine)) return []
  // No symptom if the most recent etcd was stopped deliberately.
  if (start?.exit == null || own.at(-1)?.exit?.isExpected === true) return []
  const exited = own.slice(served + 1).filter(({ exit }) => exit !== null)
  const { at, seq } = start.exit
  const running = runningEtcdOn(facts, machine)
  return [{ kind: 'exited', machine, start, exited, running, at, seq }]
}

/** Whether etcd has rejected its flags since it last ran on a machine. */
const hasFailedSince = (facts: RunFacts, machine: string): boolean =>
  runningEtcdOn(facts, machine) === undefined &&
  facts.startupFailures.some(
    (failure) =>
      failure.machine === machine && failure.seq > (lastEtcdOn(facts, machine)?.seq ?? 0),
  )

/** Longer than any normal election or start-up. */
const GRACE_PERIOD_US = seconds(5)

/** Matches the codes of user-data warnings about a unit that is never started. */
const NEVER_STARTED = /_NEVER_STARTED$/
const FAILED_UNIT = /^(?:Failed to start .*|[\w@.-]*etcd[\w@.-]*: .*)/

/** Whether a machine's user-data mentions an etcd unit anywhere, even under the wrong key. */
const wantsEtcd = ({ userData }: RunFacts, machine: string): boolean =>
  /name: *["']?etcd2?\.service/.test(userData.get(machine) ?? '')

/**
 * Detects machines that should run etcd, but where no etcd got as far as loading its configuration.
 */
function detectNotStarted(facts: RunFacts): readonly SymptomOf<'not-started'>[] {
  const { startupFailures, warnings, unitErrors, userDataFailures, expectsEtcd, stubUnits } = facts
  const { starts, down, now } = facts
  const first = new Map<string, SymptomOf<'not-started'>>()
  const record = (
    machine: string,
    { at, seq }: Fact,
    errorMessage: string,
    by?: StartupFailure,
  ): void => {
    const hasStarted =
      by === undefined
        ? starts.some((start) => start.machine === machine)
        : !hasFailedSince(facts, machine)
    if (first.has(machine) || hasStarted || down.has(machine)) return
    const startAction = by?.startAction ?? null
    first.set(machine, { kind: 'not-started', machine, at, seq, startAction, errorMessage })
  }
  for (const candidate of startupFailures) {
    // Only the latest error matters: an earlier one has been corrected.
    const { machine, errorMessage } = candidate
    const last = startupFailures.findLast((other) => other.machine === machine)
    if (errorMessage === last?.errorMessage) record(machine, candidate, errorMessage, last)
  }
  for (const [machine, candidate] of stubUnits) record(machine, candidate, '')
  for (const [machine, errors] of unitErrors) {
    const isWanted = wantsEtcd(facts, machine)
    const applyError = errors.find(({ text }) => text.startsWith('Failed to apply cloud-config'))
    if (isWanted && applyError !== undefined) record(machine, applyError, applyError.text)
    const isOfEtcd = errors.some(({ text }) => /etcd/.test(text))
    const line = errors.find(({ text }) => FAILED_UNIT.test(text))
    if (isOfEtcd && line !== undefined) record(machine, line, line.text)
  }
  for (const [machine, fact] of userDataFailures) record(machine, fact, '')
  for (const [machine, fact] of expectsEtcd) {
    if (now - fact.at >= GRACE_PERIOD_US) record(machine, fact, '')
  }
  for (const warning of warnings) {
    const isIgnored =
      /_(?:UNKNOWN_KEY|WRONG_TYPE)$/.test(warning.issueCode) && wantsEtcd(facts, warning.machine)
    const isOfEtcd =
      NEVER_STARTED.test(warning.issueCode) &&
      /etcd/.test(String(warning.data.unit ?? warning.data.value))
    if (isOfEtcd || (isIgnored && now - warning.at >= GRACE_PERIOD_US))
      record(warning.machine, warning, '')
  }
  return [...first.values()]
}

function detectClusterSymptoms(facts: RunFacts, clusterId: string): readonly Symptom[] {
  const { now, failures } = facts
  const quorum = computeQuorum(facts, clusterId)
  const { needed, present, missing, members } = quorum
  const [start] = present
  if (start !== undefined && present.length >= needed) {
    return [
      ...detectFrequentElections(facts, start),
      ...detectSlowWrites(facts, start),
      ...detectUnreachablePeers(facts, clusterId),
      ...findFirewalledPeers(facts, clusterId).map((candidate) => ({
        ...candidate,
        kind: 'peer-blocked' as const,
      })),
      ...[...missing, ...findRemovedMembers(facts, clusterId)].flatMap((gone) => {
        return detectUnavailableMember(facts, gone)
      }),
      ...findMembersInOtherClusters(facts, quorum).map((start) =>
        ofStart('separate-cluster', start),
      ),
    ]
  }
  const lostBy = missing[members.length - needed]
  if (lostBy === undefined || now - lostBy.at < GRACE_PERIOD_US) return []
  if (hasCommittedSince(facts, clusterId, missing.at(-1) ?? lostBy)) return []
  // If every member is down, the lost quorum is a symptom only once a client request fails.
  const isTarget = ({ at, urls: [url = ''] }: RunFacts['failures'][number]): boolean => {
    const owner = findMachineByUrl(facts, url) ?? ''
    const isGone = missing.some(({ machine }) => machine === owner)
    return at >= lostBy.at && isGone && runningEtcdOn(facts, owner) === undefined
  }
  const isMissed = start !== undefined || failures.some(isTarget)
  const hasServed = facts.starts.some(
    (own) => own.clusterId === clusterId && own.servingSince !== null,
  )
  // This cluster never served clients and another one did, so report a waiting member instead of a
  // lost quorum.
  if (!hasServed && mainClusterId(facts) !== '') {
    return start === undefined || isWaiting(facts, start) ? [] : [ofStart('waiting', start)]
  }
  const machine = start?.machine ?? lostBy.machine ?? ''
  // A removal after the loss of that member was still committed, so the quorum was lost only with
  // the removal.
  const { at, seq } = findRemovedMembers(facts, clusterId).reduce(
    (latest, removed) => (removed.at > latest.at ? removed : latest),
    lostBy,
  )
  // The entries that a member applies when it bootstraps were not committed by a quorum.
  const idleSince = hasServed
    ? Math.max(findOutageStart(facts, clusterId, quorum), facts.commits.get(clusterId)?.at ?? 0)
    : 0
  const isAnotherActive = [...facts.commits].some(
    ([id, commit]) => id !== clusterId && commit.at > idleSince,
  )
  return isMissed
    ? [{ kind: 'no-quorum', machine, clusterId, at, seq, idleSince, isAnotherActive }]
    : []
}

/**
 * Whether a leader has committed an entry long after an event. That refutes a lost quorum, which is
 * only computed from the state of the machines.
 */
const hasCommittedSince = ({ commits, leaders }: RunFacts, clusterId: string, { at }: Fact) =>
  leaders.get(clusterId)?.machine != null &&
  (commits.get(clusterId)?.at ?? 0) > at + GRACE_PERIOD_US

/** Detects a failed request to a member after it became unavailable. */
function detectUnavailableMember(
  facts: RunFacts,
  missing: MissingMember,
): readonly SymptomOf<'member-unavailable'>[] {
  const { machine, reason } = missing
  if (
    machine === undefined ||
    !isOneOf(reason, 'off', 'stopped', 'paused', 'partitioned', 'removed')
  )
    return []
  // An unexpected exit is already reported as its own symptom.
  if (reason !== 'removed' && lastEtcdOn(facts, machine)?.exit?.isExpected === false) return []
  const failure = facts.failures.findLast(({ urls }) =>
    urls.every((url) => findMachineByUrl(facts, url) === machine),
  )
  if (failure === undefined || failure.at < missing.at) return []
  const { at, seq, label } = failure
  return [{ kind: 'member-unavailable', at, seq, machine, label, missing }]
}

/** Returns true if a partition keeps packets from a machine, which then needs no other cause to campaign or stall. */
const isCutOff = ({ partitionedLinks }: RunFacts, machine: string): boolean =>
  [...partitionedLinks.keys()].some((pair) => pair.endsWith(`>${machine}`))

/** This many elections after the last external action indicate an unstable leader. */
const MANY_ELECTIONS = 3

function detectFrequentElections(
  facts: RunFacts,
  { clusterId, machine }: EtcdStart,
): readonly SymptomOf<'frequent-elections'>[] {
  const { leaders, lastActionAt, now } = facts
  const stableFrom = lastActionAt + GRACE_PERIOD_US
  const elections = (leaders.get(clusterId)?.elections ?? []).filter(
    (election) => election.at > stableFrom && !isCutOff(facts, election.machine),
  )
  const [first] = elections
  const isOngoing = now - (elections.at(-1)?.at ?? 0) <= seconds(20)
  if (first === undefined || elections.length < MANY_ELECTIONS || !isOngoing) return []
  return [{ ...first, kind: 'frequent-elections', machine, clusterId, elections: elections.length }]
}

/**
 * Detects overload warnings, slow writes, and an fsync latency far above the heartbeat interval.
 */
function detectSlowWrites(facts: RunFacts, start: EtcdStart): readonly SymptomOf<'slow'>[] {
  const { clusterId, config, servingSince } = start
  const { overloaded, fsyncUs, etcdVersion, slowWrite } = facts
  const took = { kind: 'slow', clusterId, durationUs: slowWrite?.durationUs ?? 0 } as const
  const members = facts.starts.filter(
    (other) => other.clusterId === clusterId && other.exit === null,
  )
  const warned = members.flatMap(({ machine }) => {
    const fact = overloaded.get(machine)
    return fact === undefined ? [] : [{ ...fact, machine }]
  })
  const [first] = warned.sort((a, b) => a.at - b.at)
  if (first !== undefined) return [{ ...first, ...took }]
  if (slowWrite !== null)
    return [{ ...took, machine: slowWrite.via, at: slowWrite.at, seq: slowWrite.seq }]
  const failedCall = findFailedCall(facts)
  if (failedCall !== undefined) {
    const { at, seq, label: call, slowed } = failedCall
    // Report the failed call on a member whose disk is healthy: the slow disk is the cause, not the
    // symptom.
    const { machine } = members.find((other) => other.machine !== slowed) ?? start
    return [{ ...took, at, seq, call, machine }]
  }
  const isSlow = hasV3Api(etcdVersion) && members.length > 1 && fsyncUs >= 5 * config.heartbeatUs
  if (!isSlow || servingSince === null) return []
  return [{ ...took, machine: start.machine, at: servingSince, seq: start.seq }]
}

/**
 * Returns the last request that failed during a slow-disk fault, unless a write succeeded after it.
 */
function findFailedCall({ faults, failures, lastWriteAt }: RunFacts) {
  const fault = faults.find(({ action }) => action.kind === 'slow-disk')
  const last = failures.at(-1)
  const isOpen =
    fault !== undefined && last !== undefined && last.at >= Math.max(fault.at, lastWriteAt)
  return isOpen && 'machine' in fault.action ? { ...last, slowed: fault.action.machine } : undefined
}

/**
 * Whether etcd is running but has not begun serving in time. The timeout is shorter if one of its
 * dials was blocked or another etcd holds its data directory.
 */
function isWaiting(facts: RunFacts, start: EtcdStart): boolean {
  const { now, down, blocked, starts } = facts
  const { exit, servingSince, at, config, machine } = start
  if (isOrphanedProxy(facts, start)) return true
  if (config.bootstrapMode === 'proxy' || down.has(machine)) return false
  const isLockedOut = starts.some(
    (other) =>
      other.machine === machine &&
      other.exit === null &&
      other.seq < start.seq &&
      other.config.dataDir === config.dataDir,
  )
  const timeoutUs = blocked.has(machine) || isLockedOut ? GRACE_PERIOD_US : seconds(25)
  return exit === null && servingSince === null && now - at >= timeoutUs
}

/** Detects members that do not listen on their peer URL in the member list. */
function detectUnreachablePeers(
  facts: RunFacts,
  clusterId: string,
): readonly SymptomOf<'peer-unreachable'>[] {
  const members = membersOf(facts, clusterId)
  if (members.length < 2) return []
  return members.flatMap((listed): readonly SymptomOf<'peer-unreachable'>[] => {
    const start = facts.starts.findLast(
      (other) => other.id === listed.id && other.clusterId === clusterId && other.exit === null,
    )
    if (start === undefined || listed.url === '') return []
    const { machine } = start
    const { at, seq } = findDialledSince(facts, listed, start)
    return isPeerReachable(facts, listed, start)
      ? []
      : [{ kind: 'peer-unreachable', at, seq, machine, listed }]
  })
}

/**
 * Detects failed requests that point to a misconfiguration. Other timeouts and server errors are
 * effects of a different symptom.
 */
function detectFailedRequests(facts: RunFacts): readonly SymptomOf<'request-failed'>[] {
  const { failedRequests, starts } = facts
  return [...failedRequests, ...findUnreachableCommands(facts)].flatMap(
    (request): readonly SymptomOf<'request-failed'>[] => {
      const { at, seq, via, url, failure, status } = request
      if (status !== null && status >= 500) {
        // A rejection that the scenario asserts is intended, and so is not a symptom.
        if (facts.assertedRequests.has(request.id)) return []
        const machine = findRejectedChangeTarget(facts, request)
        return machine === undefined ? [] : [{ kind: 'request-failed', at, seq, machine, request }]
      }
      const machine = findMachineByUrl(facts, url) ?? via
      const isAlive = etcdAt(facts, machine, request)?.exit === null
      const isBlocked = findBlockedAddress(facts, request) !== undefined
      const isUnknown = !starts.some((start) => start.machine === machine)
      const isMisconfigured = failure === 'refused' ? isAlive || isUnknown : isBlocked
      return failure === null || isMisconfigured
        ? [{ kind: 'request-failed', at, seq, machine, request }]
        : []
    },
  )
}

/** Returns the symptoms on these machines, except for those that only a client's own request explains. */
export const symptomsOn = (
  symptoms: readonly Symptom[],
  ...machines: readonly string[]
): readonly Symptom[] =>
  symptoms.filter(
    ({ machine, kind }) =>
      machines.includes(machine) && !isOneOf(kind, 'command-failed', 'lifetime'),
  )

export const symptomsOfKind = <K extends Symptom['kind']>(
  symptoms: readonly Symptom[],
  ...kinds: readonly K[]
): readonly SymptomOf<K>[] =>
  symptoms.filter((symptom): symptom is SymptomOf<K> => kinds.includes(symptom.kind as K))

/** Whether an etcd 0.4 gave up joining, as it does if the cluster has no quorum or no stable leader. */
export const isFailedJoin = (symptom: Symptom): boolean =>
  symptom.kind === 'exited' && symptom.start.errorMessage.includes('via given peers')

/** Whether a wrong address or discovery token could explain a symptom. */
export const isConnectivitySymptom = ({ kind }: Symptom): boolean =>
  isOneOf(
    kind,
    'exited',
    'waiting',
    'separate-cluster',
    'peer-unreachable',
    'no-quorum',
    'request-failed',
  )

/**
 * Returns the symptoms on these machines that a failed bootstrap can explain, excluding those that
 * need a running cluster.
 */
export const bootSymptoms = (
  symptoms: readonly Symptom[],
  ...machines: readonly string[]
): readonly Symptom[] =>
  symptomsOn(symptoms, ...machines).filter(
    ({ kind }) =>
      !isOneOf(
        kind,
        'unhealthy',
        'peer-blocked',
        'request-failed',
        'peer-unreachable',
        'frequent-elections',
        'slow',
      ),
  )

/** Returns the symptoms of members that were started but get no response from their peers. */
export const stalledSymptoms = (
  facts: RunFacts,
  symptoms: readonly Symptom[],
): readonly Symptom[] =>
  symptoms.filter((symptom) => {
    switch (symptom.kind) {
      case 'unhealthy':
        return (
          isOneOf(symptom.problem.kind, 'no-leader', 'lagging') && !isCutOff(facts, symptom.machine)
        )
      case 'waiting':
        return symptom.start.clusterId !== ''
      case 'exited':
        return eventsOf(facts, 'cluster.join-failed').some(
          ({ machine, seq }) => machine === symptom.machine && seq > symptom.start.seq,
        )
      case 'no-quorum':
        return computeQuorum(facts, symptom.clusterId).missing.every(
          ({ machine = '', reason }) =>
            isOneOf(reason, 'never-started', 'never-bootstrapped') &&
            lastEtcdOn(facts, machine) !== undefined,
        )
      default:
        return false
    }
  })
