import { NEVER } from '../../../../base/time.ts'
import type { ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import { type ExchangeId, type HttpRequest, peerMessageOf } from '../../../../sim/network/http.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { emitApiEvent, type LeaseStatus } from '../../api-event.ts'
import { toMemberId } from '../../apply/membership.ts'
import { formatDecimalId } from '../../ids.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import { requestTimeoutUs } from '../../raft/propose.ts'
import { sendPeerRequest } from '../../transport/request.ts'
import { promotionHeaders } from '../promotion.ts'
import { type ApiResponse, jsonResponse, sendResponse, textError } from '../responses.ts'
import type { ApiMember } from '../state.ts'
import { addWait, awaitApplyLoop, awaitLock, isWaiting } from '../waits.ts'
import { leaseTimeToLive, renewLeaseLocally } from './lease-expiry.ts'
import { relayPromotionResponse, tryPromoteLocally } from './promotion.ts'
import { closeRpcStream, failCall, sendRpcResponse } from './reply.ts'
import type { ForwardedRequest, LeaseQuery } from './state.ts'
import { updateStream } from './stream.ts'

/** Timer that retries the forwarded requests that are waiting for a leader. */
export const FORWARD_RETRY_TIMER = 'forward-retry'

/** Peer endpoint for lease renewals. Source: etcd v3.4.23, lease/leasehttp/http.go. */
export const LEASE_RENEW_PATH = '/leases'
/** Peer endpoint for lease TTL queries. */
export const LEASE_TTL_PATH = '/leases/internal'

/**
 * Handles a leader-only request: locally on the leader, otherwise by forwarding it and retrying
 * until the request timeout.
 * Source: etcd v3.4.23, etcdserver/v3_server.go, LeaseRenew and LeaseTimeToLive; server.go,
 * PromoteMember.
 */
export function forwardToLeader(
  server: ApiMember,
  request: Pick<ForwardedRequest, 'call' | 'kind' | 'id' | 'withKeys'>,
  system: System,
): void {
  const deadlineUs = system.monotonic() + requestTimeoutUs(server)
  const { revision } = server.backend.keys
  const initial = { immediateRetries: 0, urls: [], urlIndex: 0, status: 0, body: '' }
  const forwarded = { ...request, revision, deadlineUs, ...initial }
  const isBehind =
    request.kind === 'promote' &&
    profileOf(system).promotionAwaitsApply &&
    awaitApplyLoop(server, request.call.exchange, { kind: 'promote', forwarded }, system)
  if (!isBehind) attemptForward(server, forwarded, system)
}

export function attemptForward(
  server: ApiMember,
  forwarded: ForwardedRequest,
  system: System,
): void {
  const { call, kind, id, withKeys } = forwarded
  if (kind === 'promote') {
    if (!tryPromoteLocally(server, call, id, system)) sendOrAwaitLeader(server, forwarded, system)
  } else if (kind === 'renew' && isDeposedDuringStall(server, system)) {
    scheduleRetry(server, { ...forwarded, isCheckingLeadership: true }, system)
  } else if (server.leadership.isLeader) {
    const { exchange } = call
    startLeaseQuery(server, { kind, id, withKeys, exchange, local: forwarded }, system)
  } else sendOrAwaitLeader(server, forwarded, system)
}

/** Sends a request to the leader, or keeps it until another member leads or this one can answer. */
function sendOrAwaitLeader(server: ApiMember, forwarded: ForwardedRequest, system: System): void {
  const { membership, leadership, calls, config } = server
  const leader = membership.members.get(toMemberId(membership, leadership.publishedLeader))
  if (leader !== undefined && leader.id !== server.id) {
    sendToLeader(server, { ...forwarded, urls: leader.peerUrls, urlIndex: 0 }, system)
    return
  }
  calls.awaitingLeader = [...calls.awaitingLeader, forwarded]
  const remainingUs = forwarded.deadlineUs - system.monotonic()
  const electionTimeoutUs = config.electionTicks * config.tickUs
  if (calls.awaitingLeader.length === 1) {
    system.setTimer(FORWARD_RETRY_TIMER, 0, Math.max(0, Math.min(remainingUs, electionTimeoutUs)))
  }
}

/** A member counts as active for this many heartbeat intervals after its last tick. */
const ACTIVE_TICKS = 3
const NOT_PRIMARY = 'not a primary lessor'
const APPLY_TIMED_OUT = 'waiting for node to catch up its applied index has timed out'

/**
 * Returns true if the server takes itself for the leader only because its Raft loop is stalled.
 * It checks its leadership before a renewal, which waits for that loop too, and then fails.
 *
 * Source: etcd v3.5.30, etcdserver/server.go, ensureLeadership; measured on 3.5 to 3.7.
 */
function isDeposedDuringStall(
  { leadership, raft, driver, config }: ApiMember,
  system: System,
): boolean {
  if (!leadership.isLeader || raft.role === 'leader' || driver.stall === null) return false
  const stallUs = system.monotonic() - driver.stall.sinceUs
  return profileOf(system).confirmsLeadershipForLeases && stallUs > ACTIVE_TICKS * config.tickUs
}

/**
 * Answers a lease query, once this member has applied the entries that it knows to be committed.
 * Source: etcd v3.4.23, etcdserver/v3_server.go, LeaseRenew; lease/leasehttp/http.go, ServeHTTP.
 */
function startLeaseQuery(server: ApiMember, query: LeaseQuery, system: System): void {
  if (!awaitApplyLoop(server, query.exchange, { kind: 'lease-query', query }, system))
    answerLeaseQuery(server, query, system)
}

/** Handles the end of the second for which a query may wait for the apply loop. */
export function failLeaseQuery(server: ApiMember, query: LeaseQuery, system: System): void {
  const { local } = query
  if (local === undefined) respondToPeer(query, textError(408, APPLY_TIMED_OUT), system)
  else if (local.isRetry) scheduleRetry(server, local, system)
  else failCall(server, local.call, 'apply-timed-out', system)
}

export function answerLeaseQuery(server: ApiMember, query: LeaseQuery, system: System): void {
  const { kind, id, withKeys, exchange, local } = query
  const { leases } = server.backend
  const task = { kind: 'lease-query', query } as const
  if (awaitLock(server, 'lessor', exchange, task)) return
  if (!leases.isPrimary) {
    if (local === undefined) respondToPeer(query, textError(400, NOT_PRIMARY), system)
    else sendOrAwaitLeader(server, local, system)
    return
  }
  // An expired lease cannot be renewed, but it survives if the leader changes before its revocation.
  if (kind === 'renew' && (leases.byId.get(id)?.expiryUs ?? NEVER) <= system.monotonic()) {
    addWait(server, { exchange, until: { kind: 'revoked', lease: id }, dueUs: NEVER, task }, system)
    return
  }
  const status =
    kind === 'renew'
      ? { id, ttl: renewLeaseLocally(server, id, system), grantedTtl: 0, keys: [] }
      : leaseTimeToLive(server, id, withKeys, system)
  emitApiEvent(server, { kind: 'lease.answered', query: kind, withKeys, status }, system)
  if (local === undefined) respondToPeer(query, jsonResponse(JSON.stringify(status)), system)
  else sendLeaseStatus(server, local, status, system)
}

function respondToPeer({ exchange }: LeaseQuery, response: ApiResponse, system: System): void {
  sendResponse(system, { exchange, port: 'peer', isHead: false }, response)
}

function sendLeaseStatus(
  server: ApiMember,
  { call, kind, revision }: ForwardedRequest,
  status: LeaseStatus,
  system: System,
): void {
  if (kind === 'renew')
    sendKeepAliveResponse(server, call.exchange, { ...status, revision }, system)
  else sendTimeToLive(server, call, status, system)
}

/** Sends the leader's answer. Its header needs the revision, so it waits for the database. */
export function sendTimeToLive(
  server: ApiMember,
  call: V3Call,
  lease: LeaseStatus,
  system: System,
): void {
  const task = { kind: 'send-time-to-live', call, lease } as const
  if (awaitLock(server, 'database', call.exchange, task)) return
  const header = { revision: server.backend.keys.revision }
  sendRpcResponse(
    server,
    call,
    typedMessage('LeaseTimeToLiveResponse', { header, ...lease }),
    system,
  )
}

/** Retries the requests that are waiting for a leader, and fails those past their deadline. */
export function onForwardRetryTimer(server: ApiMember, system: System): void {
  const { calls } = server
  const { awaitingLeader } = calls
  calls.awaitingLeader = []
  for (const forwarded of awaitingLeader) {
    const hasTime = forwarded.deadlineUs > system.monotonic()
    if (forwarded.isCheckingLeadership && !(hasTime && isDeposedDuringStall(server, system)))
      failCall(server, forwarded.call, { code: 2, text: NOT_PRIMARY }, system)
    else if (hasTime) attemptForward(server, { ...forwarded, isRetry: true }, system)
    else
      failCall(
        server,
        forwarded.call,
        server.leadership.publishedLeader === 0 ? 'no-leader' : 'timed-out',
        system,
      )
  }
}

const PATHS = { renew: LEASE_RENEW_PATH, 'time-to-live': LEASE_TTL_PATH } as const

function sendToLeader(server: ApiMember, forwarded: ForwardedRequest, system: System): void {
  const { kind, id, withKeys, urls, urlIndex, deadlineUs } = forwarded
  const path = kind === 'promote' ? `/members/promote/${formatDecimalId(id)}` : PATHS[kind]
  const body = { kind: 'peer-call', message: { id, withKeys } } as const
  const total = Math.max(1, deadlineUs - system.monotonic())
  const headers = kind === 'promote' ? promotionHeaders(forwarded.call.token, system) : []
  const request = { method: 'POST', path, headers, body } as const
  server.calls.forwarded.set(
    sendPeerRequest(
      { url: urls[urlIndex] ?? '', dialer: server.config.peerDialer },
      request,
      { total },
      system,
    ),
    forwarded,
  )
}

/** Whether the input belongs to a request that was forwarded to the leader. */
export function isForwardedInput({ calls }: ApiMember, input: ProgramInput): boolean {
  return 'exchange' in input && input.kind !== 'request' && calls.forwarded.has(input.exchange)
}

/**
 * etcd repeats a failed promotion without a pause, so a connection from before the leader's restart
 * costs it only a round trip. A failure that lasts would take thousands of requests, so the simulator
 * pauses after this many. See `promotion-retries` in docs/fidelity.md.
 *
 * Source: etcd v3.4.23 to v3.7.1, etcdserver/server.go, PromoteMember.
 */
const MAX_IMMEDIATE_RETRIES = 3

/** Handles the leader's response. On failure, tries the leader's next URL, and then starts over. */
export function handleForwardedInput(server: ApiMember, input: ProgramInput, system: System): void {
  if (input.kind !== 'response' && input.kind !== 'failed') return
  const forwarded = server.calls.forwarded.get(input.exchange)
  if (forwarded === undefined) return
  server.calls.forwarded.delete(input.exchange)
  if (input.kind === 'response' && relayResponse(server, forwarded, input, system)) return
  const urlIndex = forwarded.urlIndex + 1
  if (urlIndex < forwarded.urls.length) sendToLeader(server, { ...forwarded, urlIndex }, system)
  else if (retriesImmediately(forwarded, system)) {
    const immediateRetries = forwarded.immediateRetries + 1
    attemptForward(server, { ...forwarded, immediateRetries }, system)
  } else scheduleRetry(server, forwarded, system)
}

const retriesImmediately = (
  { kind, immediateRetries, deadlineUs }: ForwardedRequest,
  system: System,
): boolean =>
  kind === 'promote' && immediateRetries < MAX_IMMEDIATE_RETRIES && system.monotonic() < deadlineUs

/**
 * Queues a retry after the presumed leader turned out to be unreachable or no longer the leader.
 */
function scheduleRetry(server: ApiMember, forwarded: ForwardedRequest, system: System): void {
  const { calls, config } = server
  calls.awaitingLeader = [...calls.awaitingLeader, forwarded]
  if (calls.awaitingLeader.length > 1) return
  const remainingUs = forwarded.deadlineUs - system.monotonic()
  system.setTimer(FORWARD_RETRY_TIMER, 0, Math.max(0, Math.min(remainingUs, config.tickUs)))
}

/** Relays the leader's response to the client. Returns false if the request should be retried. */
function relayResponse(
  server: ApiMember,
  forwarded: ForwardedRequest,
  { status, body }: Extract<ProgramInput, { kind: 'response' }>,
  system: System,
): boolean {
  const text = typeof body === 'string' ? body : ''
  if (forwarded.kind === 'promote')
    return relayPromotionResponse(server, forwarded, { status, text }, system)
  if (status !== 200) return false
  sendLeaseStatus(server, forwarded, JSON.parse(text), system)
  return true
}

/**
 * Starts the next queued renewal of a keep-alive stream. Renewals are processed one at a time, in
 * order. Each begins by reading the revision for its response header.
 */
export function renewNextLease(server: ApiMember, exchange: number, system: System): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined) return
  const [id] = stream.renewals
  if (id === undefined) {
    if (stream.isHalfClosed && !isWaiting(server, exchange))
      closeRpcStream(server, stream.call, system)
  } else if (!awaitLock(server, 'database', exchange, { kind: 'renew-next', exchange })) {
    forwardToLeader(server, { call: stream.call, kind: 'renew', id, withKeys: false }, system)
  }
}

/** Sends a keep-alive response and starts the next renewal. `ttl` is 0 for an unknown lease. */
function sendKeepAliveResponse(
  server: ApiMember,
  exchange: number,
  { id, ttl, revision }: { readonly id: string; readonly ttl: number; readonly revision: number },
  system: System,
): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined) return
  const message = { header: { revision }, id, ttl }
  sendRpcResponse(server, stream.call, typedMessage('LeaseKeepAliveResponse', message), system)
  updateStream(server, exchange, { renewals: stream.renewals.slice(1) })
  renewNextLease(server, exchange, system)
}

/**
 * Handles a lease renewal or TTL query forwarded by another member.
 * Source: etcd v3.4.23, lease/leasehttp/http.go, ServeHTTP.
 */
export function handlePeerLeaseRequest(
  server: ApiMember,
  exchange: ExchangeId,
  { path, body }: Pick<HttpRequest, 'path' | 'body'>,
  system: System,
): void {
  const message = peerMessageOf(body) ?? {}
  const { id = '0', withKeys = false } = message as { id?: string; withKeys?: boolean }
  const kind = path === LEASE_TTL_PATH ? 'time-to-live' : 'renew'
  startLeaseQuery(server, { kind, id, withKeys, exchange }, system)
}
