import type { Micros } from '../../../base/time.ts'
import type { ExchangeId, Headers } from '../../../sim/network/http.ts'
import { InFlightMap } from '../../../sim/network/in-flight.ts'
import { parseRequestTarget, type RequestTarget } from '../../../sim/network/request-url.ts'
import type { Message } from '../../raft/message.ts'
import { createFollowerStats, type FollowerStats } from '../../shared/follower-stats.ts'
import type { HexId } from '../ids.ts'
import type { PeerDialer } from '../options/peer-dialer.ts'

/** The member state that the transport reads. */
export interface TransportView {
  readonly localId: HexId
  readonly clusterId: HexId
  /** This member's advertised peer URLs. The first one's host appears in error messages. */
  readonly peerUrls: readonly string[]
  readonly dialer: PeerDialer
  readonly removed: ReadonlySet<HexId>
  /** Headers that identify this member in every request to a peer. */
  readonly identityHeaders: Headers
}

/** A notification from the transport to its member. */
export type TransportReport =
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'unreachable'; readonly peer: number }
  | {
      readonly kind: 'snapshot-sent'
      readonly peer: number
      readonly result: 'finished' | 'failed'
    }
  /** A peer reported that this member has been removed from the cluster. */
  | { readonly kind: 'removed' }

export const NO_REPORTS: readonly TransportReport[] = []

/** A member's identity and peer URLs, as passed to the transport. */
export interface TransportPeer {
  readonly id: HexId
  readonly raftId: number
  readonly urls: readonly string[]
}

/** The two stream types: `msgapp` carries MsgApp, and `message` carries everything else. */
export type StreamKind = 'msgapp' | 'message'
/** The stream types in dial order. Their indexes are part of timer keys. */
export const STREAM_KINDS: readonly StreamKind[] = ['msgapp', 'message']

/** A member's connections to all other members. Upstream: `rafthttp.Transport`. */
export interface Transport {
  readonly view: TransportView
  /** By how much the first link heartbeat to each peer is early. */
  readonly heartbeatPhaseUs: Micros
  /** Links to the members in the member list, by Raft ID. */
  readonly peers: PeerLinks<PeerLink>
  /** Links to members that contacted this one before it applied their addition, by Raft ID. */
  readonly remotes: PeerLinks<RemoteLink>
  /** Outgoing requests in flight. */
  readonly calls: InFlightMap<TransportCall>
  /** Streams that peers have opened and that this member writes to. */
  readonly served: Map<ExchangeId, ServedStream>
  /** Number for the next link, used in its timer keys. */
  nextLink: number
  /** Monotonic time at which a peer last became active. */
  activatedUs: Micros
}

/** A stream response that this member keeps open and writes to. */
export interface ServedStream {
  readonly peer: number
  readonly stream: StreamKind
}

/** A link that reaches another member by pipeline POSTs only. Upstream: `remote`. */
export interface RemoteLink {
  readonly id: HexId
  readonly raftId: number
  urls: readonly string[]
  /** The parsed address of each URL, or undefined for an unusable URL. */
  targets: readonly (RequestTarget | undefined)[]
  /** Index of the URL in use. */
  picked: number
  /** Monotonic time at which the peer became active, or null while it is inactive. */
  activeSince: Micros | null
  /** Number of POSTs in flight. */
  posts: number
  /** Monotonic time at which a POST last got a response; 0 if none has. */
  postedUs: Micros
  /** Messages waiting for a free pipeline worker, oldest first. */
  queued: readonly Message[]
}

/**
 * A full link to a peer: streams in both directions, the pipeline as a fallback, and probers.
 * Upstream: `peer`.
 */
export interface PeerLink extends RemoteLink {
  /** Link number, from which its timer keys are derived. */
  readonly number: number
  readonly readers: Readonly<Record<StreamKind, StreamReader>>
  readonly writers: Readonly<Record<StreamKind, StreamWriter>>
  readonly probers: Readonly<Record<ProberKind, Prober>>
  /** Reported in `/v2/stats/leader`. It has no effect on behaviour. */
  readonly latency: FollowerStats
}

/** An inbound stream, which this member dials and reads. */
export interface StreamReader {
  state: 'idle' | 'dialling' | 'open'
  /** 0 while the reader is idle. */
  exchange: ExchangeId
  /** Earliest monotonic time for the next redial. */
  redialUs: Micros
}

/**
 * An outbound stream. It is `orphaned` when the reader has disconnected but no write has failed
 * yet.
 */
export interface StreamWriter {
  state: 'detached' | 'attached' | 'orphaned'
  /** 0 while the writer is detached. */
  exchange: ExchangeId
  /** Number of writes since the reader disconnected. */
  lostWrites: number
  /** Bytes written since the connection stalled; 0 while it is not stalled. */
  stalledBytes: number
  /** Monotonic time at which the send buffer became full, or null while it has room. */
  blockedSince: Micros | null
}

/** Returns the peer with the given link number, or undefined if it has been removed. */
export function findPeerByNumber({ peers }: Transport, number: number): PeerLink | undefined {
  const links = peers.values()
  for (let at = 0; at < links.length; at += 1) if (links[at]?.number === number) return links[at]
  return undefined
}

/**
 * Selects a peer's reader or writer for a stream type. Indexing by name cost 2% of an idle
 * simulation's time.
 */
export function selectStream<E>(ends: Readonly<Record<StreamKind, E>>, stream: StreamKind): E {
  return stream === 'msgapp' ? ends.msgapp : ends.message
}

