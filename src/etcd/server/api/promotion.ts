import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Headers } from '../../../sim/network/http.ts'
import { internalErrorMessage, type RpcErrorName } from '../../api/errors.ts'
import { findMember } from '../../raft/tracker.ts'
import { toMemberId } from '../apply/membership.ts'
import { formatDecimalId, type HexId, parseDecimalId, toRaftId } from '../ids.ts'
import { logLine } from '../logger.ts'
import type { Member } from '../member.ts'
import { profileOf } from '../profile.ts'
import type { PendingRequest, RequestOutcome } from '../raft/pending-requests.ts'
import { proposeMemberChange, requestTimeoutUs } from '../raft/propose.ts'
import { sendPeerRequest } from '../transport/request.ts'
import { renderPeerMembersJson, sendWithClusterId } from './cluster.ts'
import { MEMBERSHIP_ERRORS, type MembershipError } from './membership-errors.ts'
import { logMergedError } from './merge-logger.ts'
import {
  type ApiResponse,
  INTERNAL_ERROR,
  jsonResponse,
  methodNotAllowed,
  type ResponseRecipient,
  sendResponse,
  textError,
} from './responses.ts'
import type {
  ApiMember,
  CompletionHandlers,
  PeerPromotion,
  PromotionRelay,
  ServingState,
} from './state.ts'
import { emitChangeChecked, validatePromotionQuorum } from './strict-reconfig-check.ts'
import { checkAdminToken } from './v3/propose.ts'
import { awaitApplyLoop } from './waits.ts'

const PACKAGE = 'etcdserver/api/etcdhttp'

/**
 * Fraction of the leader's log that a learner must have before promotion. Source:
 * etcdserver/server.go, readyPercent.
 */
const READY_FRACTION = 0.9

/** HTTP status of each expected error. Any other error is a 500. */
const STATUS_BY_ERROR: Readonly<Partial<Record<MembershipError, number>>> = {
  'id-not-found': 404,
  'not-a-learner': 412,
  'learner-not-ready': 412,
}

/**
 * Returns the error in the leader's response to a forwarded promotion, or undefined if the response
 * is not one of the expected errors. Two errors share status 412, so the body tells them apart.
 *
 * Source: etcd v3.4.23, etcdserver/cluster_util.go, promoteMemberHTTP.
 */
export function parsePromotionError(status: number, body: string): MembershipError | undefined {
  if (status === 404) return 'id-not-found'
  if (status !== 412) return undefined
  const errors = ['learner-not-ready', 'not-a-learner'] as const
  return errors.find((error) => body.includes(MEMBERSHIP_ERRORS[error]))
}

/**
 * Handles a learner promotion request on the peer port. A non-leader forwards it to the leader.
 * Departure: only the currently known leader is tried, once per URL; upstream retries for seven
 * seconds. See `promotion-at-leader-change` in docs/fidelity.md.
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/peer.go, peerMemberPromoteHandler;
 * etcdserver/server.go, PromoteMember.
 */
export function handlePromotion(
  server: ApiMember,
  { recipient, method, path, token: given }: PromotionRequest,
  system: System,
): void {
  if (method !== 'POST') {
    sendResponse(system, recipient, methodNotAllowed('POST'))
    return
  }
  const text = path.slice(PROMOTION_PREFIX.length)
  const id = parseDecimalId(text)
  if (id === undefined) {
    sendWithClusterId(
      server,
      recipient,
      textError(404, `member ${text} not found in cluster`),
      system,
    )
    return
  }
  const token = profileOf(system).forwardsPromotionToken ? given : ''
  const denial = checkAdminToken(server, token, system)
  const request = { recipient, id, token }
  if (denial !== undefined) {
    failPeerPromotion(server, request, denial, system)
    return
  }
  const isBehind =
    profileOf(system).promotionAwaitsApply &&
    awaitApplyLoop(server, recipient.exchange, { kind: 'promote-for-peer', request }, system)
  if (!isBehind) promoteForPeer(server, request, system)
}

export function failPeerPromotion(
  server: ApiMember,
  { recipient, id }: PeerPromotion,
  error: RpcErrorName,
  system: System,
): void {
  const response = logAndBuildError(server, id, { cause: internalErrorMessage(error) }, system)
  sendWithClusterId(server, recipient, response, system)
}

/** Proposes a peer's promotion, forwards it to the leader, or refuses it. */
export function promoteForPeer(
  server: ApiMember,
  { recipient, id, token }: PeerPromotion,
  system: System,
): void {
  const error = validatePromotion(server, id, system)
  const leader = server.membership.members.get(
    toMemberId(server.membership, server.leadership.publishedLeader),
  )
  if (error === 'not-leader' && leader !== undefined && leader.id !== server.id) {
    const { exchange } = recipient
    const deadlineUs = system.monotonic() + requestTimeoutUs(server)
    const attempt = { urls: leader.peerUrls, urlIndex: 0, status: 0, body: '' }
    sendToLeader(server, { exchange, id, token, deadlineUs, ...attempt }, system)
  } else if (error === undefined) proposeForPeer(server, recipient, id, system)
  else sendWithClusterId(server, recipient, logAndBuildError(server, id, error, system), system)
}

interface PromotionRequest {
  readonly recipient: ResponseRecipient
  readonly method: string
  readonly path: string
  /** The `Authorization` header, or an empty string. */
  readonly token: string
}

/**
 * Returns the error that prevents this member from promoting the learner, if any. Source:
 * etcdserver/server.go, mayPromoteMember, isLearnerReady.
 */
