import { formatRfc3339 } from '../../../base/date.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type ExchangeId,
  getHeader,
  type Headers,
  type HttpRequest,
  peerMessageOf,
} from '../../../sim/network/http.ts'
import { type HexId, parseHexId, toRaftId } from '../ids.ts'
import { logEvent, logLine } from '../logger.ts'
import { profileOf } from '../profile.ts'
import { RAFTHTTP } from './peer-status.ts'
import {
  NO_REPORTS,
  type PeerLink,
  type StreamKind,
  type Transport,
  type TransportReport,
  type TransportView,
} from './state.ts'
import { isRaftMessage } from './stream-reader.ts'
import { attachStreamWriter } from './stream-writer.ts'
import { addRemote } from './transport.ts'

const TEXT_HEADERS: Headers = [
  ['Content-Type', 'text/plain; charset=utf-8'],
  ['X-Content-Type-Options', 'nosniff'],
]

interface RaftRequest {
  readonly exchange: ExchangeId
  readonly request: HttpRequest
}

interface ErrorResponse {
  readonly status: number
  readonly text: string
  readonly headers: Headers
}

/**
 * Serves requests under `/raft` on the peer port.
 *
 * Source: etcd v3.4.23, api/rafthttp/http.go.
 */
export function serveRaftRequest(
  transport: Transport,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): readonly TransportReport[] {
  const incoming = { exchange, request }
  const path = request.path.replace(/\?.*/, '')
  if (path === '/raft/probing') serveProbe(incoming, system)
  else if (path.startsWith('/raft/stream/')) serveStream(transport, incoming, path, system)
  else if (path === '/raft' || path === '/raft/snapshot') {
    return serveMessage(transport, incoming, path, system)
  } else
    sendError(exchange, { status: 404, text: '404 page not found', headers: TEXT_HEADERS }, system)
  return NO_REPORTS
}

/**
 * Sends the head, body and end separately, because the requesting peer needs the headers of an
 * error response.
 */
function sendError(
  exchange: ExchangeId,
  { status, text, headers }: ErrorResponse,
  system: System,
): void {
  system.writeHead(exchange, { status, headers })
  system.write(exchange, `${text}\n`)
  system.end(exchange)
}

function serveProbe({ exchange }: RaftRequest, system: System): void {
  const body = `{"OK":true,"Now":"${formatRfc3339(system.wallClock(), 9)}"}\n`
  const headers: Headers = [['Content-Type', 'text/plain; charset=utf-8']]
  system.sendResponse(exchange, { status: 200, headers }, body)
}

/** Returns the error response for a wrong method or a cluster ID mismatch, if any. */
function validateRequest(
  { request }: RaftRequest,
  method: 'GET' | 'POST',
  view: TransportView,
  system: System,
): ErrorResponse | undefined {
  if (request.method !== method) {
    const headers: Headers = [['Allow', method], ...TEXT_HEADERS]
    return { status: 405, text: 'Method Not Allowed', headers }
  }
  const got = getHeader(request.headers, 'X-Etcd-Cluster-Id') ?? ''
  if (got === view.clusterId) return undefined
  logEvent(system, {
    level: 'warn',
    msg: 'request cluster ID mismatch',
    fields: {
      'local-member-id': view.localId,
      'local-member-cluster-id': view.clusterId,
      'local-member-server-version': profileOf(system).release,
      'local-member-server-minimum-cluster-version': '3.0.0',
      'remote-peer-server-name': getHeader(request.headers, 'X-Server-From'),
      'remote-peer-server-version': getHeader(request.headers, 'X-Server-Version'),
      'remote-peer-server-minimum-cluster-version': getHeader(
        request.headers,
        'X-Min-Cluster-Version',
      ),
      'remote-peer-cluster-id': got,
    },
    capnslog: [['E', RAFTHTTP, `request cluster ID mismatch (got ${got} want ${view.clusterId})`]],
  })
  return {
    status: 412,
    text: 'cluster ID mismatch',
    headers: [...clusterIdHeader(view), ...TEXT_HEADERS],
  }
}

function clusterIdHeader(view: TransportView): Headers {
  return [['X-Etcd-Cluster-Id', view.clusterId]]
}