/** A peer's two probers: `pipeline` reuses its connection, and `stream` dials for each probe. */
export type ProberKind = 'pipeline' | 'stream'
/** The probers in the order in which they run. Their indexes are part of timer keys. */
export const PROBER_KINDS: readonly ProberKind[] = ['pipeline', 'stream']

/** The status of one prober. */
export interface Prober {
  /** The probe in flight, or 0 if there is none. */
  exchange: ExchangeId
  isHealthy: boolean
  /** The error of the last probe, or null if it succeeded or none has finished. */
  lastError: string | null
  /** How far the peer's clock was behind at the last probe; 0 if it was within the tolerance. */
  clockDifferenceUs: Micros
}

/** The part of a response that has arrived so far. */
export interface PartialResponse {
  readonly status: number
  /** Cluster ID of the responding member. */
  readonly clusterId: HexId
  readonly text: string
}

/** An outgoing request in flight. `response` is null until the response head arrives. */
export type TransportCall =
  | {
      readonly kind: 'stream'
      /** The peer's link number. */
      readonly link: number
      readonly stream: StreamKind
      readonly response: PartialResponse | null
    }
  | {
      readonly kind: 'post'
      /** The peer's Raft ID. */
      readonly peer: number
      /** True if the request was sent through a remote rather than a peer link. */
      readonly isToRemote: boolean
      readonly message: Message
      /** Send time, on the monotonic clock. */
      readonly sentUs: Micros
      readonly response: PartialResponse | null
    }
  | { readonly kind: 'probe'; readonly link: number; readonly prober: ProberKind }

export function createTransport(view: TransportView, heartbeatPhaseUs: Micros = 0): Transport {
  return {
    view,
    heartbeatPhaseUs,
    peers: new PeerLinks(),
    remotes: new PeerLinks(),
    calls: new InFlightMap(),
    served: new Map(),
    nextLink: 1,
    activatedUs: -1,
  }
}

export function createRemoteLink({ id, raftId, urls }: TransportPeer): RemoteLink {
  const targets = urls.map(parseRequestTarget)
  return {
    id,
    raftId,
    urls,
    targets,
    picked: 0,
    activeSince: null,
    posts: 0,
    postedUs: 0,
    queued: [],
  }
}

/** Replaces a link's URLs and selects the first one. */
export function setLinkUrls(link: RemoteLink, urls: readonly string[]): void {
  link.urls = urls
  link.targets = urls.map(parseRequestTarget)
  link.picked = 0
}

/**
 * The minimum latency reported before the first sample: 2^63 ms.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2stats/leader.go, Follower.
 */
const UNMEASURED_US = 2 ** 63 * 1000

/** Creates a link to a peer without dialling it. */
export function createPeerLink({ id, raftId, urls }: TransportPeer, number: number): PeerLink {
  // The fields are listed explicitly because an object built with a spread is slower to access.
  return {
    id,
    raftId,
    urls,
    targets: urls.map(parseRequestTarget),
    picked: 0,
    activeSince: null,
    posts: 0,
    postedUs: 0,
    queued: [],
    number,
    readers: { msgapp: createReader(), message: createReader() },
    writers: { msgapp: createWriter(), message: createWriter() },
    probers: { pipeline: createProber(), stream: createProber() },
    latency: createFollowerStats(UNMEASURED_US),
  }
}

function createReader(): StreamReader {
  return { state: 'idle', exchange: 0, redialUs: 0 }
}

function createWriter(): StreamWriter {
  return { state: 'detached', exchange: 0, lostWrites: 0, stalledBytes: 0, blockedSince: null }
}

function createProber(): Prober {
  return { exchange: 0, isHealthy: false, lastError: null, clockDifferenceUs: 0 }
}

/**
 * Returns a deep copy that shares only immutable values. `view` must belong to the cloned member.
 */
export function cloneTransport(transport: Transport, view: TransportView): Transport {
  const { calls, served } = transport
  const peers = transport.peers.clone(cloneLink)
  const remotes = transport.remotes.clone((link) => ({ ...link }))
  return { ...transport, view, peers, remotes, calls: calls.clone(), served: new Map(served) }
}

function cloneLink(link: PeerLink): PeerLink {
  const { readers, writers, probers } = link
  return {
    ...link,
    readers: { msgapp: { ...readers.msgapp }, message: { ...readers.message } },
    writers: { msgapp: { ...writers.msgapp }, message: { ...writers.message } },
    probers: { pipeline: { ...probers.pipeline }, stream: { ...probers.stream } },
    latency: { ...link.latency },
  }
}

/**
 * Links to peers by Raft ID, in insertion order. Lookup is a linear search: there are few links,
 * and a `Map` with 53-bit keys is three times slower.
 */
class PeerLinks<L extends { readonly raftId: number }> {
  private links: readonly L[] = []

  get(raftId: number): L | undefined {
    const { links } = this
    for (let at = 0; at < links.length; at += 1) if (links[at]?.raftId === raftId) return links[at]
    return undefined
  }

  has(raftId: number): boolean {
    return this.get(raftId) !== undefined
  }

  /** Adds a link. The peer must not have one already. */
  add(link: L): void {
    this.links = [...this.links, link]
  }

  delete(raftId: number): void {
    this.links = this.links.filter((link) => link.raftId !== raftId)
  }

  clear(): void {
    this.links = []
  }

  /** Returns a snapshot of the links, unaffected by later additions and deletions. */
  values(): readonly L[] {
    return this.links
  }

  clone(copy: (link: L) => L): PeerLinks<L> {
    const cloned = new PeerLinks<L>()
    cloned.links = this.links.map(copy)
    return cloned
  }
}
