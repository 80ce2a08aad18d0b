import { type Micros, NEVER, seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { shortVersion, VERSION_PATH, VERSION_TIMER } from '../apply/membership.ts'
import { logRequest } from '../apply/v2.ts'
import type { HexId } from '../ids.ts'
import { say } from '../logger.ts'
import { type Member, sortedMembers } from '../member.ts'
import { requestFailure } from '../transport/failure.ts'
import { ASKING, askMember } from '../transport/request.ts'
import { proposeRequest } from './propose.ts'
import type { RaftMember } from './state.ts'

/** The part of a member that looks after the version of the cluster. */
export interface MonitoringMember extends RaftMember {
  monitor: VersionMonitor
}

/** A leader's look at the versions of all members, one member after the other. */
export interface VersionMonitor {
  /** The member that is asked now, at one of its peer URLs; null between two. */
  asked: {
    readonly member: Member
    readonly position: number
    readonly exchange: ExchangeId
  } | null
  /** Of each member that was asked in this round: whether its version is known. */
  found: readonly boolean[]
  /** Members still to be asked in this round. */
  left: readonly HexId[]
  /** Monotonic clock: when the round began. */
  readonly startedUs: Micros
}

/** Source: etcd v3.4.23, etcdserver/server.go, monitorVersionInterval. */
const INTERVAL_US = seconds(4)
const LEAST_VERSION = '3.0.0'
/** All members run the same program: the lowest version is the one there is. */
const OWN_VERSION = '3.4.0'

/** Source: etcd v3.4.23, etcdserver/server.go, peerRt: not the client of the transport. */
const LIMITS = { dial: seconds(2), header: NEVER, total: NEVER, client: 1 } as const

/** Begins a round, if this member leads. */
export function onVersionTimer(server: MonitoringMember, system: System): void {
  // A round under way begins the next pause when it ends.
  if (server.monitor.asked !== null) return
  if (!server.leadership.isOwn) {
    system.setTimer(VERSION_TIMER, 0, INTERVAL_US)
    return
  }
  const left = sortedMembers(server.membership.members.values()).map(({ id }) => id)
  server.monitor = { asked: null, found: [], left, startedUs: system.monotonic() }
  askNext(server, system)
}

function askNext(server: MonitoringMember, system: System): void {
  const { monitor, membership } = server
  for (const id of monitor.left) {
    monitor.left = monitor.left.slice(1)
    const member = membership.members.get(id)
    if (id === server.id) monitor.found = [...monitor.found, true]
    else if (member !== undefined) {
      askVersion(monitor, { member, position: 0 }, system)
      return
    }
  }
  decideVersion(server, system)
}

function askVersion(
  monitor: VersionMonitor,
  { member, position }: { readonly member: Member; readonly position: number },
  system: System,
): void {
  const request = { method: 'GET', path: '/version', body: ASKING } as const
  const exchange = askMember(member.peerUrls[position] ?? '', request, LIMITS, system)
  monitor.asked = { member, position, exchange }
}

/** Whether an input is about a request of the monitor. */
export function isMonitorInput({ monitor }: MonitoringMember, input: ProgramInput): boolean {
  return (
    'exchange' in input && input.kind !== 'request' && input.exchange === monitor.asked?.exchange
  )
}

/** Takes an answer of a member; one that no URL reaches has no version. */
export function takeMonitorInput(
  server: MonitoringMember,
  input: ProgramInput,
  system: System,
): void {
  const { monitor } = server
  if (monitor.asked === null) return
  if (input.kind === 'failed') {
    const { member, position } = monitor.asked
    const url = member.peerUrls[position] ?? ''
    const why = requestFailure('GET', `${url}/version`, input.failure)
    const what = `failed to reach the peerURL(${url}) of member ${member.id}`
    say(system, 'W', 'etcdserver', `${what} (${why})`)
    if (position + 1 < member.peerUrls.length) {
      askVersion(monitor, { member, position: position + 1 }, system)
      return
    }
    say(system, 'W', 'etcdserver', `cannot get the version of member ${member.id} (${why})`)
  } else if (input.kind !== 'ended' && input.kind !== 'answered') return
  monitor.asked = null
  monitor.found = [...monitor.found, input.kind !== 'failed']
  askNext(server, system)
}

/**
 * Raises the version of the cluster to the lowest of its members', as far as all are known.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, monitorVersions; cluster_util.go, decideClusterVersion.
 */
function decideVersion(server: MonitoringMember, system: System): void {
  const { monitor, membership } = server
  const isKnown = monitor.found.length > 0 && monitor.found.every((isFound) => isFound)
  // Departure: upstream pauses when a round ends, some milliseconds after a whole second. Then no minute would
  // be like the other.
  const beyondUs = (system.monotonic() - monitor.startedUs) % seconds(1)
  system.setTimer(VERSION_TIMER, 0, INTERVAL_US - beyondUs)
  if (!server.leadership.isOwn) return
  const lowest = isKnown ? OWN_VERSION : null
  if (membership.version === null) setVersion(server, lowest ?? LEAST_VERSION, system)
  else if (lowest !== null && membership.version < lowest) setVersion(server, lowest, system)
}

function setVersion(server: MonitoringMember, version: string, system: System): void {
  const { version: before } = server.membership
  const text =
    before === null
      ? `setting up the initial cluster version to ${shortVersion(version)}`
      : `updating the cluster version from ${shortVersion(before)} to ${shortVersion(version)}`
  say(system, 'I', 'etcdserver', text)
  const request = logRequest({ method: 'PUT', path: VERSION_PATH, value: version })
  const waiting = {
    exchange: 0,
    purpose: { kind: 'cluster-version' },
    startedUs: system.monotonic(),
  } as const
  proposeRequest(server, request, waiting, system)
}
