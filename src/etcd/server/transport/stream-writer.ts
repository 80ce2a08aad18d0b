import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import type { ExchangeId, PeerCall } from '../../../sim/network/http.ts'
import { logLine } from '../logger.ts'
import { formatWriteReset } from './failure.ts'
import {
  activatePeer,
  deactivatePeer,
  logStreamStatus,
  RAFTHTTP,
  streamName,
} from './peer-status.ts'
import {
  type PeerLink,
  STREAM_KINDS,
  type StreamKind,
  type StreamWriter,
  selectStream,
  type Transport,
  type TransportView,
} from './state.ts'
import type { PeerStream } from './stream-reader.ts'

/** Timer for the next link heartbeat on both streams to a peer. */
export const LINK_HEARTBEAT_TIMER = 'link-heartbeat'

/**
 * One third of the reader's timeout.
 *
 * Source: api/rafthttp/stream.go, streamWriter.run.
 */
export const LINK_HEARTBEAT_US = Math.round(seconds(5) / 3)

/**
 * Returns the next interval, adjusted so that three add up to exactly 5 s. Otherwise an idle
 * cluster would not be periodic.
 */
function nextHeartbeatDelay(now: number): number {
  return now % seconds(5) < 2 * LINK_HEARTBEAT_US
    ? LINK_HEARTBEAT_US
    : seconds(5) - 2 * LINK_HEARTBEAT_US
}

/** A keep-alive message that is not passed to Raft. */
const LINK_HEARTBEAT: PeerCall = {
  kind: 'peer-call',
  message: Object.freeze({ kind: 'link-heartbeat' }),
}

/**
 * A dead stream fails on its fourth write. The first triggers a TCP reset, the second leaves the
 * error in the connection's buffer, the third in the response's buffer, and the fourth returns it.
 *
 * Source: Go 1.19, net/http, response.Flush, which drops errors; measured in fixtures/etcd-v2,
 * 09-quorum-lost-force-new-cluster (382 ms with Raft messages, 5.65 s with link heartbeats only).
 */
const FAILING_WRITE = 4

/**
 * Writes to a stream, which must not be detached. Returns false if the write fails and the stream
 * is lost.
 */
export function writeToStream(
  peerStream: PeerStream,
  body: PeerCall,
  view: TransportView,
  system: System,
) {
  const writer = selectStream(peerStream.link.writers, peerStream.stream)
  if (writer.state === 'attached') {
    system.write(writer.exchange, body)
    return true
  }
  writer.lostWrites += 1
  if (writer.lostWrites < FAILING_WRITE) return true
  handleWriteFailure(peerStream, body === LINK_HEARTBEAT ? 'heartbeat' : 'write', view, system)
  return false
}

function handleWriteFailure(
  { link, stream }: PeerStream,
  action: 'heartbeat' | 'write',
  view: TransportView,
  system: System,
): void {
  const writer = selectStream(link.writers, stream)
  const reason = formatWriteReset(link, writer.exchange, view)
  deactivatePeer(link, { action, source: streamName(stream), reason }, system)
  detach(writer)
  logStreamStatus(system, 'W', 'lost the', { id: link.id, stream, role: 'writer' })
}

function detach(writer: StreamWriter): void {
  writer.state = 'detached'
  writer.exchange = 0
  writer.lostWrites = 0
}

/** Attaches a peer's stream request to its writer, replacing any existing connection. */
export function attachStreamWriter(
  transport: Transport,
  { link, stream }: PeerStream,
  exchange: ExchangeId,
  system: System,
): void {
  const writer = selectStream(link.writers, stream)
  const isReplaced = writer.state !== 'detached'
  if (isReplaced) close(transport, writer, system)
  activatePeer(transport, link, system)
  writer.state = 'attached'
  writer.exchange = exchange
  transport.served.set(exchange, { peer: link.raftId, stream })
  const end = { id: link.id, stream, role: 'writer' } as const
  if (isReplaced) logStreamStatus(system, 'W', 'closed an existing', end)
  logStreamStatus(system, 'I', 'established a', end)
}

function close(transport: Transport, writer: StreamWriter, system: System): void {
  transport.served.delete(writer.exchange)
  if (writer.state === 'attached') system.end(writer.exchange)
  detach(writer)
}

/**
 * Marks a stream whose reader has disconnected. This member notices only when a later write fails.
 */
export function orphanStreamWriter(
  transport: Transport,
  { exchange, isReset = false }: Extract<NetworkInput, { kind: 'aborted' }>,
): void {
  const served = transport.served.get(exchange)
  transport.served.delete(exchange)
  const link = served === undefined ? undefined : transport.peers.get(served.peer)
  if (served === undefined || link === undefined) return
  const writer = selectStream(link.writers, served.stream)
  if (writer.exchange !== exchange) return
  writer.state = 'orphaned'
  // A TCP reset is the reply to a write, so one write has already been lost.
  writer.lostWrites = isReset ? 1 : 0
}

/** Sends a link heartbeat on both streams to a peer. */
export function onLinkHeartbeat(link: PeerLink, view: TransportView, system: System): void {
  for (const stream of STREAM_KINDS) {
    if (selectStream(link.writers, stream).state === 'detached') continue
    writeToStream({ link, stream }, LINK_HEARTBEAT, view, system)
  }
  system.setTimer(LINK_HEARTBEAT_TIMER, link.number, nextHeartbeatDelay(system.monotonic()))
}

export function stopStreamWriter(
  transport: Transport,
  peerStream: PeerStream,
  system: System,
): void {
  const { link, stream } = peerStream
  const writer = selectStream(link.writers, stream)
  if (writer.state !== 'detached') {
    close(transport, writer, system)
    logStreamStatus(system, 'I', 'closed the', { id: link.id, stream, role: 'writer' })
  }
  logLine(system, 'I', RAFTHTTP, `stopped streaming with peer ${link.id} (writer)`)
}

/** Returns the stream to send a message on, or undefined if it must use the pipeline. */
export function pickStream({ writers }: PeerLink, isAppend: boolean): StreamKind | undefined {
  if (isAppend && writers.msgapp.state !== 'detached') return 'msgapp'
  return writers.message.state === 'detached' ? undefined : 'message'
}
