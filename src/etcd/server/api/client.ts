import { formatRfc3339 } from '../../../base/date.ts'
import { goDuration } from '../../../base/go/duration.ts'
import { jsonComplaint } from '../../../base/go/json-syntax.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { renderLatency } from '../../shared/follower-stats.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { compareBytes } from '../../v2store/path.ts'
import { renderStatistics } from '../../v2store/render.ts'
import { reply, versionAnswer } from './cluster.ts'
import { handleHealth } from './health.ts'
import { metricsAnswer } from './metrics.ts'
import { readTarget } from './request-target.ts'
import {
  type Answer,
  empty,
  json,
  jsonError,
  methodNotAllowed,
  moved,
  NOT_FOUND,
  type Recipient,
  sendAnswer,
  sendBadRequest,
  text,
} from './responses.ts'
import type { ApiMember, RoutedRequest } from './state.ts'
import { authAnswer, INVALID_PATH, isAuthPath, readAuthFlag } from './v2-auth.ts'
import { handleKeys } from './v2-keys.ts'
import { handleMembers } from './v2-members.ts'
import { handleGateway, handleRpc, isRpc } from './v3/serve.ts'

/**
 * Answers a request to the client port.
 *
 * Departure: debugging pages are not there.
 *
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
  const recipient: Recipient = { exchange, port: 'client', isHead: method === 'HEAD' }
  if (isRpc(request)) {
    handleRpc(server, recipient, request, system)
    return
  }
  const target = readTarget(request.path, method)
  if (target.kind === 'malformed') sendBadRequest(system, exchange)
  else if (method === 'OPTIONS') sendAnswer(system, recipient, empty(200))
  else if (target.kind === 'moved') sendAnswer(system, recipient, moved(target.location, method))
  else route(server, { recipient, request, path: target.path, query: target.query }, system)
}

function route(server: ApiMember, asked: RoutedRequest, system: System): void {
  const { recipient, request, path } = asked
  const isKnown = server.config.isV2Enabled
  const isGateway = server.config.v3.isGatewayEnabled
  if (isGateway && (path.startsWith('/v3/') || path.startsWith('/v3beta/'))) {
    handleGateway(server, asked, system)
  } else if (isGateway && path === '/v3') {
    sendAnswer(system, recipient, moved('/v3/', request.method))
  } else if (path === '/health') {
    if (request.method === 'GET') handleHealth(server, asked, system)
    else sendAnswer(system, recipient, methodNotAllowed('GET'))
  } else if (isKnown && isWithin(path, '/v2/keys')) handleKeys(server, asked, system)
  else if (isKnown && isWithin(path, '/v2/members')) handleMembers(server, asked, system)
  else if (isKnown && isAuthPath(path)) handleAuth(server, asked, system)
  else sendAnswer(system, recipient, answerFor(server, asked, system))
}

const isWithin = (path: string, prefix: string): boolean =>
  path === prefix || path.startsWith(`${prefix}/`)

/** What is answered at once and by this member alone. */
function answerFor(server: ApiMember, { request, path }: RoutedRequest, system: System): Answer {
  const { method, body } = request
  switch (path) {
    case '/version':
      return versionAnswer(server, method)
    case '/metrics':
      return metricsAnswer(server)
    case '/config/local/log':
      return logLevelAnswer(method, typeof body === 'string' ? body : '')
    default:
      return server.config.isV2Enabled ? secondVersion(server, method, path, system) : NOT_FOUND
  }
}

function secondVersion(server: ApiMember, method: string, path: string, system: System): Answer {
  switch (path) {
    case '/v2/machines':
      if (method !== 'GET' && method !== 'HEAD') return methodNotAllowed('GET,HEAD')
      return text(clientUrlsOf(server).join(', '))
    case '/v2/stats/self':
      return method === 'GET' ? selfStatistics(server, system) : methodNotAllowed('GET')
    case '/v2/stats/leader':
      return method === 'GET' ? leaderStatistics(server) : methodNotAllowed('GET')
    case '/v2/stats/store':
      return method === 'GET' ? json(renderStatistics(server.store)) : methodNotAllowed('GET')
    default:
      return NOT_FOUND
  }
}

