import { type System, timerKeyOf } from '../../../sim/host/system.ts'
import { type ExchangeId, getHeader, type HttpRequest } from '../../../sim/network/http.ts'
import { profileOf } from '../profile.ts'
import { DOWNGRADE_ENABLED_PATH } from '../transport/member-query.ts'
import { clusterIdHeader, renderPeerMembersJson, versionResponse } from './cluster.ts'
import { awaitReadWithDeadline, READ_DEADLINE_TIMER, readError } from './health.ts'
import { handlePromotion, PROMOTION_PREFIX } from './promotion.ts'
import { parseRequestTarget } from './request-target.ts'
import {
  type ApiResponse,
  jsonResponse,
  methodNotAllowed,
  NOT_FOUND,
  type ResponseRecipient,
  redirectResponse,
  sendBadRequest,
  sendResponse,
  textError,
  withHeaders,
} from './responses.ts'
import type { ApiMember, CompletionHandlers } from './state.ts'
import { HASH_KV_PATH, handleHashKvRequest } from './v3/corruption.ts'
import { handlePeerLeaseRequest, LEASE_RENEW_PATH, LEASE_TTL_PATH } from './v3/forward-to-leader.ts'

/**
 * Handles a non-Raft request to the peer port. Responses carry no CORS headers.
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/peer.go, NewPeerHandler.
 */
export function handlePeerRequest(
  server: ApiMember,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const { method } = request
  const recipient: ResponseRecipient = { exchange, port: 'peer', isHead: method === 'HEAD' }
  const target = parseRequestTarget(request.path, request.method)
  switch (target.kind) {
    case 'malformed':
      sendBadRequest(system, exchange)
      return
    case 'moved':
      sendResponse(system, recipient, redirectResponse(target.location, method))
      return
    case 'target':
      if (target.path === LEASE_RENEW_PATH || target.path === LEASE_TTL_PATH) {
        handlePeerLeaseRequest(server, exchange, request, system)
      } else if (target.path === HASH_KV_PATH)
        handleHashKvRequest(server, recipient, request, system)
      else if (target.path === DOWNGRADE_ENABLED_PATH && profileOf(system).checksDowngradeOnJoin)
        handleDowngradeStatus(server, recipient, method, system)
      else if (target.path.startsWith(PROMOTION_PREFIX)) {
        const token = getHeader(request.headers, 'Authorization') ?? ''
        handlePromotion(server, { recipient, method, path: target.path, token }, system)
      } else sendResponse(system, recipient, localResponse(server, method, target.path))
  }
}

function localResponse(server: ApiMember, method: string, path: string): ApiResponse {
  if (path === '/version') return versionResponse(server, method)
  if (path !== '/members') return NOT_FOUND
  if (method !== 'GET') return methodNotAllowed('GET')
  return withHeaders(jsonResponse(`${renderPeerMembersJson(server)}\n`), [clusterIdHeader(server)])
}

/**
 * Handles `/downgrade/enabled`, which is a linearizable read.
 * Source: etcd v3.5.30, etcdserver/server.go, downgradeEnabledHandler.
 */
function handleDowngradeStatus(
  server: ApiMember,
  recipient: ResponseRecipient,
  method: string,
  system: System,
): void {
  if (method !== 'GET') {
    sendResponse(system, recipient, methodNotAllowed('GET'))
    return
  }
  const { exchange } = recipient
  const context = { kind: 'downgrade-status' } as const
  awaitReadWithDeadline(server, { exchange, context, startedUs: system.monotonic() }, system)
}

export const PEER_COMPLETIONS: CompletionHandlers<'downgrade-status'> = {
  'downgrade-status': (server, { exchange }, outcome, system) => {
    system.clearTimer(READ_DEADLINE_TIMER, timerKeyOf(exchange))
    const error = readError(outcome)
    const body = String(server.membership.downgradeTarget !== null)
    const response: ApiResponse =
      error === undefined
        ? { status: 200, headers: [['Content-Type', 'text/plain']], body }
        : textError(500, `failed linearized read: ${error}`)
    const recipient = { exchange, port: 'peer', isHead: false } as const
    sendResponse(system, recipient, withHeaders(response, [clusterIdHeader(server)]))
  },
}
