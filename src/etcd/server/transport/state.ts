import type { Micros } from '../../../base/time.ts'
import type { ExchangeId, Headers } from '../../../sim/network/http.ts'
import { InFlight } from '../../../sim/network/in-flight.ts'
import { type Target, targetOf } from '../../../sim/network/request-url.ts'
import type { Message } from '../../raft/message.ts'
import { createLatency, type Latency } from '../../shared/follower-stats.ts'
import type { HexId } from '../ids.ts'
import { PeerLinks } from './peer-links.ts'

/** What the transport needs to know of its member. */
export interface TransportView {
  readonly localId: HexId
  readonly clusterId: HexId
  /** Where other members find this one; the first one's host stands in failure texts. */
  readonly peerUrls: readonly string[]
  /** How long a connection may take to stand. Source: etcdserver/config.go, peerDialTimeout. */
  readonly dialLimitUs: Micros
  readonly removed: ReadonlySet<HexId>
  /** Headers by which it introduces itself. */
  readonly introduction: Headers
}

/** What the transport tells its member. */
export type TransportReport =
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'unreachable'; readonly peer: number }
  | {
      readonly kind: 'snapshot-sent'
      readonly peer: number
      readonly result: 'finished' | 'failed'
    }
  /** A peer says that this member was removed. */
  | { readonly kind: 'removed' }

/** Nothing to tell. */
export const NO_REPORTS: readonly TransportReport[] = []

/** Another member as the transport is told of it. */
export interface TransportPeer {
  readonly id: HexId
  readonly raftId: number
  readonly urls: readonly string[]
}

/** The two streams between members: appends, and everything else. */
export type StreamKind = 'msgapp' | 'message'
/** In the order in which a peer is asked for them; positions are part of the keys of timers. */
export const STREAM_KINDS: readonly StreamKind[] = ['msgapp', 'message']

/** Connections to all other members. Plain data; its member owns it. */
export interface Transport {
  readonly view: TransportView
  /** By the peer's number inside Raft. */
  readonly peers: PeerLinks<PeerLink>
  /** Members that made themselves known before the log did, by their number inside Raft. */
  readonly remotes: PeerLinks<RemoteLink>
  /** Requests of this member that are under way. */
  readonly calls: InFlight<TransportCall>
  /** Streams of other members that this one writes to. */
  readonly served: Map<ExchangeId, ServedStream>
  /** Number of the next link, for the keys of its timers. */
  nextLink: number
  /** Monotonic clock: when a member became active last. */
  activatedUs: Micros
}

/** An answer that this member keeps open and writes to. */
export interface ServedStream {
  readonly peer: number
  readonly stream: StreamKind
}

/** The way to another member by single requests. */
export interface RemoteLink {
  readonly id: HexId
  readonly raftId: number
  urls: readonly string[]
  /** Where the URLs lead; undefined for one that leads nowhere. */
  targets: readonly (Target | undefined)[]
  /** Position of the URL that is used. */
  picked: number
  /** Monotonic clock; null while the member counts as inactive. */
  activeSince: Micros | null
  /** Posts under way. */
  posts: number
  /** Posts that wait for a free worker, oldest first. */
  queued: readonly Message[]
}

/** The way to a peer: streams in both directions, requests while there are none, and probes. */
export interface PeerLink extends RemoteLink {
  /** Keys of its timers are made of it. */
  readonly number: number
  readonly readers: Readonly<Record<StreamKind, StreamReader>>
  readonly writers: Readonly<Record<StreamKind, StreamWriter>>
  readonly probers: Readonly<Record<ProberKind, Prober>>
  /** For the statistics alone: nothing depends on it. */
  readonly latency: Latency
}

/** A stream that this member reads from a peer. */
export interface StreamReader {
  state: 'resting' | 'dialling' | 'open'
  /** 0 while it rests. */
  exchange: ExchangeId
  /** Monotonic clock: a lost stream is dialled again no earlier. */
  redialUs: Micros
}

