import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { clusterHeader, renderPeerMembers, versionAnswer } from './cluster.ts'
import { handlePromotion, PROMOTION_PREFIX } from './promotion.ts'
import { readTarget } from './request-target.ts'
import {
  type Answer,
  json,
  methodNotAllowed,
  moved,
  NOT_FOUND,
  type Recipient,
  sendAnswer,
  sendBadRequest,
  withHeaders,
} from './responses.ts'
import type { ApiMember } from './state.ts'
import { answerHash, HASH_PATH } from './v3/corruption.ts'
import { answerMember, RENEW_PATH, TIME_TO_LIVE_PATH } from './v3/forward-to-leader.ts'

/**
 * Answers a request to the peer port that is none of Raft's: no cross-origin headers here.
 *
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/peer.go, NewPeerHandler.
 */
export function handlePeerRequest(
  server: ApiMember,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const { method } = request
  const recipient: Recipient = { exchange, port: 'peer', isHead: method === 'HEAD' }
  const target = readTarget(request.path, request.method)
  switch (target.kind) {
    case 'malformed':
      sendBadRequest(system, exchange)
      return
    case 'moved':
      sendAnswer(system, recipient, moved(target.location, method))
      return
    case 'target':
      if (target.path === RENEW_PATH || target.path === TIME_TO_LIVE_PATH) {
        answerMember(server, exchange, request, system)
      } else if (target.path === HASH_PATH) answerHash(server, recipient, request, system)
      else if (target.path.startsWith(PROMOTION_PREFIX)) {
        handlePromotion(server, { recipient, method, path: target.path }, system)
      } else sendAnswer(system, recipient, answerFor(server, method, target.path))
  }
}

function answerFor(server: ApiMember, method: string, path: string): Answer {
  if (path === '/version') return versionAnswer(server, method)
  if (path !== '/members') return NOT_FOUND
  if (method !== 'GET') return methodNotAllowed('GET')
  return withHeaders(json(`${renderPeerMembers(server)}\n`), [clusterHeader(server)])
}
