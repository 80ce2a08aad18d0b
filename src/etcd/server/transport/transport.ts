// The HTTP transport that carries Raft messages between members. Upstream: etcdserver/api/rafthttp.
//
// A `Transport` has one `PeerLink` per peer (`state.ts`). Each member dials two long-lived streams
// from every peer (`stream-reader.ts`), which the peer serves (`handlers.ts`) and writes to
// (`stream-writer.ts`). Snapshots, and messages for which no stream is attached, are sent as
// separate POSTs (`send.ts`). `probe.ts` and `peer-status.ts` track which peers are reachable, and
// `members-fetch.ts` fetches the member list during start-up.
//
// This file adds and removes peers and dispatches inputs. The transport never calls Raft: it
// returns `TransportReport`s for the member to handle.

import type { Micros } from '../../../base/time.ts'
import { unreachable } from '../../../base/unreachable.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import { type HexId, toRaftId } from '../ids.ts'
import { logLine } from '../logger.ts'
import { RAFTHTTP, streamName } from './peer-status.ts'
import {
  handleProbeInput,
  onPeerHealthTimer,
  onProbeTimer,
  PEER_HEALTH_TIMER,
  PROBE_TIMER,
  startProbing,
  stopProbing,
} from './probe.ts'
import { handlePostInput } from './send.ts'
import {
  createPeerLink,
  createRemoteLink,
  findPeerByNumber,
  NO_REPORTS,
  type PeerLink,
  type RemoteLink,
  STREAM_KINDS,
  setLinkUrls,
  type Transport,
  type TransportPeer,
  type TransportReport,
} from './state.ts'
import {
  dialStream,
  findStreamByKey,
  handleStreamInput,
  onStreamReadTimeout,
  REDIAL_TIMER,
  STREAM_READ_TIMER,
  stopStreamReader,
} from './stream-reader.ts'
import {
  LINK_HEARTBEAT_TIMER,
  LINK_HEARTBEAT_US,
  onLinkHeartbeat,
  orphanStreamWriter,
  stopStreamWriter,
} from './stream-writer.ts'

export const TRANSPORT_TIMERS = [
  REDIAL_TIMER,
  STREAM_READ_TIMER,
  LINK_HEARTBEAT_TIMER,
  PROBE_TIMER,
  PEER_HEALTH_TIMER,
]

/**
 * Adds a peer, unless it is already known, and starts dialling its two streams.
 *
 * Source: etcd v3.4.23, api/rafthttp/transport.go, AddPeer; peer.go, startPeer.
 */
export function addPeer(transport: Transport, peer: TransportPeer, system: System): void {
  const { id, raftId } = peer
  if (transport.peers.has(raftId)) return
  const link = createPeerLink(peer, transport.nextLink)
  transport.nextLink += 1
  transport.peers.add(link)
  logLine(system, 'I', RAFTHTTP, `starting peer ${id}...`)
  logLine(system, 'I', RAFTHTTP, `started HTTP pipelining with peer ${id}`)
  for (const _ of STREAM_KINDS)
    logLine(system, 'I', RAFTHTTP, `started streaming with peer ${id} (writer)`)
  logLine(system, 'I', RAFTHTTP, `started peer ${id}`)
  logLine(system, 'I', RAFTHTTP, `added peer ${id}`)
  for (const stream of STREAM_KINDS) {
    logLine(
      system,
      'I',
      RAFTHTTP,
      `started streaming with peer ${id} (${streamName(stream)} reader)`,
    )
    dialStream(transport, { link, stream }, system)
  }
  system.setTimer(LINK_HEARTBEAT_TIMER, link.number, LINK_HEARTBEAT_US - transport.heartbeatPhaseUs)
  startProbing(link, system)
}

/**
 * Records the URLs of a member that is not a peer yet, so that Raft can respond to its messages.
 *
 * Source: etcd v3.4.23, api/rafthttp/transport.go, AddRemote.
 */
export function addRemote(
  transport: Transport,
  id: HexId,
  urls: readonly string[],
  system: System,
): void {
  // IDs this small have no distinct Raft ID, and no real member ID is this small.
  if (id.length < 4) return
  const raftId = toRaftId(id)
  if (transport.peers.has(raftId) || transport.remotes.has(raftId)) return
  transport.remotes.add(createRemoteLink({ id, raftId, urls }))
  logLine(system, 'I', RAFTHTTP, `started HTTP pipelining with peer ${id}`)
}

/**
 * Updates a peer's URLs and restarts its probers.
 *
 * Source: etcd v3.4.23, api/rafthttp/transport.go, UpdatePeer.
 */
