import type { Micros } from '../../../base/time.ts'
import { unreachable } from '../../../base/unreachable.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import { type HexId, raftIdOf } from '../ids.ts'
import { say } from '../logger.ts'
import { RAFTHTTP, streamName } from './peer-status.ts'
import {
  HEALTH_TIMER,
  onHealth,
  onProbe,
  PROBE_TIMER,
  startProbing,
  stopProbing,
  takeProbeInput,
} from './probe.ts'
import { takePostInput } from './send.ts'
import {
  createLink,
  createRemote,
  NO_REPORTS,
  type PeerLink,
  peerAt,
  type RemoteLink,
  readdress,
  STREAM_KINDS,
  type Transport,
  type TransportPeer,
  type TransportReport,
} from './state.ts'
import {
  dialStream,
  onReadLimit,
  READ_LIMIT_TIMER,
  REDIAL_TIMER,
  stopReader,
  streamOfKey,
  takeStreamInput,
} from './stream-reader.ts'
import {
  HEARTBEAT_TIMER,
  HEARTBEAT_US,
  onLinkHeartbeat,
  orphan,
  stopWriter,
} from './stream-writer.ts'

/** Timers of the transport. */
export const TRANSPORT_TIMERS = [
  REDIAL_TIMER,
  READ_LIMIT_TIMER,
  HEARTBEAT_TIMER,
  PROBE_TIMER,
  HEALTH_TIMER,
]

/**
 * Begins to connect to a peer, if it is not known: two streams are asked for, again and again.
 *
 * Source: etcd v3.4.23, api/rafthttp/transport.go, AddPeer; peer.go, startPeer.
 */
export function addPeer(transport: Transport, peer: TransportPeer, system: System): void {
  const { id, raftId } = peer
  if (transport.peers.has(raftId)) return
  const link = createLink(peer, transport.nextLink)
  transport.nextLink += 1
  transport.peers.add(link)
  say(system, 'I', RAFTHTTP, `starting peer ${id}...`)
  say(system, 'I', RAFTHTTP, `started HTTP pipelining with peer ${id}`)
  for (const _ of STREAM_KINDS)
    say(system, 'I', RAFTHTTP, `started streaming with peer ${id} (writer)`)
  say(system, 'I', RAFTHTTP, `started peer ${id}`)
  say(system, 'I', RAFTHTTP, `added peer ${id}`)
  for (const stream of STREAM_KINDS) {
    say(system, 'I', RAFTHTTP, `started streaming with peer ${id} (${streamName(stream)} reader)`)
    dialStream(transport, { link, stream }, system)
  }
  system.setTimer(HEARTBEAT_TIMER, link.number, HEARTBEAT_US)
  startProbing(link, system)
}

/**
 * Remembers where a member is that is no peer yet, so that it can be sent what it asks of Raft.
 *
 * Source: etcd v3.4.23, api/rafthttp/transport.go, AddRemote.
 */
export function addRemote(
  transport: Transport,
  id: HexId,
  urls: readonly string[],
  system: System,
): void {
  // Numbers below this one have no place inside Raft; no hash of a member is as small.
  if (id.length < 4) return
  const raftId = raftIdOf(id)
  if (transport.peers.has(raftId) || transport.remotes.has(raftId)) return
  transport.remotes.add(createRemote({ id, raftId, urls }))
  say(system, 'I', RAFTHTTP, `started HTTP pipelining with peer ${id}`)
}

/** A peer has other addresses from now on; its health is looked at anew. Source: the same. */
export function updatePeer(
  transport: Transport,
  { raftId, urls }: TransportPeer,
  system: System,
): void {
  const link = transport.peers.get(raftId)
  if (link === undefined) return
  readdress(link, urls)
  stopProbing(transport, link, system)
  startProbing(link, system)
  say(system, 'I', RAFTHTTP, `updated peer ${link.id}`)
}

/** A peer was removed: its connections are closed. */
export function removePeer(transport: Transport, raftId: number, system: System): void {
  const link = transport.peers.get(raftId)
  if (link === undefined) return
  stopLink(transport, link, system)
  transport.peers.delete(raftId)
  say(system, 'I', RAFTHTTP, `removed peer ${link.id}`)
}

/** Closes everything: the process is about to end. */
export function stopTransport(transport: Transport, system: System): void {
  for (const remote of transport.remotes.values()) stopPosts(transport, remote, system)
  for (const link of transport.peers.values()) stopLink(transport, link, system)
  transport.remotes.clear()
  transport.peers.clear()
}

/** Source: etcd v3.4.23, api/rafthttp/peer.go, stop. */
function stopLink(transport: Transport, link: PeerLink, system: System): void {
  say(system, 'I', RAFTHTTP, `stopping peer ${link.id}...`)
  system.clearTimer(HEARTBEAT_TIMER, link.number)
  for (const stream of STREAM_KINDS) stopWriter(transport, { link, stream }, system)
  stopPosts(transport, link, system)
  for (const stream of STREAM_KINDS) stopReader(transport, { link, stream }, system)
  stopProbing(transport, link, system)
  say(system, 'I', RAFTHTTP, `stopped peer ${link.id}`)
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
  say(system, 'I', RAFTHTTP, `stopped HTTP pipelining with peer ${link.id}`)
}

/** Whether an input is about a connection between members. */
export function isTransportInput(transport: Transport, input: ProgramInput): boolean {
  if (input.kind === 'timer') return TRANSPORT_TIMERS.includes(input.timer)
  if (!('exchange' in input) || input.kind === 'request') return false
  return (input.kind === 'aborted' ? transport.served : transport.calls).has(input.exchange)
}

/**
 * Takes an input about a connection between members; gives what the member must know. Timers of
 * others do nothing here.
 */
export function takeTransportInput(
  transport: Transport,
  input: ProgramInput,
  system: System,
): readonly TransportReport[] {
  if (input.kind === 'timer') onTimer(transport, input, system)
  else if (input.kind === 'aborted') orphan(transport, input)
  else if ('exchange' in input && input.kind !== 'request') {
    return takeAnswer(transport, input, system)
  }
  return NO_REPORTS
}

function takeAnswer(
  transport: Transport,
  input: Exclude<NetworkInput, { kind: 'request' | 'aborted' }>,
  system: System,
): readonly TransportReport[] {
  const call = transport.calls.get(input.exchange)
  switch (call?.kind) {
    case undefined:
      return NO_REPORTS
    case 'stream':
      return takeStreamInput(transport, call, input, system)
    case 'post':
      return takePostInput(transport, call, input, system)
    case 'probe':
      takeProbeInput(transport, call, input)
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
    case HEARTBEAT_TIMER:
    case PROBE_TIMER: {
      const link = peerAt(transport, key)
      if (link === undefined) return
      if (timer === PROBE_TIMER) onProbe(transport, link, system)
      else onLinkHeartbeat(link, transport.view, system)
      return
    }
    case HEALTH_TIMER:
      onHealth(transport, key, system)
      return
    case REDIAL_TIMER:
    case READ_LIMIT_TIMER: {
      const place = streamOfKey(transport, key)
      if (place === undefined) return
      if (timer === REDIAL_TIMER) dialStream(transport, place, system)
      else onReadLimit(transport, place, system)
      return
    }
    default:
  }
}

/** Since when a peer counts as active, on the monotonic clock; null when it does not. */
export function activeSince(transport: Transport, raftId: number): Micros | null {
  return transport.peers.get(raftId)?.activeSince ?? null
}
