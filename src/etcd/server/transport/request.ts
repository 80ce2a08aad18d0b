import { memoize } from '../../../base/memoize.ts'
import { NEVER } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import {
  type ExchangeId,
  getHeader,
  type Headers,
  type HttpRequest,
  type PeerCall,
  type Timeouts,
} from '../../../sim/network/http.ts'
import { parseRequestTarget, type RequestTarget } from '../../../sim/network/request-url.ts'
import type { MemberRules } from '../bug-hooks.ts'
import type { HexId } from '../ids.ts'
import type { Config } from '../options/config.ts'
import { type PeerDialer, routeToPeer } from '../options/peer-dialer.ts'
import { profileOf } from '../profile.ts'
import type { PartialResponse, RemoteLink, TransportCall, TransportView } from './state.ts'

/** Returns the address of the peer's currently selected URL, or undefined if it has none. */
export function currentPeerTarget(link: RemoteLink): RequestTarget | undefined {
  return link.targets[link.picked]
}

/**
 * Selects the peer's next URL after a failure.
 *
 * Source: etcd v3.4.23, api/rafthttp/urlpick.go, unreachable.
 */
export function pickNextUrl(link: RemoteLink): void {
  link.picked = link.urls.length === 0 ? 0 : (link.picked + 1) % link.urls.length
}

/**
 * Creates the transport's view of its member. `removed` is shared with the membership, so it stays
 * up to date.
 */
export function createTransportView({
  id,
  config,
  membership,
  rules,
}: {
  readonly id: HexId
  readonly config: Config
  readonly membership: { readonly clusterId: HexId; readonly removed: ReadonlySet<HexId> }
  readonly rules: { readonly member: MemberRules }
}): TransportView {
  const { clusterId, removed } = membership
  const peerUrls = config.advertisePeerUrls
  return {
    localId: id,
    clusterId,
    peerUrls,
    identityHeaders: createIdentityHeaders(
      { localId: id, clusterId, peerUrls },
      profileOf(config).release,
    ),
    dialer: config.peerDialer,
    removed: rules.member.disconnectsRemoved ? removed : new Set(),
  }
}

/**
 * Returns the headers of every request between members.
 *
 * Source: api/rafthttp/util.go, createPostRequest.
 */
export function peerRequestHeaders(authority: string, { identityHeaders }: TransportView): Headers {
  return [['Host', authority], ...identityHeaders]
}

/**
 * Returns the headers with which a member identifies itself to its peers.
 *
 * Source: api/rafthttp/util.go, createPostRequest.
 */
export function createIdentityHeaders(
  { localId, clusterId, peerUrls }: Pick<TransportView, 'localId' | 'clusterId' | 'peerUrls'>,
  release: string,
): Headers {
  return [
    ['X-Etcd-Cluster-Id', clusterId],
    ['X-Min-Cluster-Version', '3.0.0'],
    ['X-PeerURLs', peerUrls.join(',')],
    ['X-Server-From', localId],
    ['X-Server-Version', release],
  ]
}

/**
 * Header for requests whose connection is not reused.
 *
 * Departure: upstream sends no such header. Its stream transport simply keeps no idle connections.
 * Source: etcd v3.4.23, pkg/transport/timeout_transport.go, NewTimeoutTransport.
 */
export const CONNECTION_CLOSE: Headers = [['Connection', 'close']]

/**
 * Placeholder body for peer requests that have none. It keeps them out of the trace, which matters
 * because a stream to a dead peer is redialled ten times per second.
 */
export const EMPTY_PEER_BODY: PeerCall = {
  kind: 'peer-call',
  message: Object.freeze({ kind: 'empty' }),
}

const memberTarget = memoize(parseRequestTarget)

/**
 * Sends a non-Raft request to one of a member's peer URLs. All such requests share one HTTP client,
 * and so its idle connections. The Raft transport and its prober have another.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, peerRt.
 */
export function sendPeerRequest(
  { url, dialer }: { readonly url: string; readonly dialer: PeerDialer },
  {
    method,
    path,
    body,
    headers: own = [],
  }: Omit<HttpRequest, 'headers'> & { readonly headers?: Headers },
  { total }: Pick<Timeouts, 'total'>,
  system: System,
): ExchangeId {
  const target = memberTarget(url)
  const endpoint = routeToPeer(dialer, target?.endpoint ?? { host: '', port: 0 })
  const headers: Headers = [['Host', target?.authority ?? ''], ...own]
  const timeouts: Timeouts = {
    total,
    dial: dialer.timeoutUs,
    header: NEVER,
    client: 1,
    hasKeepAlive: true,
  }
  return system.request(endpoint, { method, path, headers, body }, timeouts)
}

/** Returns the call with a response head or body chunk added to its partial response. */
export function appendToResponse<C extends Exclude<TransportCall, { kind: 'probe' }>>(
  call: C,
  input: Extract<NetworkInput, { kind: 'head' | 'chunk' }>,
): C {
  if (input.kind === 'chunk') {
    if (call.response === null || typeof input.body !== 'string') return call
    return { ...call, response: { ...call.response, text: call.response.text + input.body } }
  }
  const { status, headers } = input.head
  const clusterId: HexId = getHeader(headers, 'X-Etcd-Cluster-Id') ?? ''
  return { ...call, response: { status, clusterId, text: '' } }
}

/** Returns the complete response if this input ends the call, otherwise undefined. */
export function completedResponse(
  call: Exclude<TransportCall, { kind: 'probe' }>,
  input: NetworkInput,
): PartialResponse | undefined {
  if (input.kind === 'ended') return call.response ?? { status: 0, clusterId: '', text: '' }
  if (input.kind !== 'response') return undefined
  const text = typeof input.body === 'string' ? input.body : ''
  return { status: input.status, clusterId: '', text }
}