function serveMessage(
  transport: Transport,
  incoming: RaftRequest,
  path: '/raft' | '/raft/snapshot',
  system: System,
): readonly TransportReport[] {
  const { view } = transport
  const { request, exchange } = incoming
  const error = validateRequest(incoming, 'POST', view, system)
  if (error !== undefined) {
    sendError(exchange, error, system)
    return NO_REPORTS
  }
  const from = parseHexId(getHeader(request.headers, 'X-Server-From') ?? '')
  addRemoteFromRequest(transport, from, request, system)
  const message = peerMessageOf(request.body)
  if (message === undefined || !isRaftMessage(message)) {
    const text = 'error unmarshalling raft message'
    sendError(
      exchange,
      { status: 400, text, headers: [...clusterIdHeader(view), ...TEXT_HEADERS] },
      system,
    )
    return NO_REPORTS
  }
  if (path === '/raft/snapshot') {
    const index = message.snapshot?.index ?? 0
    logLine(system, 'I', RAFTHTTP, `receiving database snapshot [index:${index}, from ${from}] ...`)
    const summary = `received and saved database snapshot [index: ${index}, from: ${from}]`
    logLine(system, 'I', RAFTHTTP, `${summary} successfully`)
  }
  const isFromRemoved = from !== undefined && view.removed.has(from)
  const isMisaddressed =
    message.to !== toRaftId(view.localId) && profileOf(system).checksMessageRecipient
  if (isFromRemoved || isMisaddressed) {
    if (isFromRemoved)
      logLine(system, 'W', 'etcdserver', `reject message from removed member ${from}`)
    else {
      const fields = { 'local-member-id': view.localId }
      logEvent(system, { level: 'warn', msg: 'rejected Raft message to mismatch member', fields })
    }
    // Upstream means to respond with 403, but the handler does not recognize the error's type
    // (measured with 3.5.30). Only a stream request therefore tells a member that it was removed.
    const headers: Headers = [...clusterIdHeader(view), ...TEXT_HEADERS]
    sendError(exchange, { status: 500, text: 'error processing raft message', headers }, system)
    return NO_REPORTS
  }
  system.sendResponse(exchange, { status: 204, headers: clusterIdHeader(view) }, '')
  return [{ kind: 'message', message }]
}

/** Registers a sender that is not a known peer as a remote, using its `X-PeerURLs` header. */
function addRemoteFromRequest(
  transport: Transport,
  from: HexId | undefined,
  request: HttpRequest,
  system: System,
): void {
  const urls = getHeader(request.headers, 'X-PeerURLs') ?? ''
  if (from !== undefined && urls !== '') addRemote(transport, from, urls.split(','), system)
}

function serveStream(
  transport: Transport,
  incoming: RaftRequest,
  path: string,
  system: System,
): void {
  const { view } = transport
  const { exchange } = incoming
  const error = validateRequest(incoming, 'GET', view, system)
  if (error !== undefined) {
    sendError(exchange, error, system)
    return
  }
  const [, kind, name = ''] = /^\/raft\/stream\/([^/]*)\/([^/]*)$/.exec(path) ?? []
  const lookup = findPeer(transport, incoming, { kind, name }, system)
  const headers: Headers = [
    ...clusterIdHeader(view),
    ['X-Server-Version', profileOf(system).release],
  ]
  if (lookup.kind === 'rejected') {
    const { status, text } = lookup
    sendError(exchange, { status, text, headers: [...headers, ...TEXT_HEADERS] }, system)
    return
  }
  system.writeHead(exchange, { status: 200, headers })
  attachStreamWriter(transport, lookup, exchange, system)
}

type StreamLookup =
  | { readonly kind: 'found'; readonly link: PeerLink; readonly stream: StreamKind }
  | { readonly kind: 'rejected'; readonly status: number; readonly text: string }

/**
 * Validates a stream request and finds the peer that it comes from.
 *
 * Source: etcd v3.4.23, api/rafthttp/http.go, streamHandler.ServeHTTP.
 */
function findPeer(
  transport: Transport,
  { request }: RaftRequest,
  { kind, name }: { readonly kind: string | undefined; readonly name: string },
  system: System,
): StreamLookup {
  const { view } = transport
  if (kind !== 'msgapp' && kind !== 'message') return rejected(404, 'invalid path')
  const id = parseHexId(name)
  if (id === undefined) return rejected(404, 'invalid from')
  const fields = {
    'local-member-id': view.localId,
    'remote-peer-id-stream-handler': view.localId,
    'remote-peer-id-from': id,
  }
  if (view.removed.has(id)) {
    logEvent(system, {
      level: 'warn',
      msg: 'rejected stream from remote peer because it was removed',
      fields,
      capnslog: [['W', RAFTHTTP, `rejected the stream from peer ${id} since it was removed`]],
    })
    return rejected(410, 'removed member')
  }
  const link = transport.peers.values().find((peer) => peer.id === id)
  if (link === undefined) {
    addRemoteFromRequest(transport, id, request, system)
    logEvent(system, {
      level: 'warn',
      msg: 'failed to find remote peer in cluster',
      fields: { ...fields, 'cluster-id': view.clusterId },
      capnslog: [['E', RAFTHTTP, `failed to find member ${id} in cluster ${view.clusterId}`]],
    })
    return rejected(404, 'error sender not found')
  }
  const wanted = getHeader(request.headers, 'X-Raft-To') ?? ''
  if (wanted !== view.localId) {
    const ids = `got ${wanted} want ${view.localId}`
    logLine(system, 'E', RAFTHTTP, `streaming request ignored (ID mismatch ${ids})`)
    return rejected(412, 'to field mismatch')
  }
  return { kind: 'found', link, stream: kind }
}

function rejected(status: number, text: string): StreamLookup {
  return { kind: 'rejected', status, text }
}