/** A stream that this member writes to a peer. An orphaned one has lost its reader unnoticed. */
export interface StreamWriter {
  state: 'detached' | 'attached' | 'orphaned'
  /** 0 while it is detached. */
  exchange: ExchangeId
  /** Writes since its reader was lost. */
  unheard: number
}

/** The peer whose link has a number; undefined when it is gone. */
export function peerAt({ peers }: Transport, number: number): PeerLink | undefined {
  const links = peers.values()
  for (let at = 0; at < links.length; at += 1) if (links[at]?.number === number) return links[at]
  return undefined
}

/** One of a peer's two readers or writers. A look-up by its name took 2 % of an idle world. */
export function endOf<E>(ends: Readonly<Record<StreamKind, E>>, stream: StreamKind): E {
  return stream === 'msgapp' ? ends.msgapp : ends.message
}

/** The two probers of a peer: one keeps its connection, one dials for each probe as streams do. */
export type ProberKind = 'pipeline' | 'stream'
/** In the order in which they probe; positions are part of the keys of timers. */
export const PROBER_KINDS: readonly ProberKind[] = ['pipeline', 'stream']

/** What the regular probes of a peer have found. */
export interface Prober {
  /** Of the probe under way; 0 for none. */
  exchange: ExchangeId
  isHealthy: boolean
  /** Why the last probe failed; null before any has. */
  trouble: string | null
}

/** What has come of an answer so far. */
export interface PartialAnswer {
  readonly status: number
  /** Of the member that answered. */
  readonly clusterId: HexId
  readonly text: string
}

/** A request that is under way; `answer` is null until its head is here. */
export type TransportCall =
  | {
      readonly kind: 'stream'
      /** Number of its link. */
      readonly link: number
      readonly stream: StreamKind
      readonly answer: PartialAnswer | null
    }
  | {
      readonly kind: 'post'
      /** Its number inside Raft. */
      readonly peer: number
      /** Sent as to a member that was no peer at that time. */
      readonly isToRemote: boolean
      readonly message: Message
      /** Monotonic clock. */
      readonly sentUs: Micros
      readonly answer: PartialAnswer | null
    }
  | { readonly kind: 'probe'; readonly link: number; readonly prober: ProberKind }

/** No connections. */
export function createTransport(view: TransportView): Transport {
  return {
    view,
    peers: new PeerLinks(),
    remotes: new PeerLinks(),
    calls: new InFlight(),
    served: new Map(),
    nextLink: 1,
    activatedUs: -1,
  }
}

/** A way by requests, not yet used. */
export function createRemote({ id, raftId, urls }: TransportPeer): RemoteLink {
  const targets = urls.map(targetOf)
  return { id, raftId, urls, targets, picked: 0, activeSince: null, posts: 0, queued: [] }
}

/** From now on a member is found at these URLs, the first one first. */
export function readdress(link: RemoteLink, urls: readonly string[]): void {
  link.urls = urls
  link.targets = urls.map(targetOf)
  link.picked = 0
}

/** 2^63 milliseconds. Source: etcd v3.4.23, etcdserver/api/v2stats/leader.go, Follower. */
const UNMEASURED_US = 2 ** 63 * 1000

/** A way to a peer, nothing dialled yet. */
export function createLink({ id, raftId, urls }: TransportPeer, number: number): PeerLink {
  // Written out, as in world/runtime/machines.ts: a spread would make each use of a link slower.
  return {
    id,
    raftId,
    urls,
    targets: urls.map(targetOf),
    picked: 0,
    activeSince: null,
    posts: 0,
    queued: [],
    number,
    readers: { msgapp: createReader(), message: createReader() },
    writers: { msgapp: createWriter(), message: createWriter() },
    probers: { pipeline: createProber(), stream: createProber() },
    latency: createLatency(UNMEASURED_US),
  }
}

function createReader(): StreamReader {
  return { state: 'resting', exchange: 0, redialUs: 0 }
}

function createWriter(): StreamWriter {
  return { state: 'detached', exchange: 0, unheard: 0 }
}

function createProber(): Prober {
  return { exchange: 0, isHealthy: false, trouble: null }
}

/** A copy that shares only immutable values. `view`: of the copied member. */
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
