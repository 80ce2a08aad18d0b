import { type Micros, NEVER, seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { CLUSTER_VERSION_PATH, shortVersion, VERSION_MONITOR_TIMER } from '../apply/membership.ts'
import { createV2LogRequest } from '../apply/v2.ts'
import type { HexId } from '../ids.ts'
import { logLine } from '../logger.ts'
import { type Member, sortedMembers } from '../member.ts'
import { formatRequestFailure } from '../transport/failure.ts'
import { EMPTY_PEER_BODY, sendPeerRequest } from '../transport/request.ts'
import { proposeV2Request } from './propose.ts'
import type { RaftMember } from './state.ts'

/** The member state needed to monitor the cluster version. */
export interface VersionMonitorMember extends RaftMember {
  monitor: VersionMonitor
}

/** The leader's periodic round of `GET /version` requests, sent to one member at a time. */
export interface VersionMonitor {
  /** The request in progress, or null. `position` is an index into the member's peer URLs. */
  inFlight: {
    readonly member: Member
    readonly position: number
    readonly exchange: ExchangeId
  } | null
  /** For each member queried in this round, whether its version was obtained. */
  results: readonly boolean[]
  /** Members that have not been queried in this round. */
  remaining: readonly HexId[]
  /** Start of the round, on the monotonic clock. */
  readonly startedUs: Micros
}

/** Source: etcd v3.4.23, etcdserver/server.go, monitorVersionInterval. */
const INTERVAL_US = seconds(4)
const MIN_CLUSTER_VERSION = '3.0.0'
/** All simulated members run the same version, so it is also the cluster's minimum. */
const LOCAL_VERSION = '3.4.0'

/**
 * These requests use their own HTTP client, not the Raft transport's.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, peerRt.
 */
const TIMEOUTS = { dial: seconds(2), header: NEVER, total: NEVER, client: 1 } as const

/** Starts a round if this member is the leader. */
export function onVersionTimer(server: VersionMonitorMember, system: System): void {
  // The round in progress sets the timer when it finishes.
  if (server.monitor.inFlight !== null) return
  if (!server.leadership.isLeader) {
    system.setTimer(VERSION_MONITOR_TIMER, 0, INTERVAL_US)
    return
  }
  const remaining = sortedMembers(server.membership.members.values()).map(({ id }) => id)
  server.monitor = { inFlight: null, results: [], remaining, startedUs: system.monotonic() }
  queryNextMember(server, system)
}

function queryNextMember(server: VersionMonitorMember, system: System): void {
  const { monitor, membership } = server
  for (const id of monitor.remaining) {
    monitor.remaining = monitor.remaining.slice(1)
    const member = membership.members.get(id)
    if (id === server.id) monitor.results = [...monitor.results, true]
    else if (member !== undefined) {
      requestVersion(server, { member, position: 0 }, system)
      return
    }
  }
  decideVersion(server, system)
}

function requestVersion(
  { monitor, config }: VersionMonitorMember,
  { member, position }: { readonly member: Member; readonly position: number },
  system: System,
): void {
  const request = { method: 'GET', path: '/version', body: EMPTY_PEER_BODY } as const
  const peer = { url: member.peerUrls[position] ?? '', dialer: config.peerDialer }
  const exchange = sendPeerRequest(peer, request, TIMEOUTS, system)
  monitor.inFlight = { member, position, exchange }
}

/** Returns true if the input belongs to the monitor's current request. */
export function isVersionMonitorInput(
  { monitor }: VersionMonitorMember,
  input: ProgramInput,
): boolean {
  return (
    'exchange' in input && input.kind !== 'request' && input.exchange === monitor.inFlight?.exchange
  )
}

/** Handles a response or failure. A member's version is unknown if all of its peer URLs fail. */
export function handleVersionMonitorInput(
  server: VersionMonitorMember,
  input: ProgramInput,
  system: System,
): void {
  const { monitor } = server
  if (monitor.inFlight === null) return
  if (input.kind === 'failed') {
    const { member, position } = monitor.inFlight
    const url = member.peerUrls[position] ?? ''
    const reason = formatRequestFailure(
      'GET',
      `${url}/version`,
      input.failure,
      server.config.peerDialer,
    )
    const message = `failed to reach the peerURL(${url}) of member ${member.id}`
    logLine(system, 'W', 'etcdserver', `${message} (${reason})`)
    if (position + 1 < member.peerUrls.length) {
      requestVersion(server, { member, position: position + 1 }, system)
      return
    }
    logLine(system, 'W', 'etcdserver', `cannot get the version of member ${member.id} (${reason})`)
  } else if (input.kind !== 'ended' && input.kind !== 'response') return
  monitor.inFlight = null
  monitor.results = [...monitor.results, input.kind !== 'failed']
  queryNextMember(server, system)
}

/**
 * Raises the cluster version to the lowest member version, provided that all are known.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, monitorVersions; cluster_util.go,
 * decideClusterVersion.
 */
function decideVersion(server: VersionMonitorMember, system: System): void {
  const { monitor, membership } = server
  const isKnown = monitor.results.length > 0 && monitor.results.every((isFound) => isFound)
  // Departure: upstream starts the interval when the round ends, so rounds drift by a few
  // milliseconds. Aligning them to whole seconds keeps an idle cluster periodic.
  const driftUs = (system.monotonic() - monitor.startedUs) % seconds(1)
  system.setTimer(VERSION_MONITOR_TIMER, 0, INTERVAL_US - driftUs)
  if (!server.leadership.isLeader) return
  const lowest = isKnown ? LOCAL_VERSION : null
  if (membership.version === null) setVersion(server, lowest ?? MIN_CLUSTER_VERSION, system)
  else if (lowest !== null && membership.version < lowest) setVersion(server, lowest, system)
}

function setVersion(server: VersionMonitorMember, version: string, system: System): void {
  const { version: before } = server.membership
  const text =
    before === null
      ? `setting up the initial cluster version to ${shortVersion(version)}`
      : `updating the cluster version from ${shortVersion(before)} to ${shortVersion(version)}`
  logLine(system, 'I', 'etcdserver', text)
  const request = createV2LogRequest({ method: 'PUT', path: CLUSTER_VERSION_PATH, value: version })
  const pending = {
    exchange: 0,
    context: { kind: 'cluster-version' },
    startedUs: system.monotonic(),
  } as const
  proposeV2Request(server, request, pending, system)
}
