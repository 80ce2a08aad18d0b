import type { ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import { type ExchangeId, type HttpRequest, peerMessageOf } from '../../../../sim/network/http.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { toMemberId } from '../../apply/membership.ts'
import { formatDecimalId } from '../../ids.ts'
import { profileOf } from '../../profile.ts'
import { requestTimeoutUs } from '../../raft/propose.ts'
import { sendPeerRequest } from '../../transport/request.ts'
import { promotionHeaders } from '../promotion.ts'
import { jsonResponse, sendResponse, textError } from '../responses.ts'
import type { ApiMember } from '../state.ts'
import { leaseTimeToLive, renewLeaseLocally } from './lease-expiry.ts'
import { relayPromotionResponse, tryPromoteLocally } from './promotion.ts'
import { closeRpcStream, failCall, sendRpcResponse } from './reply.ts'
import type { ForwardedRequest } from './state.ts'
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
  const initial = { urls: [], urlIndex: 0, status: 0, body: '' }
  attemptForward(server, { ...request, revision, deadlineUs, ...initial }, system)
}

function attemptForward(server: ApiMember, forwarded: ForwardedRequest, system: System): void {
  const { membership, raft, calls, config } = server
  if (forwarded.kind === 'renew' && isDeposedDuringStall(server, system)) {
    scheduleRetry(server, { ...forwarded, isCheckingLeadership: true }, system)
    return
  }
  if (tryLocally(server, forwarded, system)) return
  const leader = membership.members.get(toMemberId(membership, raft.leader))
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

/**
 * Returns true if the server takes itself for the leader only because its Raft loop is waiting for
 * the disk. It checks its leadership before a renewal, which waits for the disk too, and then fails.
 *
 * Source: etcd v3.5.30, etcdserver/server.go, ensureLeadership; measured on 3.5 to 3.7.
 */
function isDeposedDuringStall(
  { leadership, raft, driver, config }: ApiMember,
  system: System,
): boolean {
  if (!leadership.isLeader || raft.role === 'leader' || driver.pendingSync === null) return false
  const stallUs = system.monotonic() - driver.pendingSync.sinceUs
  return profileOf(system).confirmsLeadershipForLeases && stallUs > ACTIVE_TICKS * config.tickUs
}

/** Handles the request if this member is the leader. Returns whether it did. */
function tryLocally(server: ApiMember, forwarded: ForwardedRequest, system: System): boolean {
  const { call, kind, id, withKeys, revision } = forwarded
  if (kind === 'promote') return tryPromoteLocally(server, call, id, system)
  if (!server.backend.leases.isPrimary) return false
  if (kind === 'renew') {
    const ttl = renewLeaseLocally(server, id, system)
    // For an expired lease, the response is deferred until the lease is revoked.
    if (ttl !== undefined)
      sendKeepAliveResponse(server, call.exchange, { id, ttl, revision }, system)
  } else sendTimeToLive(server, forwarded, leaseTimeToLive(server, id, withKeys, system), system)
  return true
}

function sendTimeToLive(
  server: ApiMember,
  { call, id }: ForwardedRequest,
  result: ReturnType<typeof leaseTimeToLive>,
  system: System,
): void {
  const header = { revision: server.backend.keys.revision }
  sendRpcResponse(
    server,
    call,
    typedMessage('LeaseTimeToLiveResponse', { header, id, ...result }),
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
    else if (hasTime) attemptForward(server, forwarded, system)
    else
      failCall(server, forwarded.call, server.raft.leader === 0 ? 'no-leader' : 'timed-out', system)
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
 * Handles the leader's response. On failure, tries the leader's next URL and then schedules a
 * retry.
 */
export function handleForwardedInput(server: ApiMember, input: ProgramInput, system: System): void {
  if (input.kind !== 'response' && input.kind !== 'failed') return
  const forwarded = server.calls.forwarded.get(input.exchange)
  if (forwarded === undefined) return
  server.calls.forwarded.delete(input.exchange)
  if (input.kind === 'response' && relayResponse(server, forwarded, input, system)) return
  const urlIndex = forwarded.urlIndex + 1
  if (urlIndex < forwarded.urls.length) sendToLeader(server, { ...forwarded, urlIndex }, system)
  else scheduleRetry(server, forwarded, system)
}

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
  const { call, kind, id, revision } = forwarded
  const text = typeof body === 'string' ? body : ''
  if (kind === 'promote') return relayPromotionResponse(server, forwarded, { status, text }, system)
  if (status !== 200) return false
  const result = JSON.parse(text)
  if (kind === 'time-to-live') sendTimeToLive(server, forwarded, result, system)
  else sendKeepAliveResponse(server, call.exchange, { id, ttl: result.ttl, revision }, system)
  return true
}

/**
 * Starts the next queued renewal of a keep-alive stream. Renewals are processed one at a time, in
 * order.
 */
export function renewNextLease(server: ApiMember, exchange: number, system: System): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined) return
  const [id] = stream.renewals
  if (id !== undefined) {
    forwardToLeader(server, { call: stream.call, kind: 'renew', id, withKeys: false }, system)
  } else if (stream.isHalfClosed) closeRpcStream(server, stream.call, system)
}

/** Sends a keep-alive response and starts the next renewal. `ttl` is 0 for an unknown lease. */
export function sendKeepAliveResponse(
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
  const recipient = { exchange, port: 'peer', isHead: false } as const
  const message = peerMessageOf(body) ?? {}
  const { id = '0', withKeys = false } = message as { id?: string; withKeys?: boolean }
  if (!server.backend.leases.isPrimary) {
    sendResponse(system, recipient, textError(400, NOT_PRIMARY))
  } else if (path === LEASE_TTL_PATH) {
    sendResponse(
      system,
      recipient,
      jsonResponse(JSON.stringify(leaseTimeToLive(server, id, withKeys, system))),
    )
  } else {
    // Departure: upstream waits until an expired lease is revoked; here it is reported as gone
    // immediately.
    const ttl = renewLeaseLocally(server, id, system) ?? 0
    sendResponse(system, recipient, jsonResponse(JSON.stringify({ ttl })))
  }
}
