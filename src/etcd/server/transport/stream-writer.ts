import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import type { ExchangeId, PeerCall } from '../../../sim/network/http.ts'
import { say } from '../logger.ts'
import { writeReset } from './failure.ts'
import { activate, deactivate, RAFTHTTP, sayOfStream, streamName } from './peer-status.ts'
import {
  endOf,
  type PeerLink,
  STREAM_KINDS,
  type StreamKind,
  type StreamWriter,
  type Transport,
  type TransportView,
} from './state.ts'
import type { StreamPlace } from './stream-reader.ts'

/** The timer of a peer's next sign of life, on both streams. */
export const HEARTBEAT_TIMER = 'link-heartbeat'

/** A third of the limit of those who read. Source: api/rafthttp/stream.go, streamWriter.run. */
export const HEARTBEAT_US = Math.round(seconds(5) / 3)

/** Three of them take five seconds, to the microsecond: else an idle cluster would never repeat itself. */
function untilNext(now: number): number {
  return now % seconds(5) < 2 * HEARTBEAT_US ? HEARTBEAT_US : seconds(5) - 2 * HEARTBEAT_US
}

/** A sign of life that says nothing to Raft. */
const LINK_HEARTBEAT: PeerCall = {
  kind: 'peer-call',
  message: Object.freeze({ kind: 'link-heartbeat' }),
}

/**
 * A dead stream fails at its fourth write. The first is answered by a reset, the second leaves the
 * error in the connection's buffer, the third in the answer's, and only the fourth brings it back.
 *
 * Source: Go 1.19, net/http, response.Flush, which drops errors; measured, fixtures/etcd-v2,
 * 09-quorum-lost-force-new-cluster: 382 ms of messages, 5.65 s of signs of life.
 */
const FAILING_WRITE = 4

/** Writes to a stream; false when that fails and the stream is lost. It must not be detached. */
export function writeTo(place: StreamPlace, body: PeerCall, view: TransportView, system: System) {
  const writer = endOf(place.link.writers, place.stream)
  if (writer.state === 'attached') {
    system.write(writer.exchange, body)
    return true
  }
  writer.unheard += 1
  if (writer.unheard < FAILING_WRITE) return true
  loseWriter(place, body === LINK_HEARTBEAT ? 'heartbeat' : 'write', view, system)
  return false
}

function loseWriter(
  { link, stream }: StreamPlace,
  action: 'heartbeat' | 'write',
  view: TransportView,
  system: System,
): void {
  const writer = endOf(link.writers, stream)
  const why = writeReset(link, writer.exchange, view)
  deactivate(link, { action, source: streamName(stream), why }, system)
  detach(writer)
  sayOfStream(system, 'W', 'lost the', { id: link.id, stream, role: 'writer' })
}

function detach(writer: StreamWriter): void {
  writer.state = 'detached'
  writer.exchange = 0
  writer.unheard = 0
}

/** A peer has asked for a stream: from now on it is written there. */
export function attach(
  transport: Transport,
  { link, stream }: StreamPlace,
  exchange: ExchangeId,
  system: System,
): void {
  const writer = endOf(link.writers, stream)
  const isReplaced = writer.state !== 'detached'
  if (isReplaced) close(transport, writer, system)
  activate(transport, link, system)
  writer.state = 'attached'
  writer.exchange = exchange
  transport.served.set(exchange, { peer: link.raftId, stream })
  const end = { id: link.id, stream, role: 'writer' } as const
  if (isReplaced) sayOfStream(system, 'W', 'closed an existing', end)
  sayOfStream(system, 'I', 'established a', end)
}

function close(transport: Transport, writer: StreamWriter, system: System): void {
  transport.served.delete(writer.exchange)
  if (writer.state === 'attached') system.end(writer.exchange)
  detach(writer)
}

/** The reader of a stream is gone; this member finds out when it writes. */
export function orphan(
  transport: Transport,
  { exchange, isReset = false }: Extract<NetworkInput, { kind: 'aborted' }>,
): void {
  const served = transport.served.get(exchange)
  transport.served.delete(exchange)
  const link = served === undefined ? undefined : transport.peers.get(served.peer)
  if (served === undefined || link === undefined) return
  const writer = endOf(link.writers, served.stream)
  if (writer.exchange !== exchange) return
  writer.state = 'orphaned'
  // A reset answers a write: that was the first.
  writer.unheard = isReset ? 1 : 0
}

/** Time for a sign of life on both streams to a peer. */
export function onLinkHeartbeat(link: PeerLink, view: TransportView, system: System): void {
  for (const stream of STREAM_KINDS) {
    if (endOf(link.writers, stream).state === 'detached') continue
    writeTo({ link, stream }, LINK_HEARTBEAT, view, system)
  }
  system.setTimer(HEARTBEAT_TIMER, link.number, untilNext(system.monotonic()))
}

/** Ends what this member writes to a peer. */
export function stopWriter(transport: Transport, place: StreamPlace, system: System): void {
  const { link, stream } = place
  const writer = endOf(link.writers, stream)
  if (writer.state !== 'detached') {
    close(transport, writer, system)
    sayOfStream(system, 'I', 'closed the', { id: link.id, stream, role: 'writer' })
  }
  say(system, 'I', RAFTHTTP, `stopped streaming with peer ${link.id} (writer)`)
}

/** Which stream carries a message now; undefined when it needs a request of its own. */
export function pickStream({ writers }: PeerLink, isAppend: boolean): StreamKind | undefined {
  if (isAppend && writers.msgapp.state !== 'detached') return 'msgapp'
  return writers.message.state === 'detached' ? undefined : 'message'
}
