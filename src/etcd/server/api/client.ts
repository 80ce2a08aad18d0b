import { formatRfc3339 } from '../../../base/date.ts'
import { formatGoDuration } from '../../../base/go/duration.ts'
import { validateGoJson } from '../../../base/go/json-syntax.ts'
import { compareStrings } from '../../../base/sorted.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { formatFollowerStats } from '../../shared/follower-stats.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { renderStoreStatistics } from '../../v2store/render.ts'
import { profileOf } from '../profile.ts'
import { versionResponse } from './cluster.ts'
import { findProbeChecks, handleHealth, handleProbe } from './health.ts'
import { metricsResponse } from './metrics.ts'
import { parseRequestTarget } from './request-target.ts'
import {
  type ApiResponse,
  emptyResponse,
  jsonError,
  jsonResponse,
  methodNotAllowed,
  NOT_FOUND,
  type ResponseRecipient,
  redirectResponse,
  sendBadRequest,
  sendResponse,
  textResponse,
} from './responses.ts'
import type { ApiMember, RoutedRequest } from './state.ts'
import { handleV2Auth, isV2AuthPath } from './v2-auth.ts'
import { handleV2Keys } from './v2-keys.ts'
import { handleV2Members } from './v2-members.ts'
import { handleGateway, handleGrpcRequest, isGrpcRequest } from './v3/serve.ts'

/**
 * Handles a request to the client port.
 * Departure: the debug endpoints are not implemented.
 * Source: etcd v3.4.23, embed/serve.go, createAccessController; etcdserver/api/v2http/client.go,
 * handleV2.
 */
export function handleClientRequest(
  server: ApiMember,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const { method } = request
  const recipient: ResponseRecipient = { exchange, port: 'client', isHead: method === 'HEAD' }
  if (isGrpcRequest(request)) {
    handleGrpcRequest(server, recipient, request, system)
    return
  }
  const target = parseRequestTarget(request.path, method)
  if (target.kind === 'malformed') sendBadRequest(system, exchange)
  else if (method === 'OPTIONS') sendResponse(system, recipient, emptyResponse(200))
  else if (target.kind === 'moved')
    sendResponse(system, recipient, redirectResponse(target.location, method))
  else route(server, { recipient, request, path: target.path, query: target.query }, system)
}

/**
 * Handles a request to `--listen-metrics-urls`. Unlike the client port, it answers before the
 * member has published itself.
 *
 * Source: etcd v3.5.16, embed/etcd.go, serveMetrics.
 */
export function handleMetricsRequest(
  server: ApiMember,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const recipient: ResponseRecipient = {
    exchange,
    port: 'client',
    isHead: request.method === 'HEAD',
  }
  const target = parseRequestTarget(request.path, request.method)
  if (target.kind === 'target' && /^\/(?:metrics$|health$|livez|readyz)/.test(target.path)) {
    routeStatus(server, { recipient, request, path: target.path, query: target.query }, system)
  } else sendResponse(system, recipient, NOT_FOUND)
}

function route(server: ApiMember, routed: RoutedRequest, system: System): void {
  const { recipient, request, path } = routed
  const isV2Enabled = server.config.isV2Enabled
  const isGateway = server.config.v3.isGatewayEnabled
  if (isGateway && (path.startsWith('/v3/') || path.startsWith('/v3beta/'))) {
    handleGateway(server, routed, system)
  } else if (isGateway && path === '/v3') {
    sendResponse(system, recipient, redirectResponse('/v3/', request.method))
  } else if (isV2Enabled && isWithin(path, '/v2/keys')) handleV2Keys(server, routed, system)
  else if (isV2Enabled && isWithin(path, '/v2/members')) handleV2Members(server, routed, system)
  else if (isV2Enabled && isV2AuthPath(path)) handleV2Auth(server, routed, system)
  else routeStatus(server, routed, system)
}

function routeStatus(server: ApiMember, routed: RoutedRequest, system: System): void {
  const { recipient, request, path } = routed
  const checks = findProbeChecks(server, path)
  if (checks === undefined && path !== '/health')
    sendResponse(system, recipient, localResponse(server, routed, system))
  else if (request.method !== 'GET') sendResponse(system, recipient, methodNotAllowed('GET'))
  else if (checks === undefined) handleHealth(server, routed, system)
  else handleProbe(server, routed, checks, system)
}

const isWithin = (path: string, prefix: string): boolean =>
  path === prefix || path.startsWith(`${prefix}/`)

/** Handles the endpoints that are served immediately from local state. */
function localResponse(
  server: ApiMember,
  { request, path }: RoutedRequest,
  system: System,
): ApiResponse {
  const { method, body } = request
  switch (path) {
    case '/version':
      return versionResponse(server, method)
    case '/metrics':
      return metricsResponse(server)
    case '/config/local/log':
      // This endpoint sets the capnslog log level. Versions with JSON logs have neither capnslog
      // nor the endpoint.
      if (profileOf(system).hasJsonLogs) return NOT_FOUND
      return logLevelResponse(method, typeof body === 'string' ? body : '')
    default:
      return server.config.isV2Enabled ? v2InfoResponse(server, method, path, system) : NOT_FOUND
  }
}

