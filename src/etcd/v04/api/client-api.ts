// The HTTP API of etcd 0.4 (upstream: server/server.go, server/v2 and
// server/peer_server_handlers.go).
//
// This file routes the client port. `keys-api.ts` serves `/v2/keys`, and `keys-write.ts` parses
// writes into commands. `peer-api.ts` routes the peer port: Raft RPCs, joins and `admin-api.ts`.
// The leader proposes a write and `pending-requests.ts` responds once it is applied; a follower
// redirects to the leader. `responses.ts` and `statistics.ts` build the responses.

import { unescapeBytes } from '../../../base/go/form.ts'
import { cleanRoute } from '../../../base/go/path.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { readForm } from '../../api/route.ts'
import { createStoreError } from '../../v2store/error.ts'
import { baseName } from '../../v2store/path.ts'
import { getKey } from '../../v2store/read.ts'
import { renderStoreStatistics } from '../../v2store/render.ts'
import { storeIndex } from '../../v2store/store.ts'
import { MACHINES_KEY } from '../member.ts'
import { ETCD04_VERSION } from '../options/config.ts'
import { findMember } from '../registry.ts'
import type { Server } from '../state.ts'
import { handleKeysRequest } from './keys-api.ts'
import {
  type ApiResponse,
  clientErrorResponse,
  emptyResponse,
  jsonResponse,
  NOT_FOUND,
  sendApiResponse,
  textResponse,
} from './responses.ts'
import { renderLeaderStatistics, renderSelfStatistics } from './statistics.ts'

const KEYS = '/v2/keys/'
const KEYS_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'PUT', 'POST', 'DELETE'])

/**
 * Handles a request on the client port.
 *
 * Departure: the v1 API is not implemented; its paths return 404.
 * See `v1-and-tls-of-0-4` in docs/fidelity.md.
 *
 * Source: etcd v0.4.9, server/server.go, installV2.
 */
export function handleClientRequest(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const { path, query } = splitRequestTarget(request.path)
  const isHead = request.method === 'HEAD'
  if (path === undefined) {
    sendApiResponse(system, exchange, emptyResponse(400), isHead)
    return
  }
  const clean = cleanRoute(path)
  if (clean !== path) {
    const location = query === '' ? clean : `${clean}?${query}`
    sendApiResponse(
      system,
      exchange,
      { status: 301, headers: [['Location', location]], body: '' },
      isHead,
    )
    return
  }
  if (path.startsWith(KEYS) && KEYS_METHODS.has(request.method)) {
    const key = `/${path.slice(KEYS.length)}`
    handleKeysRequest(server, { exchange, request, key, form: readForm(request, query) }, system)
    return
  }
  const isRead = request.method === 'GET' || (isHead && path !== '/version')
  const response = isRead ? handleGet(server, path, system) : NOT_FOUND
  sendApiResponse(system, exchange, response, isHead)
}

/**
 * Splits a request target into its unescaped path and its query. The path is undefined if it has an
 * invalid escape.
 */
export function splitRequestTarget(target: string): { path: string | undefined; query: string } {
  const queryStart = target.indexOf('?')
  const path = unescapeBytes(queryStart === -1 ? target : target.slice(0, queryStart), 'path')
  return { path, query: queryStart === -1 ? '' : target.slice(queryStart + 1) }
}

function handleGet(server: Server, path: string, system: System): ApiResponse {
  switch (path) {
    case '/version':
      return textResponse(`etcd ${ETCD04_VERSION}`)
    case '/v2/leader':
      return leaderResponse(server)
    case '/v2/machines':
    case '/v2/peers':
      return textResponse(clientUrls(server, system).join(', '))
    case '/v2/stats/self':
      return jsonResponse(renderSelfStatistics(server, system.wallClock()))
    case '/v2/stats/leader':
      if (server.raft.state !== 'leader')
        return { ...textResponse('not current leader'), status: 403 }
      return jsonResponse(renderLeaderStatistics(server))
    case '/v2/stats/store':
      return jsonResponse(renderStoreStatistics(server.store))
    default:
      return NOT_FOUND
  }
}

/** Returns the leader's peer URL, even though this is the client port. */
function leaderResponse(server: Server): ApiResponse {
  const { leader } = server.raft
  if (leader === '') return clientErrorResponse(createStoreError(301, '', storeIndex(server.store)))
  return textResponse(findMember(server, leader)?.peerUrl ?? '')
}

/**
 * Returns the members' client URLs: the leader's first, even if it has left the registry, then the
 * others in listing order.
 *
 * Source: etcd v0.4.9, server/registry.go, ClientURLs.
 */
function clientUrls(server: Server, system: System): readonly string[] {
  const { leader } = server.raft
  const names = unsortedMemberNames(server, system, 'machines-order')
  return [leader, ...names.filter((name) => name !== leader)]
    .map((name) => (name === '' ? '' : (findMember(server, name)?.clientUrl ?? '')))
    .filter((url) => url !== '')
}

/**
 * Returns the member names in the random order of an unsorted listing. `purpose` names the PRNG
 * stream.
 */
export function unsortedMemberNames(
  server: Server,
  system: System,
  purpose: 'machines-order' | 'registry-order',
): readonly string[] {
  const result = getKey(server.store, MACHINES_KEY, {
    isRecursive: false,
    isSorted: false,
    draw: (low, high) => system.randomInt(purpose, low, high),
    nowUs: system.wallClock(),
  })
  if (result.kind === 'error') return []
  return (result.event.node.nodes ?? []).map((node) => baseName(node.key))
}
