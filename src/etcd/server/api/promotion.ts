import { NEVER } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { findMember } from '../../raft/tracker.ts'
import { CHANGE_REFUSALS, idOf } from '../apply/membership.ts'
import { decimalId, type HexId, idOfDecimal, raftIdOf } from '../ids.ts'
import { say } from '../logger.ts'
import type { Member } from '../member.ts'
import type { Outcome, Waiting } from '../raft/pending-requests.ts'
import { proposeMemberChange, requestLimitUs } from '../raft/propose.ts'
import { askMember } from '../transport/request.ts'
import { renderPeerMembers, reply } from './cluster.ts'
import { sayMerged } from './merge-logger.ts'
import {
  type Answer,
  INTERNAL_ERROR,
  json,
  methodNotAllowed,
  type Recipient,
  sendAnswer,
  textError,
} from './responses.ts'
import type { AnswersTo, ApiMember, PromotionRelay, Serving } from './state.ts'
import { refusePromotion } from './strict-reconfig-check.ts'

const PACKAGE = 'etcdserver/api/etcdhttp'
const NOT_LEADER = 'etcdserver: not leader'
const NOT_READY = 'etcdserver: can only promote a learner member which is in sync with leader'

/** How much of the leader's log a learner must have. Source: etcdserver/server.go, readyPercent. */
const READY_SHARE = 0.9

/** Status of the refusals that are not internal errors. */
const STATUS: ReadonlyMap<string, number> = new Map([
  [CHANGE_REFUSALS['id-not-found'], 404],
  [CHANGE_REFUSALS['not-a-learner'], 412],
  [NOT_READY, 412],
])

/**
 * Answers a request to make a voter of a learner.
 *
 * A member that does not lead passes the request on to the leader.
 *
 * Departure: the leader is asked once at each of its URLs, and only one that is known now; upstream
 * goes on for seven seconds.
 *
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/peer.go, peerMemberPromoteHandler;
 * etcdserver/server.go, PromoteMember.
 */
export function handlePromotion(
  server: ApiMember,
  { recipient, method, path }: PromotionRequest,
  system: System,
): void {
  if (method !== 'POST') {
    sendAnswer(system, recipient, methodNotAllowed('POST'))
    return
  }
  const text = path.slice(PROMOTION_PREFIX.length)
  const id = idOfDecimal(text)
  if (id === undefined) {
    reply(server, recipient, textError(404, `member ${text} not found in cluster`), system)
    return
  }
  const reason = reasonAgainst(server, id, system)
  const leader = server.membership.members.get(idOf(server.membership, server.raft.leader))
  if (reason === NOT_LEADER && leader !== undefined) {
    const { exchange } = recipient
    const dueUs = system.monotonic() + requestLimitUs(server)
    const asked = { urls: leader.peerUrls, position: 0, status: 0, body: '' }
    askLeader(server.serving, { exchange, id, dueUs, ...asked }, system)
  } else if (reason === undefined) proposePromotion(server, recipient, id, system)
  else reply(server, recipient, failure(server, { id, reason }, system), system)
}

/** A request for a promotion on its way through the peer port. */
interface PromotionRequest {
  readonly recipient: Recipient
  readonly method: string
  readonly path: string
}

/** Why a leader cannot promote a member. Source: etcdserver/server.go, mayPromoteMember, isLearnerReady. */
export function reasonAgainst(server: ApiMember, id: HexId, system: System): string | undefined {
  const { raft } = server
  if (raft.role !== 'leader') return NOT_LEADER
  const progress = findMember(raft.members, raftIdOf(id))
  const leading = findMember(raft.members, raft.id)?.match ?? 0
  // Whoever is no member is refused when the entry is applied.
  if (progress !== undefined && progress.match < leading * READY_SHARE) return NOT_READY
  return refusePromotion(server, id, system)
}

function proposePromotion(
  server: ApiMember,
  { exchange }: Recipient,
  id: HexId,
  system: System,
): void {
  proposePromotionFor(server, id, { exchange, purpose: { kind: 'promotion', id } }, system)
}

