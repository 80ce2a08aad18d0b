import { seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { emitEvent } from '../../shared/emit.ts'
import { logLine } from '../log.ts'
import type { Server } from '../state.ts'
import {
  decideConfig,
  decideConnectionFailure,
  decideJoin,
  decideVersion,
  invalidResponseFailure,
  type JoinDecision,
  parseMachinesResponse,
  redirectFailure,
} from './join-decision.ts'
import type { JoinAttempt, JoinOutcome } from './join-state.ts'
import {
  advancePeerQuery,
  isPeerQueryInput,
  type PeerQueryKind,
  type PeerQueryResult,
  type PeerResponse,
  startPeerQuery,
} from './peer-query.ts'

/** Starts the next join round. */
export const JOIN_RETRY_TIMER = 'join-retry'

/**
 * Starts joining a cluster by trying each peer in turn. Retries use the same list: discovery is not
 * repeated.
 *
 * @param peers - `host:port` of each peer; at least one.
 * @param rounds - Maximum number of passes over the list; at least 1.
 *
 * Source: etcd v0.4.9, server/peer_server.go, startAsFollower and joinCluster.
 */
export function startJoin(
  server: Server,
  peers: readonly string[],
  rounds: number,
  system: System,
): JoinAttempt {
  const attempt: JoinAttempt = {
    peers,
    rounds,
    round: 0,
    peerIndex: 0,
    query: null,
    isListed: false,
    memberCount: 0,
    peersResponding: 0,
    isAddressTaken: false,
  }
  queryPeer(server, attempt, 'version', system)
  return attempt
}

/** Returns true for the retry timer and for the response to the in-flight request. */
export function isJoinInput(attempt: JoinAttempt, input: ProgramInput): boolean {
  if (input.kind === 'timer') return input.timer === JOIN_RETRY_TIMER
  return attempt.query !== null && isPeerQueryInput(attempt.query, input)
}

/** Handles an input of the join. Returns the outcome exactly once, and undefined otherwise. */
export function advanceJoin(
  server: Server,
  attempt: JoinAttempt,
  input: ProgramInput,
  system: System,
): JoinOutcome | undefined {
  const { query } = attempt
  if (query === null) {
    if (input.kind === 'timer') queryPeer(server, attempt, 'version', system)
    return undefined
  }
  const result = advancePeerQuery(server.config, query, input, system)
  if (result === undefined) return undefined
  if (query.kind === 'version' && result.kind !== 'failed') attempt.peersResponding += 1
  const decision = decideResult(server, attempt, query.kind, result)
  if (decision.kind !== 'continue') return finishPeer(server, attempt, decision, system)
  queryPeer(server, attempt, nextQueryKind(query.kind), system)
  return undefined
}

export function cloneJoin(attempt: JoinAttempt): JoinAttempt {
  const { query } = attempt
  return { ...attempt, query: query === null ? null : { ...query } }
}

function decideResult(
  server: Server,
  attempt: JoinAttempt,
  kind: PeerQueryKind,
  result: PeerQueryResult,
): JoinDecision {
  switch (result.kind) {
    case 'failed':
      return decideConnectionFailure(kind, result.url, result.failure)
    case 'bad-redirect':
      return redirectFailure(result.reason)
    case 'response':
      return decideResponse(server, attempt, kind, result.response)
  }
}

function decideResponse(
  server: Server,
  attempt: JoinAttempt,
  kind: PeerQueryKind,
  response: PeerResponse,
): JoinDecision {
  switch (kind) {
    case 'version':
      return decideVersion(response)
    case 'machines': {
      const machines = parseMachinesResponse(response)
      if (machines === undefined) return invalidResponseFailure('machines')
      attempt.isListed = machines.some(({ name }) => name === server.config.name)
      attempt.memberCount = machines.length
      return { kind: 'continue' }
    }
    case 'config':
      return decideConfig(response, attempt)
    case 'join':
      return decideJoin(response)
  }
}

/**
 * Finishes with the current peer: returns the outcome, or moves to the next peer after a failure.
 */
function finishPeer(
  server: Server,
  attempt: JoinAttempt,
  decision: Exclude<JoinDecision, { kind: 'continue' }>,
  system: System,
): JoinOutcome | undefined {
  const { name } = server.config
  const via = currentPeer(attempt)
  switch (decision.kind) {
    case 'joined':
      logLine(system, 'INFO', `${name} joined the cluster via peer ${via}`)
      emitEvent(system, {
        kind: 'cluster.join-accepted',
        name,
        memberId: name,
        via,
        token: server.token,
      })
      return { kind: 'joined', index: decision.index }
    case 'rejected':
      return decision
    case 'failed':
      logLine(system, 'INFO', `${name} attempted to join via ${via} failed: ${decision.error}`)
      emitEvent(system, {
        kind: 'cluster.join-failed',
        name,
        memberId: name,
        via,
        reason: decision.error,
      })
      attempt.isAddressTaken ||= decision.isAddressTaken
      return tryNextPeer(server, attempt, system)
  }
}

function tryNextPeer(
  server: Server,
  attempt: JoinAttempt,
  system: System,
): JoinOutcome | undefined {
  attempt.peerIndex += 1
  if (attempt.peerIndex < attempt.peers.length) {
    queryPeer(server, attempt, 'version', system)
    return undefined
  }
  if (attempt.round === attempt.rounds - 1) {
    const reason = attempt.isAddressTaken ? 'address-taken' : 'no-peer-answers'
    return { kind: 'failed', reason }
  }
  scheduleRetry(server, attempt, system)
  return undefined
}

/** Schedules the next round. etcd logs a fractional interval but sleeps only its whole seconds. */
function scheduleRetry(server: Server, attempt: JoinAttempt, system: System): void {
  const { name, retryIntervalSeconds } = server.config
  if (retryIntervalSeconds === null && server.retryUnits === 0) {
    server.retryUnits = system.randomInt('retry-interval', 50, 99)
  }
  const peers = attempt.peers.join(' ')
  const interval = formatRetryInterval(retryIntervalSeconds, server.retryUnits)
  const suffix = `at ${attempt.round}th time. Retrying in ${interval} seconds`
  logLine(
    system,
    'INFO',
    `${name} is unable to join the cluster using any of the peers [${peers}] ${suffix}`,
  )
  attempt.round += 1
  attempt.peerIndex = 0
  attempt.peersResponding = 0
  attempt.query = null
  attempt.isAddressTaken = false
  const delaySeconds = retryDelaySeconds(retryIntervalSeconds, server.retryUnits)
  system.setTimer(JOIN_RETRY_TIMER, 0, seconds(delaySeconds))
}

function nextQueryKind(kind: PeerQueryKind): PeerQueryKind {
  return kind === 'version' ? 'machines' : kind === 'machines' ? 'config' : 'join'
}

function queryPeer(
  server: Server,
  attempt: JoinAttempt,
  kind: PeerQueryKind,
  system: System,
): void {
  attempt.query = startPeerQuery(server.config, kind, `http://${currentPeer(attempt)}`, system)
}

function currentPeer(attempt: JoinAttempt): string {
  return attempt.peers[attempt.peerIndex] ?? ''
}

/**
 * The default retry interval is chosen randomly once per process, as 50 to 99 units of 50 ms.
 *
 * Source: etcd v0.4.9, config/config.go, New; measured, see docs/internals/timings.md.
 */
const UNITS_PER_SECOND = 20

/** Formats the retry interval like Go's `%.1f`, which rounds ties to even. */
export function formatRetryInterval(configuredSeconds: number | null, units: number): string {
  const exact = configuredSeconds ?? units / UNITS_PER_SECOND
  const quarters = exact * 4
  // x.25 is the only exact tie where JavaScript rounds up and Go rounds down.
  return Number.isInteger(quarters) && quarters % 4 === 1
    ? `${Math.floor(exact)}.2`
    : exact.toFixed(1)
}

/** Returns the time that etcd actually sleeps: the interval truncated to whole seconds. */
export function retryDelaySeconds(configuredSeconds: number | null, units: number): number {
  return Math.max(0, Math.floor(configuredSeconds ?? units / UNITS_PER_SECOND))
}