/** Of all members, dead ones too. Source: etcd v3.4.23, membership/cluster.go, ClientURLs. */
function clientUrlsOf({ membership }: ApiMember): readonly string[] {
  const members = [...membership.members.values()]
  return members.flatMap(({ clientUrls }) => clientUrls).sort(compareBytes)
}

function handleAuth(
  server: ApiMember,
  { recipient, request, path }: RoutedRequest,
  system: System,
): void {
  readAuthFlag(server, system)
  const { method, body } = request
  const answer = authAnswer({ method, path, body: typeof body === 'string' ? body : '' })
  // A method or path that is not known is refused before the cluster is named.
  const isRefused = answer.status === 405 || answer === INVALID_PATH
  if (isRefused) sendAnswer(system, recipient, answer)
  else reply(server, recipient, answer, system)
}

const STATES = { leader: 'StateLeader', follower: 'StateFollower' } as const

/**
 * Body of `/v2/stats/self`. Who leads is what this member believes, which is often wrong: see
 * `reportSoftState`.
 *
 * Departure: packet and byte rates are left out, as upstream does while they are zero.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2stats/server.go.
 */
function selfStatistics(server: ApiMember, system: System): Answer {
  const { leadership, config, id } = server
  const { statistics } = leadership
  const { leader, leaderSinceUs, startedUs } = statistics
  const uptime = goDuration(Math.max(0, system.wallClock() - leaderSinceUs))
  const since = formatRfc3339(leaderSinceUs, 9)
  const info = `{"leader":"${leader}","uptime":"${uptime}","startTime":"${since}"}`
  const self = `"name":${quoteJson(config.name)},"id":"${id}","state":"${STATES[statistics.state]}"`
  const start = `"startTime":"${formatRfc3339(startedUs, 9)}","leaderInfo":${info}`
  const { receivedAppends, sentAppends } = statistics
  const counts = `"recvAppendRequestCnt":${receivedAppends},"sendAppendRequestCnt":${sentAppends}`
  return json(`{${self},${start},${counts}}`)
}

/**
 * Body of `/v2/stats/leader`; only the leader has one. All appends of the process count, those of its
 * earlier terms included.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2stats/leader.go.
 */
function leaderStatistics(server: ApiMember): Answer {
  const { raft, id, transport } = server
  if (raft.leader !== raft.id) return jsonError(403, 'not current leader')
  // A map in Go's JSON is ordered by its keys' text.
  const followers = [...transport.peers.values()]
    .sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0))
    .map((peer) => `"${peer.id}":${renderLatency(peer.latency)}`)
  return json(`{"leader":"${id}","followers":{${followers.join(',')}}}`)
}

const LEVELS = /^(CRITICAL|C|ERROR|0|E|WARNING|1|W|NOTICE|2|N|INFO|3|I|DEBUG|4|D|TRACE|5|T)$/

/**
 * Answers `/config/local/log`.
 *
 * Departure: a level is taken, but the journal goes on as before.
 *
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/base.go, logHandleFunc.
 */
function logLevelAnswer(method: string, body: string): Answer {
  if (method !== 'PUT') return methodNotAllowed('PUT')
  const level = levelIn(body)
  if (level === undefined) return jsonError(400, 'Invalid json body')
  return LEVELS.test(level.toUpperCase())
    ? empty(204)
    : jsonError(400, `Invalid log level ${level}`)
}

/** Empty when the document names none; undefined when it is no object with a text. */
function levelIn(body: string): string | undefined {
  if (jsonComplaint(body) !== undefined) return undefined
  const value: unknown = JSON.parse(body)
  if (value === null) return ''
  if (typeof value !== 'object' || Array.isArray(value)) return undefined
  for (const [name, member] of Object.entries(value)) {
    if (name.toLowerCase() !== 'level' || member === null) continue
    return typeof member === 'string' ? member : undefined
  }
  return ''
}
