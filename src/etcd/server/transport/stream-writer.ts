import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import type { ExchangeId, PeerCall } from '../../../sim/network/http.ts'
import { totalEncodedSize } from '../../raft/log/entry-size.ts'
import type { Message } from '../../raft/message.ts'
import { logLine } from '../logger.ts'
import { formatWriteFailure } from './failure.ts'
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
 * The data that fits into the send buffer of a stalled connection, and the size of a message
 * without entries. A leader's heartbeats fill the buffer in about a minute.
 *
 * Departure: Linux enlarges the buffer of a busy connection. See `send-buffer` in docs/fidelity.md.
 * Source: measured with etcd 3.5.30 on Linux, with the default of `net.ipv4.tcp_wmem`.
 */
const SEND_BUFFER_BYTES = 40_000
const EMPTY_MESSAGE_BYTES = 62

/**
 * A write to a full send buffer fails after this long.
 *
 * Source: api/rafthttp/peer.go, ConnWriteTimeout.
 */
const WRITE_TIMEOUT_US = seconds(5)

/**
 * Writes a Raft message, or a link heartbeat if `message` is null, to a stream that is not detached.
 * Returns false if the write fails and the stream is lost.
 */
export function writeToStream(
  transport: Transport,
  { link, stream }: PeerStream,
  message: Message | null,
  system: System,
): boolean {
  const writer = selectStream(link.writers, stream)
  const { exchange } = writer
  const isAttached = writer.state === 'attached'
  if (isAttached && !hasWriteTimedOut(writer, message, system)) {
    system.write(exchange, message === null ? LINK_HEARTBEAT : { kind: 'peer-call', message })
    return true
  }
  if (isAttached) {
    transport.served.delete(exchange)
    system.drop(exchange)
  } else {
    writer.lostWrites += 1
    if (writer.lostWrites < FAILING_WRITE) return true
  }
  const cause = isAttached ? 'i/o timeout' : 'write: connection reset by peer'
  const reason = formatWriteFailure(link, exchange, transport.view, cause)
  const action = message === null ? 'heartbeat' : 'write'
  deactivatePeer(link, { action, source: streamName(stream), reason }, system)
  detach(writer)
  logStreamStatus(system, 'W', 'lost the', { id: link.id, stream, role: 'writer' })
  return false
}

/** Counts a write against the send buffer. Returns true if the buffer has been full for too long. */
function hasWriteTimedOut(writer: StreamWriter, message: Message | null, system: System): boolean {
  if (!system.isStalled(writer.exchange)) {
    writer.stalledBytes = 0
    writer.blockedSince = null
    return false
  }
  if (message !== null)
    writer.stalledBytes += EMPTY_MESSAGE_BYTES + totalEncodedSize(message.entries)
  if (writer.stalledBytes <= SEND_BUFFER_BYTES) return false
  writer.blockedSince ??= system.monotonic()
  return system.monotonic() - writer.blockedSince >= WRITE_TIMEOUT_US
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
export function onLinkHeartbeat(transport: Transport, link: PeerLink, system: System): void {
  for (const stream of STREAM_KINDS) {
    if (selectStream(link.writers, stream).state === 'detached') continue
    writeToStream(transport, { link, stream }, null, system)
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
