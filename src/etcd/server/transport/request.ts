import { memoize } from '../../../base/memoize.ts'
import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import {
  type ExchangeId,
  type Headers,
  type HttpRequest,
  headerOf,
  type PeerCall,
  type Timeouts,
} from '../../../sim/network/http.ts'
import { type Target, targetOf } from '../../../sim/network/request-url.ts'
import { type HexId, SERVER_VERSION } from '../ids.ts'
import type { Config } from '../options/config.ts'
import type { PartialAnswer, RemoteLink, TransportCall, TransportView } from './state.ts'

/** Where the URL of a member leads that is used now; undefined when that is nowhere. */
export function targetFor(link: RemoteLink): Target | undefined {
  return link.targets[link.picked]
}

/** Another URL next time. Source: etcd v3.4.23, api/rafthttp/urlpick.go, unreachable. */
export function pickOther(link: RemoteLink): void {
  link.picked = link.urls.length === 0 ? 0 : (link.picked + 1) % link.urls.length
}

/** What the transport needs to know of its member. It goes on to show who is removed. */
export function viewOf({
  id,
  config,
  membership,
}: {
  readonly id: HexId
  readonly config: Config
  readonly membership: { readonly clusterId: HexId; readonly removed: ReadonlySet<HexId> }
}): TransportView {
  const { clusterId, removed } = membership
  const peerUrls = config.advertisePeerUrls
  return {
    localId: id,
    clusterId,
    peerUrls,
    introduction: introduce({ localId: id, clusterId, peerUrls }),
    dialLimitUs: seconds(1) + config.electionTicks * config.tickUs,
    removed,
  }
}

/** What every request between members carries. Source: api/rafthttp/util.go, createPostRequest. */
export function memberHeaders(authority: string, { introduction }: TransportView): Headers {
  return [['Host', authority], ...introduction]
}

/** What a member says of itself in all its requests to others. Source: the same. */
export function introduce({
  localId,
  clusterId,
  peerUrls,
}: Pick<TransportView, 'localId' | 'clusterId' | 'peerUrls'>): Headers {
  return [
    ['X-Etcd-Cluster-Id', clusterId],
    ['X-Min-Cluster-Version', '3.0.0'],
    ['X-PeerURLs', peerUrls.join(',')],
    ['X-Server-From', localId],
    ['X-Server-Version', SERVER_VERSION],
  ]
}

/**
 * For requests whose connection serves nothing else.
 *
 * Departure: upstream says nothing on the wire; its transport for streams keeps no idle connection.
 * Source: etcd v3.4.23, pkg/transport/timeout_transport.go, NewTimeoutTransport.
 */
export const ON_ITS_OWN: Headers = [['Connection', 'close']]

/**
 * Body of a request that has none. What members ask each other is not chronicled: a stream to a dead
 * peer is asked for ten times a second.
 */
export const ASKING: PeerCall = { kind: 'peer-call', message: Object.freeze({ kind: 'asking' }) }

const memberTarget = memoize(targetOf)

/** Asks a member for something that is none of Raft's, by one of its URLs. */
export function askMember(
  url: string,
  { method, path, body }: Pick<HttpRequest, 'method' | 'path' | 'body'>,
  limits: Timeouts,
  system: System,
): ExchangeId {
  const target = memberTarget(url)
  const endpoint = target?.endpoint ?? { host: '', port: 0 }
  const headers: Headers = [['Host', target?.authority ?? '']]
  return system.request(endpoint, { method, path, headers, body }, limits)
}

/** A call with what an input adds to its answer: the head, or a piece of text. */
export function withAnswer<C extends Exclude<TransportCall, { kind: 'probe' }>>(
  call: C,
  input: Extract<NetworkInput, { kind: 'head' | 'chunk' }>,
): C {
  if (input.kind === 'chunk') {
    if (call.answer === null || typeof input.body !== 'string') return call
    return { ...call, answer: { ...call.answer, text: call.answer.text + input.body } }
  }
  const { status, headers } = input.head
  const clusterId: HexId = headerOf(headers, 'X-Etcd-Cluster-Id') ?? ''
  return { ...call, answer: { status, clusterId, text: '' } }
}

/** The whole answer of a call, when an input ends it; undefined while it goes on. */
export function wholeAnswer(
  call: Exclude<TransportCall, { kind: 'probe' }>,
  input: NetworkInput,
): PartialAnswer | undefined {
  if (input.kind === 'ended') return call.answer ?? { status: 0, clusterId: '', text: '' }
  if (input.kind !== 'answered') return undefined
  const text = typeof input.body === 'string' ? input.body : ''
  return { status: input.status, clusterId: '', text }
}
