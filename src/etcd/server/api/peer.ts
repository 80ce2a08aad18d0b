import { V3_VERSIONS } from '../../../base/version.ts'
import type { System } from '../../../sim/host/system.ts'
import { type ExchangeId, getHeader, type HttpRequest } from '../../../sim/network/http.ts'
import { isOlder } from '../apply/cluster-version.ts'
import { CLUSTER_VERSION_HEADER, DOWNGRADE_TARGET_HEADER } from '../transport/members-fetch.ts'
import { clusterIdHeader, renderPeerMembersJson, versionResponse } from './cluster.ts'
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
  withHeaders,
} from './responses.ts'
import type { ApiMember } from './state.ts'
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
  const { version, downgradeTarget } = server.membership
  const excludesOldest = version !== null && isOlder(V3_VERSIONS[0] ?? '', version)
  const headers = [
    clusterIdHeader(server),
    ...(excludesOldest ? [[CLUSTER_VERSION_HEADER, version] as const] : []),
    ...(downgradeTarget === null ? [] : [[DOWNGRADE_TARGET_HEADER, downgradeTarget] as const]),
  ]
  return withHeaders(jsonResponse(`${renderPeerMembersJson(server)}\n`), headers)
}