/** Puts a promotion into the log, whoever waits for it. */
export function proposePromotionFor(
  server: ApiMember,
  id: HexId,
  waiting: Pick<Waiting, 'exchange' | 'purpose'>,
  system: System,
): void {
  const unknown: Member = { id, peerUrls: [], name: '', clientUrls: [], isLearner: false }
  const member = { ...(server.membership.members.get(id) ?? unknown), isLearner: false }
  const startedUs = system.monotonic()
  proposeMemberChange(server, { kind: 'promote', member }, { ...waiting, startedUs }, system)
}

/** Answers to promotions that this member has proposed. */
export const PROMOTION_ANSWERS: AnswersTo<'promotion'> = {
  promotion: (server, { exchange, purpose: { id } }, outcome, system) => {
    const recipient: Recipient = { exchange, port: 'peer', isHead: false }
    const reason = reasonIn(outcome)
    const answer =
      reason === undefined
        ? json(`${renderPeerMembers(server)}\n`)
        : failure(server, { id, reason }, system)
    reply(server, recipient, answer, system)
  },
}

function reasonIn(outcome: Outcome): string | undefined {
  if (outcome.kind === 'refused') return CHANGE_REFUSALS[outcome.reason]
  return outcome.kind === 'timed-out' ? outcome.cause : undefined
}

function failure(
  server: ApiMember,
  { id, reason }: { readonly id: HexId; readonly reason: string },
  system: System,
): Answer {
  const status = STATUS.get(reason)
  if (status === undefined) {
    sayMerged(server, PACKAGE, `got unexpected response error (${reason})`, system)
  }
  say(system, 'E', PACKAGE, `error promoting member ${id} (${reason})`)
  return status === undefined ? INTERNAL_ERROR : textError(status, reason)
}

/** The path at which members ask the leader. The id that follows is decimal. */
export const PROMOTION_PREFIX = '/members/promote/'

/** Source: etcd v3.4.23, etcdserver/cluster_util.go, promoteMemberHTTP. */
function askLeader({ relays }: Serving, relay: PromotionRelay, system: System): void {
  const total = Math.max(1, relay.dueUs - system.monotonic())
  const path = `${PROMOTION_PREFIX}${decimalId(relay.id)}`
  const request = { method: 'POST', path, body: '' } as const
  const limits = { dial: NEVER, header: NEVER, total }
  relays.set(askMember(relay.urls[relay.position] ?? '', request, limits, system), relay)
}

/** Whether an input is about one of the relays. */
export function isRelayInput({ relays }: Serving, input: ProgramInput): boolean {
  return 'exchange' in input && input.kind !== 'request' && relays.has(input.exchange)
}

/** Takes an input of a promotion that the leader decides; in the end the request gets its answer. */
export function takeRelayInput(server: ApiMember, input: ProgramInput, system: System): void {
  const { relays } = server.serving
  const relay = 'exchange' in input ? relays.get(input.exchange) : undefined
  if (relay === undefined || !('exchange' in input)) return
  if (input.kind === 'head') relays.set(input.exchange, { ...relay, status: input.head.status })
  if (input.kind === 'chunk') {
    const text = typeof input.body === 'string' ? input.body : ''
    relays.set(input.exchange, { ...relay, body: relay.body + text })
  }
  if (input.kind !== 'ended' && input.kind !== 'failed') return
  relays.delete(input.exchange)
  if (input.kind === 'ended') {
    answerRelay(server, relay, system)
    return
  }
  const next = { ...relay, position: relay.position + 1, status: 0, body: '' }
  const isOver = next.position >= relay.urls.length || system.monotonic() >= relay.dueUs
  if (isOver) answerRelay(server, next, system)
  else askLeader(server.serving, next, system)
}

/** Status 0: none of the leader's URLs answered. */
function answerRelay(
  server: ApiMember,
  { exchange, id, status, body }: PromotionRelay,
  system: System,
): void {
  const recipient: Recipient = { exchange, port: 'peer', isHead: false }
  if (status === 200) {
    reply(server, recipient, json(body), system)
    return
  }
  const [reason = 'etcdserver: request timed out'] = [...STATUS.keys()].filter((known) =>
    body.includes(known),
  )
  reply(server, recipient, failure(server, { id, reason }, system), system)
}