export function updatePeer(
  transport: Transport,
  { raftId, urls }: TransportPeer,
  system: System,
): void {
  const link = transport.peers.get(raftId)
  if (link === undefined) return
  setLinkUrls(link, urls)
  stopProbing(transport, link, system)
  startProbing(link, system)
  logLine(system, 'I', RAFTHTTP, `updated peer ${link.id}`)
}

/** Removes a peer and closes its connections. */
export function removePeer(transport: Transport, raftId: number, system: System): void {
  const link = transport.peers.get(raftId)
  if (link === undefined) return
  stopLink(transport, link, system)
  transport.peers.delete(raftId)
  logLine(system, 'I', RAFTHTTP, `removed peer ${link.id}`)
}

/** Closes all connections before the process exits. */
export function stopTransport(transport: Transport, system: System): void {
  for (const remote of transport.remotes.values()) stopPosts(transport, remote, system)
  for (const link of transport.peers.values()) stopLink(transport, link, system)
  transport.remotes.clear()
  transport.peers.clear()
}

/** Source: etcd v3.4.23, api/rafthttp/peer.go, stop. */
function stopLink(transport: Transport, link: PeerLink, system: System): void {
  logLine(system, 'I', RAFTHTTP, `stopping peer ${link.id}...`)
  system.clearTimer(LINK_HEARTBEAT_TIMER, link.number)
  for (const stream of STREAM_KINDS) stopStreamWriter(transport, { link, stream }, system)
  stopPosts(transport, link, system)
  for (const stream of STREAM_KINDS) stopStreamReader(transport, { link, stream }, system)
  stopProbing(transport, link, system)
  logLine(system, 'I', RAFTHTTP, `stopped peer ${link.id}`)
}

function stopPosts(transport: Transport, link: RemoteLink, system: System): void {
  const isRemote = transport.remotes.get(link.raftId) === link
  for (const exchange of transport.calls.keys()) {
    const call = transport.calls.get(exchange)
    if (call?.kind !== 'post' || call.peer !== link.raftId) continue
    if (call.isToRemote !== isRemote) continue
    system.abort(exchange)
    transport.calls.delete(exchange)
  }
  link.posts = 0
  link.queued = []
  logLine(system, 'I', RAFTHTTP, `stopped HTTP pipelining with peer ${link.id}`)
}

/**
 * Returns true if the input is one of the transport's timers or belongs to one of its connections.
 */
export function isTransportInput(transport: Transport, input: ProgramInput): boolean {
  if (input.kind === 'timer') return TRANSPORT_TIMERS.includes(input.timer)
  if (!('exchange' in input) || input.kind === 'request') return false
  return (input.kind === 'aborted' ? transport.served : transport.calls).has(input.exchange)
}

/** Handles a transport input and returns the reports for the member. Ignores unrelated timers. */
export function handleTransportInput(
  transport: Transport,
  input: ProgramInput,
  system: System,
): readonly TransportReport[] {
  if (input.kind === 'timer') onTimer(transport, input, system)
  else if (input.kind === 'aborted') orphanStreamWriter(transport, input)
  else if ('exchange' in input && input.kind !== 'request') {
    return handleResponse(transport, input, system)
  }
  return NO_REPORTS
}

function handleResponse(
  transport: Transport,
  input: Exclude<NetworkInput, { kind: 'request' | 'aborted' }>,
  system: System,
): readonly TransportReport[] {
  const call = transport.calls.get(input.exchange)
  switch (call?.kind) {
    case undefined:
      return NO_REPORTS
    case 'stream':
      return handleStreamInput(transport, call, input, system)
    case 'post':
      return handlePostInput(transport, call, input, system)
    case 'probe':
      handleProbeInput(transport, call, input, system)
      return NO_REPORTS
    default:
      return unreachable(call)
  }
}

function onTimer(
  transport: Transport,
  { timer, key }: Extract<ProgramInput, { kind: 'timer' }>,
  system: System,
): void {
  switch (timer) {
    case LINK_HEARTBEAT_TIMER:
    case PROBE_TIMER: {
      const link = findPeerByNumber(transport, key)
      if (link === undefined) return
      if (timer === PROBE_TIMER) onProbeTimer(transport, link, system)
      else onLinkHeartbeat(transport, link, system)
      return
    }
    case PEER_HEALTH_TIMER:
      onPeerHealthTimer(transport, key, system)
      return
    case REDIAL_TIMER:
    case STREAM_READ_TIMER: {
      const peerStream = findStreamByKey(transport, key)
      if (peerStream === undefined) return
      if (timer === REDIAL_TIMER) dialStream(transport, peerStream, system)
      else onStreamReadTimeout(transport, peerStream, system)
      return
    }
    default:
  }
}

/** Returns the monotonic time at which a peer became active, or null if it is inactive. */
export function activeSince(transport: Transport, raftId: number): Micros | null {
  return transport.peers.get(raftId)?.activeSince ?? null
}
