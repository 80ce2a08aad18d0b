import { type Micros, seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ClusterRequest } from '../apply/cluster-request.ts'
import {
  isOlder,
  MIN_CLUSTER_VERSION,
  migrateStorage,
  shortVersion,
  toClusterVersion,
} from '../apply/cluster-version.ts'
import { VERSION_MONITOR_TIMER } from '../apply/membership.ts'
import type { HexId } from '../ids.ts'
import { logEvent, logLine } from '../logger.ts'
import { sortedMembers } from '../member.ts'
import { profileOf } from '../profile.ts'
import { drawPhase } from '../timer-phase.ts'
import {
  advanceMemberQuery,
  type MemberQuery,
  startMemberQuery,
} from '../transport/member-query.ts'
import { proposeClusterRequest, versionTimeoutUs } from './propose.ts'
import type { RaftMember } from './state.ts'

/** The member state needed to monitor the cluster version. */
export interface VersionMonitorMember extends RaftMember {
  monitor: VersionMonitor
}

/** The leader's periodic round of `GET /version` requests, sent to one member at a time. */
export interface VersionMonitor {
  inFlight: MemberQuery | null
  /** The release of each member queried in this round, or null if it did not answer. */
  results: readonly (string | null)[]
  /** Members that have not been queried in this round. */
  remaining: readonly HexId[]
  /** Start of the round, on the monotonic clock. */
  readonly startedUs: Micros
  /** The Raft term in which the previous round ended. */
  term: number
}

/** Source: etcd v3.4.23, etcdserver/server.go, monitorVersionInterval. */
const INTERVAL_US = seconds(4)

/**
 * Delays the storage migration by one monitor interval. A member that joins a running cluster keeps
 * its initial storage version for that long (recorded with etcd 3.6.14).
 */
export function deferStorageMigration(server: VersionMonitorMember, system: System): void {
  if (profileOf(system).minStorageVersion === null) return
  server.migrationDueUs = system.monotonic() + INTERVAL_US
  system.setTimer(VERSION_MONITOR_TIMER, 0, INTERVAL_US)
}

/** Starts a round if this member is the leader. */
export function onVersionTimer(server: VersionMonitorMember, system: System): void {
  migrateStorage(server, system)
  // The round in progress sets the timer when it finishes.
  if (server.monitor.inFlight !== null) return
  if (!server.leadership.isLeader) {
    system.setTimer(VERSION_MONITOR_TIMER, 0, INTERVAL_US)
    return
  }
  const remaining = sortedMembers(server.membership.members.values()).map(({ id }) => id)
  server.monitor = { ...server.monitor, results: [], remaining, startedUs: system.monotonic() }
  queryNextMember(server, system)
}

function queryNextMember(server: VersionMonitorMember, system: System): void {
  const { monitor, membership } = server
  for (const id of monitor.remaining) {
    monitor.remaining = monitor.remaining.slice(1)
    const member = membership.members.get(id)
    if (id === server.id) monitor.results = [...monitor.results, profileOf(system).release]
    else if (member !== undefined) {
      const limits = { dialer: server.config.peerDialer, timeoutUs: versionTimeoutUs(server) }
      monitor.inFlight = startMemberQuery({ member, path: '/version', ...limits }, system)
      return
    }
  }
  decideVersion(server, system)
}

/** Handles a response or failure. A member's version is unknown if all of its peer URLs fail. */
export function handleVersionMonitorInput(
  server: VersionMonitorMember,
  input: ProgramInput,
  system: System,
): void {
  const { monitor } = server
  if (monitor.inFlight === null) return
  const { member } = monitor.inFlight
  const query = advanceMemberQuery(monitor.inFlight, input, system)
  monitor.inFlight = query.kind === 'pending' ? query : null
  if (query.kind === 'pending') return
  const release = /"etcdserver":"([\d.]+)"/.exec(query.body)?.[1] ?? null
  if (release !== null) warnIfNewer(member.id, release, system)
  monitor.results = [...monitor.results, release]
  queryNextMember(server, system)
}

function warnIfNewer(id: HexId, remote: string, system: System): void {
  const { release } = profileOf(system)
  if (!isOlder(release, remote)) return
  logEvent(system, {
    level: 'warn',
    msg: 'leader found higher-versioned member',
    fields: {
      'local-member-version': release,
      'remote-member-id': id,
      'remote-member-version': remote,
    },
    capnslog: [
      ['W', 'etcdserver', `the local etcd version ${release} is not up-to-date`],
      ['W', 'etcdserver', `member ${id} has a higher version ${remote}`],
    ],
  })
}

/**
 * Raises the cluster version to the lowest member version, provided that the versions of all
 * members are known. During a downgrade, lowers the cluster version instead, and ends the downgrade
 * once all members run the target version.
 *
 * Departure: upstream checks for the end of a downgrade in a separate loop.
 * See `version-monitor-phase` in docs/fidelity.md.
 * Source: etcd v3.4.23, etcdserver/server.go, monitorVersions; cluster_util.go,
 * decideClusterVersion.
 */
function decideVersion(server: VersionMonitorMember, system: System): void {
  const { monitor, membership } = server
  // Departure: upstream starts the interval when the round ends, so rounds drift by a few
  // milliseconds. Aligning them to whole seconds keeps an idle cluster periodic.
  const driftUs = (system.monotonic() - monitor.startedUs) % seconds(1)
  // Departure: upstream counts from the election. The seed shortens the first interval, because a
  // real election is not at the same time in every run.
  // See `version-monitor-phase` in docs/fidelity.md.
  const phaseUs = monitor.term === server.raft.term ? 0 : drawPhase(system, INTERVAL_US - driftUs)
  monitor.term = server.raft.term
  system.setTimer(VERSION_MONITOR_TIMER, 0, INTERVAL_US - driftUs - phaseUs)
  if (!server.leadership.isLeader) return
  const known = monitor.results.filter((release) => release !== null).map(toClusterVersion)
  const [lowest] = known.length === monitor.results.length ? known.sort() : []
  const { version, downgradeTarget: target } = membership
  if (version === null) setVersion(server, lowest ?? MIN_CLUSTER_VERSION, system)
  else if (lowest === undefined) return
  else if (target === null) {
    if (isOlder(version, lowest)) setVersion(server, lowest, system)
  } else if (known.every((member) => member === target)) {
    logEvent(system, {
      level: 'info',
      msg: 'the cluster has been downgraded',
      fields: { 'cluster-version': target },
    })
    propose(server, { kind: 'downgrade', target: null }, system)
  } else if (version !== target && profileOf(system).canDowngrade)
    setVersion(server, target, system)
}

function setVersion(server: VersionMonitorMember, version: string, system: System): void {
  const { version: before } = server.membership
  const text =
    before === null
      ? `setting up the initial cluster version to ${shortVersion(version)}`
      : `updating the cluster version from ${shortVersion(before)} to ${shortVersion(version)}`
  logLine(system, 'I', 'etcdserver', text)
  propose(server, { kind: 'cluster-version', version }, system)
}

function propose(server: VersionMonitorMember, request: ClusterRequest, system: System): void {
  const context = { kind: 'cluster-version' } as const
  proposeClusterRequest(
    server,
    request,
    { exchange: 0, context, startedUs: system.monotonic() },
    system,
  )
}
