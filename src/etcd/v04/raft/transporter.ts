import { type Micros, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type Endpoint,
  type ExchangeId,
  type Head,
  type HttpRequest,
  NO_HEADERS,
} from '../../../sim/network/http.ts'
import type { Action } from '../../goraft/effect.ts'
import type {
  AppendReply,
  AppendRequest,
  SnapshotRecoveryReply,
  SnapshotReply,
  VoteReply,
} from '../../goraft/message.ts'
import { step } from '../../goraft/step.ts'
import { createLatency } from '../../shared/follower-stats.ts'
import { findMember } from '../registry.ts'
import { holdsReply, type PeerLink, type Server } from '../state.ts'

/** Ticker of the appends to one peer; the key is the link's number. */
export const HEARTBEAT_TIMER = 'heartbeat'

const OK: Head = { status: 200, headers: NO_HEADERS }
const STOPPED: Head = { status: 500, headers: NO_HEADERS }

/** The link to a peer, made when it is first needed. */
export function linkTo(server: Server, name: string): PeerLink {
  const known = server.links.get(name)
  if (known !== undefined) return known
  const link: PeerLink = {
    number: server.linkNames.length,
    name,
    endpoint: undefined,
    nextTickUs: 0,
    dials: 0,
    dialsSinceUs: 0,
    packed: null,
    packedMessage: null,
    latency: createLatency(0),
  }
  server.linkNames.push(name)
  server.links.set(name, link)
  return link
}

/** Starts the ticker of a peer; its first tick comes one interval from now. */
export function startTicker(server: Server, peer: string, system: System): void {
  const link = linkTo(server, peer)
  link.nextTickUs = system.monotonic() + server.config.heartbeatUs
  system.setTimer(HEARTBEAT_TIMER, link.number, server.config.heartbeatUs)
}

/** Stops the ticker of a peer. */
export function stopTicker(server: Server, peer: string, system: System): void {
  system.clearTimer(HEARTBEAT_TIMER, linkTo(server, peer).number)
}

/** The next tick behind one that was due, on the same grid and after now: late ones are dropped. */
export function nextTick(dueUs: number, intervalUs: number, nowUs: number): number {
  const next = dueUs + intervalUs
  return next > nowUs ? next : nowUs + intervalUs - ((nowUs - dueUs) % intervalUs)
}

/**
 * Sends an append to the peer's present URL. Without a URL it fails at once, as upstream's does.
 *
 * Source: etcd v0.4.9, server/transporter.go, SendAppendEntriesRequest.
 */
export function sendAppend(
  server: Server,
  effect: Extract<Action, { kind: 'send-append' }>,
  system: System,
): void {
  const { peer, attempt, message } = effect
  const link = linkTo(server, peer)
  const endpoint = endpointOf(server, link)
  if (endpoint === null) {
    step(server.raft, { kind: 'append-failed', peer, attempt }, system.monotonic())
    return
  }
  noteSent(server, system)
  const timeouts = { ...server.peerTimeouts, dial: nextDialLimit(server, link, system.monotonic()) }
  const exchange = system.request(endpoint, pack(link, message), timeouts)
  server.calls.set(exchange, {
    kind: 'append',
    peer,
    number: attempt,
    sentUs: system.monotonic(),
  })
}

/**
 * How long the next dial may take. A silent peer is dialled again as soon as a dial is given up, every 51 ms.
 *
 * Departure: such dials take an even part of `ROUND_US`, to the microsecond, so that a cluster that misses a
 * peer repeats itself.
 */
function nextDialLimit({ peerTimeouts }: Server, link: PeerLink, nowUs: Micros): Micros {
  const perRound = Math.round(ROUND_US / peerTimeouts.dial)
  const endOf = (count: number) => link.dialsSinceUs + Math.ceil((count * ROUND_US) / perRound)
  if (endOf(link.dials) !== nowUs) {
    link.dials = 0
    link.dialsSinceUs = nowUs
  }
  link.dials += 1
  return endOf(link.dials) - nowUs
}

/** Whole seconds, into which a whole number of dials fits but for a thousandth. */
const ROUND_US = seconds(3)

/** Asks a peer for its vote. */
export function sendVote(
  server: Server,
  effect: Extract<Action, { kind: 'send-vote' }>,
  system: System,
): void {
  const { peer, message } = effect
  const endpoint = endpointOf(server, linkTo(server, peer))
  if (endpoint === null) return
  const request: HttpRequest = {
    method: 'POST',
    path: '/vote',
    headers: NO_HEADERS,
    body: { kind: 'peer-call', message },
  }
  const exchange = system.request(endpoint, request, server.peerTimeouts)
  server.calls.set(exchange, {
    kind: 'vote',
    peer,
    number: message.term,
    sentUs: system.monotonic(),
  })
}

/** Answers a peer's call in one packet. */
export function replyTo(
  server: Server,
  exchange: ExchangeId,
  message: AppendReply | VoteReply | SnapshotReply | SnapshotRecoveryReply,
  system: System,
): void {
  if (!('index' in message)) {
    system.answer(exchange, OK, { kind: 'peer-call', message })
    return
  }
  let packed = server.packedReply
  if (!holdsReply(packed, message)) {
    packed = { kind: 'peer-call', message }
    server.packedReply = packed
  }
  system.answer(exchange, OK, packed)
}

/** Answers a peer when Raft does not run. */
export function replyStopped(exchange: ExchangeId, system: System): void {
  system.answer(exchange, STOPPED, '')
}

/** Where the registry says that a peer is, at this moment; null when it says nothing. */
export function endpointOf(server: Server, link: PeerLink): Endpoint | null {
  if (link.endpoint === undefined) link.endpoint = findMember(server, link.name)?.endpoint ?? null
  return link.endpoint
}

/** A heartbeat that says the same as the one before is the same request. */
function pack(link: PeerLink, message: AppendRequest): HttpRequest {
  if (link.packed !== null && link.packedMessage === message) return link.packed
  const packed: HttpRequest = {
    method: 'POST',
    path: '/log/append',
    headers: NO_HEADERS,
    body: { kind: 'peer-call', message },
  }
  link.packed = packed
  link.packedMessage = message
  return packed
}

function noteSent(server: Server, system: System): void {
  const { statistics } = server
  statistics.sentAppends += 1
  if (statistics.state === 'leader') return
  statistics.state = 'leader'
  statistics.leader = server.config.name
  statistics.leaderSinceUs = system.wallClock()
}
