import { formatRfc3339 } from '../../../base/date.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type ExchangeId,
  type Headers,
  type HttpRequest,
  headerOf,
} from '../../../sim/network/http.ts'
import { type HexId, parseId, SERVER_VERSION } from '../ids.ts'
import { say } from '../logger.ts'
import { RAFTHTTP } from './peer-status.ts'
import {
  NO_REPORTS,
  type PeerLink,
  type StreamKind,
  type Transport,
  type TransportReport,
  type TransportView,
} from './state.ts'
import { isMessage } from './stream-reader.ts'
import { attach } from './stream-writer.ts'
import { addRemote } from './transport.ts'

const TEXT: Headers = [
  ['Content-Type', 'text/plain; charset=utf-8'],
  ['X-Content-Type-Options', 'nosniff'],
]

interface RaftRequest {
  readonly exchange: ExchangeId
  readonly request: HttpRequest
}

interface Refusal {
  readonly status: number
  readonly text: string
  readonly headers: Headers
}

/**
 * Serves what other members ask on the peer port below `/raft`.
 *
 * Source: etcd v3.4.23, api/rafthttp/http.go.
 */
export function serveRaftRequest(
  transport: Transport,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): readonly TransportReport[] {
  const asked = { exchange, request }
  const path = request.path.replace(/\?.*/, '')
  if (path === '/raft/probing') serveProbe(asked, system)
  else if (path.startsWith('/raft/stream/')) serveStream(transport, asked, path, system)
  else if (path === '/raft' || path === '/raft/snapshot') {
    return serveMessage(transport, asked, path, system)
  } else refuse(exchange, { status: 404, text: '404 page not found', headers: TEXT }, system)
  return NO_REPORTS
}

/** In three packets, unlike a whole answer: the asking member reads the headers of these. */
function refuse(exchange: ExchangeId, { status, text, headers }: Refusal, system: System): void {
  system.respond(exchange, { status, headers })
  system.write(exchange, `${text}\n`)
  system.end(exchange)
}

function serveProbe({ exchange }: RaftRequest, system: System): void {
  const body = `{"OK":true,"Now":"${formatRfc3339(system.wallClock(), 9)}"}\n`
  const headers: Headers = [['Content-Type', 'text/plain; charset=utf-8']]
  system.answer(exchange, { status: 200, headers }, body)
}

/** The refusal of a wrong method or of another cluster's member; undefined when there is none. */
function commonRefusal(
  { request }: RaftRequest,
  method: 'GET' | 'POST',
  view: TransportView,
  system: System,
): Refusal | undefined {
  if (request.method !== method) {
    const headers: Headers = [['Allow', method], ...TEXT]
    return { status: 405, text: 'Method Not Allowed', headers }
  }
  const got = headerOf(request.headers, 'X-Etcd-Cluster-Id') ?? ''
  if (got === view.clusterId) return undefined
  say(system, 'E', RAFTHTTP, `request cluster ID mismatch (got ${got} want ${view.clusterId})`)
  return { status: 412, text: 'cluster ID mismatch', headers: [...own(view), ...TEXT] }
}

function own(view: TransportView): Headers {
  return [['X-Etcd-Cluster-Id', view.clusterId]]
}

function serveMessage(
  transport: Transport,
  asked: RaftRequest,
  path: '/raft' | '/raft/snapshot',
  system: System,
): readonly TransportReport[] {
  const { view } = transport
  const { request, exchange } = asked
  const refusal = commonRefusal(asked, 'POST', view, system)
  if (refusal !== undefined) {
    refuse(exchange, refusal, system)
    return NO_REPORTS
  }
  const from = parseId(headerOf(request.headers, 'X-Server-From') ?? '')
  meet(transport, from, request, system)
  const message = typeof request.body === 'string' ? null : request.body.message
  if (message === null || !isMessage(message)) {
    const text = 'error unmarshalling raft message'
    refuse(exchange, { status: 400, text, headers: [...own(view), ...TEXT] }, system)
    return NO_REPORTS
  }
  if (path === '/raft/snapshot') {
    const index = message.snapshot?.index ?? 0
    say(system, 'I', RAFTHTTP, `receiving database snapshot [index:${index}, from ${from}] ...`)
    const what = `received and saved database snapshot [index: ${index}, from: ${from}]`
    say(system, 'I', RAFTHTTP, `${what} successfully`)
  }
  if (from !== undefined && view.removed.has(from)) {
    say(system, 'W', 'etcdserver', `reject message from removed member ${from}`)
    const text = '{"message":"cannot process message from removed member"}'
    const headers: Headers = [...own(view), ['Content-Type', 'application/json']]
    refuse(exchange, { status: 403, text, headers }, system)
    return NO_REPORTS
  }
  system.answer(exchange, { status: 204, headers: own(view) }, '')
  return [{ kind: 'message', message }]
}

/** Someone who is no peer yet says where it can be found. */
function meet(
  transport: Transport,
  from: HexId | undefined,
  request: HttpRequest,
  system: System,
): void {
  const urls = headerOf(request.headers, 'X-PeerURLs') ?? ''
  if (from !== undefined && urls !== '') addRemote(transport, from, urls.split(','), system)
}

function serveStream(transport: Transport, asked: RaftRequest, path: string, system: System): void {
  const { view } = transport
  const { exchange } = asked
  const refusal = commonRefusal(asked, 'GET', view, system)
  if (refusal !== undefined) {
    refuse(exchange, refusal, system)
    return
  }
  const [, kind, name = ''] = /^\/raft\/stream\/([^/]*)\/([^/]*)$/.exec(path) ?? []
  const found = findPeer(transport, asked, { kind, name }, system)
  const headers: Headers = [...own(view), ['X-Server-Version', SERVER_VERSION]]
  if (found.kind === 'refused') {
    const { status, text } = found
    refuse(exchange, { status, text, headers: [...headers, ...TEXT] }, system)
    return
  }
  system.respond(exchange, { status: 200, headers })
  attach(transport, found, exchange, system)
}

type StreamSearch =
  | { readonly kind: 'found'; readonly link: PeerLink; readonly stream: StreamKind }
  | { readonly kind: 'refused'; readonly status: number; readonly text: string }

/** Whose stream it is. Source: etcd v3.4.23, api/rafthttp/http.go, streamHandler.ServeHTTP. */
function findPeer(
  transport: Transport,
  { request }: RaftRequest,
  { kind, name }: { readonly kind: string | undefined; readonly name: string },
  system: System,
): StreamSearch {
  const { view } = transport
  if (kind !== 'msgapp' && kind !== 'message') return refused(404, 'invalid path')
  const id = parseId(name)
  if (id === undefined) return refused(404, 'invalid from')
  if (view.removed.has(id)) {
    say(system, 'W', RAFTHTTP, `rejected the stream from peer ${id} since it was removed`)
    return refused(410, 'removed member')
  }
  const link = transport.peers.values().find((peer) => peer.id === id)
  if (link === undefined) {
    meet(transport, id, request, system)
    say(system, 'E', RAFTHTTP, `failed to find member ${id} in cluster ${view.clusterId}`)
    return refused(404, 'error sender not found')
  }
  const wanted = headerOf(request.headers, 'X-Raft-To') ?? ''
  if (wanted !== view.localId) {
    const ids = `got ${wanted} want ${view.localId}`
    say(system, 'E', RAFTHTTP, `streaming request ignored (ID mismatch ${ids})`)
    return refused(412, 'to field mismatch')
  }
  return { kind: 'found', link, stream: kind }
}

function refused(status: number, text: string): StreamSearch {
  return { kind: 'refused', status, text }
}