export function validatePromotion(
  server: ApiMember,
  id: HexId,
  system: System,
): MembershipError | undefined {
  const refusal = findPromotionError(server, id, system)
  emitChangeChecked(server, { kind: 'promote', id }, refusal, system)
  return refusal
}

function findPromotionError(
  server: ApiMember,
  id: HexId,
  system: System,
): MembershipError | undefined {
  const { raft } = server
  if (raft.role !== 'leader') return 'not-leader'
  const progress = findMember(raft.members, toRaftId(id))
  const leaderMatch = findMember(raft.members, raft.id)?.match ?? 0
  // Versions without `checksPromotedMember` reject an unknown member ID only when the entry is
  // applied.
  if (profileOf(system).checksPromotedMember && !server.membership.members.has(id))
    return 'id-not-found'
  if (progress !== undefined && progress.match < leaderMatch * READY_FRACTION)
    return 'learner-not-ready'
  return validatePromotionQuorum(server, id, system)
}

function proposeForPeer(
  server: ApiMember,
  { exchange }: ResponseRecipient,
  id: HexId,
  system: System,
): void {
  proposePromotionFor(server, id, { exchange, context: { kind: 'promotion', id } }, system)
}

/** Proposes the conf change that promotes a learner. Shared by the peer port and the v3 API. */
export function proposePromotionFor(
  server: ApiMember,
  id: HexId,
  waiting: Pick<PendingRequest, 'exchange' | 'context'>,
  system: System,
): void {
  const unknown: Member = { id, peerUrls: [], name: '', clientUrls: [], isLearner: false }
  const member = { ...(server.membership.members.get(id) ?? unknown), isLearner: false }
  const startedUs = system.monotonic()
  proposeMemberChange(server, { kind: 'promote', member }, { ...waiting, startedUs }, system)
}

/** Responds when a promotion proposed for the peer port completes. */
export const PROMOTION_COMPLETIONS: CompletionHandlers<'promotion'> = {
  promotion: (server, { exchange, context: { id } }, outcome, system) => {
    const recipient: ResponseRecipient = { exchange, port: 'peer', isHead: false }
    const error = errorOf(outcome)
    const response =
      error === undefined
        ? jsonResponse(`${renderPeerMembersJson(server)}\n`)
        : logAndBuildError(server, id, error, system)
    sendWithClusterId(server, recipient, response, system)
  },
}

/** A membership error, or a timeout with its message. */
type PromotionFailure = MembershipError | { readonly cause: string }

function errorOf(outcome: RequestOutcome): PromotionFailure | undefined {
  if (outcome.kind === 'rejected') return outcome.reason
  return outcome.kind === 'timed-out' ? outcome : undefined
}

function logAndBuildError(
  server: ApiMember,
  id: HexId,
  error: PromotionFailure,
  system: System,
): ApiResponse {
  const [reason, status] =
    typeof error === 'string' ? [MEMBERSHIP_ERRORS[error], STATUS_BY_ERROR[error]] : [error.cause]
  if (status === undefined) {
    logMergedError(server, PACKAGE, `got unexpected response error (${reason})`, system)
  }
  logLine(system, 'E', PACKAGE, `error promoting member ${id} (${reason})`)
  return status === undefined ? INTERNAL_ERROR : textError(status, reason)
}

/** Peer endpoint for promotions. The member ID follows in decimal. */
export const PROMOTION_PREFIX = '/members/promote/'

/** Returns the headers with which a promotion is forwarded. */
export function promotionHeaders(token: string, system: System): Headers {
  return token !== '' && profileOf(system).forwardsPromotionToken ? [['Authorization', token]] : []
}

/** Source: etcd v3.4.23, etcdserver/cluster_util.go, promoteMemberHTTP. */
function sendToLeader({ serving, config }: ApiMember, relay: PromotionRelay, system: System): void {
  const total = Math.max(1, relay.deadlineUs - system.monotonic())
  const path = `${PROMOTION_PREFIX}${formatDecimalId(relay.id)}`
  const headers = promotionHeaders(relay.token, system)
  const request = { method: 'POST', path, headers, body: '' } as const
  const leader = { url: relay.urls[relay.urlIndex] ?? '', dialer: config.peerDialer }
  serving.relays.set(sendPeerRequest(leader, request, { total }, system), relay)
}

/** Whether the input belongs to a promotion that was forwarded to the leader. */
export function isPromotionRelayInput({ relays }: ServingState, input: ProgramInput): boolean {
  return 'exchange' in input && input.kind !== 'request' && relays.has(input.exchange)
}

/**
 * Collects the leader's response to a forwarded promotion and relays it to the caller. If the
 * request fails, tries the leader's next URL.
 */
export function handlePromotionRelayInput(
  server: ApiMember,
  input: ProgramInput,
  system: System,
): void {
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
    relayResponse(server, relay, system)
    return
  }
  const next = { ...relay, urlIndex: relay.urlIndex + 1, status: 0, body: '' }
  const isExhausted = next.urlIndex >= relay.urls.length || system.monotonic() >= relay.deadlineUs
  if (isExhausted) relayResponse(server, next, system)
  else sendToLeader(server, next, system)
}

/** Relays the leader's response. Status 0 means that none of the leader's URLs responded. */
function relayResponse(
  server: ApiMember,
  { exchange, id, status, body }: PromotionRelay,
  system: System,
): void {
  const recipient: ResponseRecipient = { exchange, port: 'peer', isHead: false }
  if (status === 200) {
    sendWithClusterId(server, recipient, jsonResponse(body), system)
    return
  }
  const error = parsePromotionError(status, body) ?? { cause: internalErrorMessage('timed-out') }
  sendWithClusterId(server, recipient, logAndBuildError(server, id, error, system), system)
}
