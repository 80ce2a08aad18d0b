import { seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { tell } from '../../shared/emit.ts'
import { say } from '../log.ts'
import type { Server } from '../state.ts'
import {
  decideConfig,
  decideFailure,
  decideJoin,
  decideVersion,
  type JoinDecision,
  lostRedirect,
  readMachines,
  unreadable,
} from './join-decision.ts'
import type { JoinAttempt, JoinOutcome } from './join-state.ts'
import {
  advanceQuery,
  beginQuery,
  isQueryInput,
  type PeerAnswer,
  type QueryKind,
  type QueryResult,
} from './peer-query.ts'

/** Ends the pause between two rounds. */
export const JOIN_RETRY_TIMER = 'join-retry'

/**
 * Begins to ask the given addresses, one after the other, whether this machine may join. Whatever
 * the answers are, the list stays as it is: discovery is not asked again.
 *
 * @param peers `host:port`, at least one.
 * @param rounds How often the whole list is tried; at least 1.
 *
 * Source: etcd v0.4.9, server/peer_server.go, startAsFollower and joinCluster.
 */
export function beginJoin(
  server: Server,
  peers: readonly string[],
  rounds: number,
  system: System,
): JoinAttempt {
  const attempt: JoinAttempt = {
    peers,
    rounds,
    round: 0,
    position: 0,
    query: null,
    isListed: false,
    memberCount: 0,
    isAddressTaken: false,
  }
  ask(server, attempt, 'version', system)
  return attempt
}

/** Whether an input belongs to this join: its pause or its question. */
export function isJoinInput(attempt: JoinAttempt, input: ProgramInput): boolean {
  if (input.kind === 'timer') return input.timer === JOIN_RETRY_TIMER
  return attempt.query !== null && isQueryInput(attempt.query, input)
}

/** Handles one input that belongs to the join; gives the outcome once, undefined otherwise. */
export function advanceJoin(
  server: Server,
  attempt: JoinAttempt,
  input: ProgramInput,
  system: System,
): JoinOutcome | undefined {
  const { query } = attempt
  if (query === null) {
    if (input.kind === 'timer') ask(server, attempt, 'version', system)
    return undefined
  }
  const result = advanceQuery(server.config, query, input, system)
  if (result === undefined) return undefined
  const decision = judgeResult(server, attempt, query.kind, result)
  if (decision.kind !== 'go-on') return conclude(server, attempt, decision, system)
  ask(server, attempt, kindAfter(query.kind), system)
  return undefined
}

/** A copy to go on with in a fork. */
export function cloneJoin(attempt: JoinAttempt): JoinAttempt {
  const { query } = attempt
  return { ...attempt, query: query === null ? null : { ...query } }
}

/** What the result of a question means. */
function judgeResult(
  server: Server,
  attempt: JoinAttempt,
  kind: QueryKind,
  result: QueryResult,
): JoinDecision {
  switch (result.kind) {
    case 'failed':
      return decideFailure(kind, result.url, result.failure)
    case 'lost':
      return lostRedirect(result.reason)
    case 'answered':
      return judgeAnswer(server, attempt, kind, result.answer)
  }
}

function judgeAnswer(
  server: Server,
  attempt: JoinAttempt,
  kind: QueryKind,
  answer: PeerAnswer,
): JoinDecision {
  switch (kind) {
    case 'version':
      return decideVersion(answer)
    case 'machines': {
      const machines = readMachines(answer)
      if (machines === undefined) return unreadable('machines')
      attempt.isListed = machines.some(({ name }) => name === server.config.name)
      attempt.memberCount = machines.length
      return { kind: 'go-on' }
    }
    case 'config':
      return decideConfig(answer, attempt)
    case 'join':
      return decideJoin(answer)
  }
}

/** Ends with an address: the next one follows, or the end. */
function conclude(
  server: Server,
  attempt: JoinAttempt,
  decision: Exclude<JoinDecision, { kind: 'go-on' }>,
  system: System,
): JoinOutcome | undefined {
  const { name } = server.config
  const via = addressOf(attempt)
  switch (decision.kind) {
    case 'joined':
      say(system, 'INFO', `${name} joined the cluster via peer ${via}`)
      tell(system, { kind: 'cluster.join-accepted', name, via, token: server.token })
      return { kind: 'joined', via, index: decision.index }
    case 'rejected':
      return decision
    case 'failed':
      say(system, 'INFO', `${name} attempted to join via ${via} failed: ${decision.error}`)
      tell(system, { kind: 'cluster.join-failed', name, via, why: decision.error })
      attempt.isAddressTaken ||= decision.isAddressTaken
      return nextAddress(server, attempt, system)
  }
}

function nextAddress(
  server: Server,
  attempt: JoinAttempt,
  system: System,
): JoinOutcome | undefined {
  attempt.position += 1
  if (attempt.position < attempt.peers.length) {
    ask(server, attempt, 'version', system)
    return undefined
  }
  if (attempt.round === attempt.rounds - 1) {
    const reason = attempt.isAddressTaken ? 'address-taken' : 'no-peer-answers'
    return { kind: 'failed', reason }
  }
  pause(server, attempt, system)
  return undefined
}

/** Waits for the next round. What is slept is only the whole seconds of what is printed. */
function pause(server: Server, attempt: JoinAttempt, system: System): void {
  const { name, retryIntervalSeconds } = server.config
  if (retryIntervalSeconds === null && server.retryUnits === 0) {
    server.retryUnits = system.draw('retry-interval', 50, 99)
  }
  const peers = attempt.peers.join(' ')
  const waiting = retryText(retryIntervalSeconds, server.retryUnits)
  const where = `at ${attempt.round}th time. Retrying in ${waiting} seconds`
  say(
    system,
    'INFO',
    `${name} is unable to join the cluster using any of the peers [${peers}] ${where}`,
  )
  attempt.round += 1
  attempt.position = 0
  attempt.query = null
  attempt.isAddressTaken = false
  const slept = retrySeconds(retryIntervalSeconds, server.retryUnits)
  system.setTimer(JOIN_RETRY_TIMER, 0, seconds(slept))
}

function kindAfter(kind: QueryKind): QueryKind {
  return kind === 'version' ? 'machines' : kind === 'machines' ? 'config' : 'join'
}

function ask(server: Server, attempt: JoinAttempt, kind: QueryKind, system: System): void {
  attempt.query = beginQuery(server.config, kind, `http://${addressOf(attempt)}`, system)
}

function addressOf(attempt: JoinAttempt): string {
  return attempt.peers[attempt.position] ?? ''
}

/**
 * Pauses between two rounds of a join are drawn once per process, in steps of 50 ms: 50..99 of them.
 * Only their whole seconds are slept, although one decimal is printed.
 *
 * Source: etcd v0.4.9, config/config.go, New; measured, see docs/internals/timings.md.
 */
const UNITS_PER_SECOND = 20

/** What the log prints: one decimal, exact halves to the even digit, as Go's `%.1f`. */
export function retryText(configuredSeconds: number | null, units: number): string {
  const exact = configuredSeconds ?? units / UNITS_PER_SECOND
  const quarters = exact * 4
  // x.25 is the one exact half that JavaScript rounds up where Go rounds to the even digit.
  return Number.isInteger(quarters) && quarters % 4 === 1
    ? `${Math.floor(exact)}.2`
    : exact.toFixed(1)
}

/** What is slept: whole seconds. */
export function retrySeconds(configuredSeconds: number | null, units: number): number {
  return Math.max(0, Math.floor(configuredSeconds ?? units / UNITS_PER_SECOND))
}