function v2InfoResponse(
  server: ApiMember,
  method: string,
  path: string,
  system: System,
): ApiResponse {
  switch (path) {
    case '/v2/machines':
      if (method !== 'GET' && method !== 'HEAD') return methodNotAllowed('GET,HEAD')
      return textResponse(clientUrlsOf(server).join(', '))
    case '/v2/stats/self':
      return method === 'GET' ? selfStatsResponse(server, system) : methodNotAllowed('GET')
    case '/v2/stats/leader':
      return method === 'GET' ? leaderStatsResponse(server) : methodNotAllowed('GET')
    case '/v2/stats/store':
      return method === 'GET'
        ? jsonResponse(renderStoreStatistics(server.store))
        : methodNotAllowed('GET')
    default:
      return NOT_FOUND
  }
}

/**
 * Returns the client URLs of all members, whether or not they are running. Source: etcd v3.4.23,
 * membership/cluster.go, ClientURLs.
 */
function clientUrlsOf({ membership }: ApiMember): readonly string[] {
  const members = [...membership.members.values()]
  return members.flatMap(({ clientUrls }) => clientUrls).sort(compareStrings)
}

const STATES = { leader: 'StateLeader', follower: 'StateFollower' } as const

/**
 * Handles `/v2/stats/self`. The reported leader is this member's own view and is often wrong: see
 * `reportSoftState`.
 * Departure: packet and byte rates are omitted, as upstream does while they are zero.
 * Source: etcd v3.4.23, etcdserver/api/v2stats/server.go.
 */
function selfStatsResponse(server: ApiMember, system: System): ApiResponse {
  const { leadership, config, id } = server
  const { statistics } = leadership
  const { leader, leaderSinceUs, startedUs } = statistics
  const uptime = formatGoDuration(Math.max(0, system.wallClock() - leaderSinceUs))
  const since = formatRfc3339(leaderSinceUs, 9)
  const info = `{"leader":"${leader}","uptime":"${uptime}","startTime":"${since}"}`
  const self = `"name":${quoteJson(config.name)},"id":"${id}","state":"${STATES[statistics.state]}"`
  const start = `"startTime":"${formatRfc3339(startedUs, 9)}","leaderInfo":${info}`
  const { receivedAppends, sentAppends } = statistics
  const counts = `"recvAppendRequestCnt":${receivedAppends},"sendAppendRequestCnt":${sentAppends}`
  return jsonResponse(`{${self},${start},${counts}}`)
}

/**
 * Handles `/v2/stats/leader`, which only the leader serves. The counters cover all appends since
 * the process started, including those of earlier terms.
 * Source: etcd v3.4.23, etcdserver/api/v2stats/leader.go.
 */
function leaderStatsResponse(server: ApiMember): ApiResponse {
  const { raft, leadership, id, transport } = server
  if (leadership.publishedLeader !== raft.id) return jsonError(403, 'not current leader')
  // Go's JSON encoder sorts map keys as strings.
  const followers = [...transport.peers.values()]
    .sort((a, b) => compareStrings(a.id, b.id))
    .map((peer) => `"${peer.id}":${formatFollowerStats(peer.latency)}`)
  return jsonResponse(`{"leader":"${id}","followers":{${followers.join(',')}}}`)
}

const LEVELS = /^(CRITICAL|C|ERROR|0|E|WARNING|1|W|NOTICE|2|N|INFO|3|I|DEBUG|4|D|TRACE|5|T)$/

/**
 * Handles `/config/local/log`.
 * Departure: a valid log level is accepted but has no effect.
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/base.go, logHandleFunc.
 */
function logLevelResponse(method: string, body: string): ApiResponse {
  if (method !== 'PUT') return methodNotAllowed('PUT')
  const level = parseLogLevel(body)
  if (level === undefined) return jsonError(400, 'Invalid json body')
  return LEVELS.test(level.toUpperCase())
    ? emptyResponse(204)
    : jsonError(400, `Invalid log level ${level}`)
}

/**
 * Returns the `level` field of a JSON body: empty if absent, undefined if the body or the field has
 * the wrong type.
 */
function parseLogLevel(body: string): string | undefined {
  if (validateGoJson(body) !== undefined) return undefined
  const value: unknown = JSON.parse(body)
  if (value === null) return ''
  if (typeof value !== 'object' || Array.isArray(value)) return undefined
  for (const [name, field] of Object.entries(value)) {
    if (name.toLowerCase() !== 'level' || field === null) continue
    return typeof field === 'string' ? field : undefined
  }
  return ''
}
