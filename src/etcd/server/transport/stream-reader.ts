import { ms, NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import { type Headers, peerMessageOf, type Timeouts } from '../../../sim/network/http.ts'
import type { Message } from '../../raft/message.ts'
import { logEvent, logLine } from '../logger.ts'
import { routeToPeer } from '../options/peer-dialer.ts'
import { profileOf } from '../profile.ts'
import { formatPeerFailure, formatReadTimeout } from './failure.ts'
import {
  activatePeer,
  deactivatePeer,
  logStreamStatus,
  RAFTHTTP,
  streamName,
} from './peer-status.ts'
import {
  appendToResponse,
  CONNECTION_CLOSE,
  completedResponse,
  currentPeerTarget,
  EMPTY_PEER_BODY,
  peerRequestHeaders,
  pickNextUrl,
} from './request.ts'
import {
  findPeerByNumber,
  NO_REPORTS,
  type PartialResponse,
  type PeerLink,
  type StreamKind,
  selectStream,
  type Transport,
  type TransportCall,
  type TransportReport,
  type TransportView,
} from './state.ts'

/** Timer for the next attempt to dial a stream. */
export const REDIAL_TIMER = 'stream-redial'
/** Timer for a stream's read timeout. */
export const STREAM_READ_TIMER = 'stream-read-timeout'

/**
 * Minimum interval between attempts to dial one stream.
 *
 * Source: api/rafthttp/transport.go, Start.
 */
const REDIAL_INTERVAL_US = ms(100)
/**
 * With `hasStreamReadTimeout`, a stream is closed after this long without data.
 *
 * Source: api/rafthttp/peer.go, ConnReadTimeout.
 */
const STREAM_READ_TIMEOUT_US = seconds(5)

/** Returns the timeouts of the HTTP client that dials streams. */
export function streamTimeouts({ dialer }: TransportView, system: System): Timeouts {
  const dial = dialer.timeoutUs
  return profileOf(system).hasStreamReadTimeout
    ? { dial, header: STREAM_READ_TIMEOUT_US, total: NEVER }
    : { dial, header: NEVER, total: NEVER, hasKeepAlive: true }
}

/** Identifies one of the streams between this member and a peer. */
export interface PeerStream {
  readonly link: PeerLink
  readonly stream: StreamKind
}

/** Returns the key of a stream's timers. */
function streamKey(link: PeerLink, stream: StreamKind): number {
  return link.number * 2 + (stream === 'msgapp' ? 0 : 1)
}

/** Returns the stream for a timer key, or undefined if its peer has been removed. */
export function findStreamByKey(transport: Transport, key: number): PeerStream | undefined {
  const link = findPeerByNumber(transport, Math.floor(key / 2))
  return link && { link, stream: key % 2 === 0 ? 'msgapp' : 'message' }
}

/**
 * Sends the request that opens a stream from a peer.
 *
 * Source: etcd v3.4.23, api/rafthttp/stream.go, dial.
 */
export function dialStream(
  transport: Transport,
  { link, stream }: PeerStream,
  system: System,
): void {
  const path = `/raft/stream/${stream}/${transport.view.localId}`
  const target = currentPeerTarget(link)
  if (target === undefined) {
    pickNextUrl(link)
    redial(transport, { link, stream }, system)
    return
  }
  const common = peerRequestHeaders(target.authority, transport.view)
  const headers: Headers = [...common, ...CONNECTION_CLOSE, ['X-Raft-To', link.id]]
  const timeouts = streamTimeouts(transport.view, system)
  const request = { method: 'GET', path, headers, body: EMPTY_PEER_BODY } as const
  const reader = selectStream(link.readers, stream)
  reader.state = 'dialling'
  reader.exchange = system.request(
    routeToPeer(transport.view.dialer, target.endpoint),
    request,
    timeouts,
  )
  const call = { kind: 'stream', link: link.number, stream, response: null } as const
  transport.calls.set(reader.exchange, call)
}

/**
 * Redials a stream, at most once per 100 ms. The initial dial does not count towards the limit.
 *
 * Source: etcd v3.4.23, api/rafthttp/stream.go, streamReader.run (a rate limiter with a burst of
 * 1).
 */
function redial(transport: Transport, peerStream: PeerStream, system: System): void {
  const { link, stream } = peerStream
  const reader = selectStream(link.readers, stream)
  const now = system.monotonic()
  const at = Math.max(now, reader.redialUs)
  reader.state = 'idle'
  reader.exchange = 0
  reader.redialUs = at + REDIAL_INTERVAL_US
  if (at > now) system.setTimer(REDIAL_TIMER, streamKey(link, stream), at - now)
  else dialStream(transport, peerStream, system)
}

/** Handles a network input for an inbound stream. */
export function handleStreamInput(
  transport: Transport,
  call: Extract<TransportCall, { kind: 'stream' }>,
  input: NetworkInput,
  system: System,
): readonly TransportReport[] {
  const link = findPeerByNumber(transport, call.link)
  if (link === undefined) {
    // The peer was removed while this dial was in flight; see `releaseStreamDials`.
    system.abort(input.exchange)
    transport.calls.delete(input.exchange)
    return input.kind === 'head' && input.head.status === 410 ? [{ kind: 'removed' }] : NO_REPORTS
  }
  const peerStream = { link, stream: call.stream }
  const isOpen = selectStream(link.readers, call.stream).state === 'open'
  if (input.kind === 'chunk' && isOpen) {
    const message = readStreamChunk(transport, input, system)
    return typeof message === 'object' ? [{ kind: 'message', message }] : NO_REPORTS
  }
  if (input.kind === 'head' && input.head.status === 200) {
    open(transport, peerStream, system)
    return NO_REPORTS
  }
  if (input.kind === 'head' || input.kind === 'chunk') {
    transport.calls.set(input.exchange, appendToResponse(call, input))
    return NO_REPORTS
  }
  transport.calls.delete(input.exchange)
  if (isOpen) {
    handleStreamLoss(peerStream, formatReadError(link, input, transport.view), system)
    redial(transport, peerStream, system)
    return NO_REPORTS
  }
  const response = completedResponse(call, input)
  if (response?.status === 412) logClusterIdMismatch(link, response, transport.view, system)
  const error =
    response !== undefined
      ? formatDialError(link, response, transport.view)
      : input.kind === 'failed'
        ? formatPeerFailure(link, input.exchange, input.failure, transport.view)
        : ''
  pickNextUrl(link)
  deactivatePeer(link, { action: 'dial', source: streamName(call.stream), reason: error }, system)
  redial(transport, peerStream, system)
  return response?.status === 410 ? [{ kind: 'removed' }] : NO_REPORTS
}

/** Returns the error with which an open stream ended, or null if the peer closed it cleanly. */
function formatReadError(link: PeerLink, input: NetworkInput, view: TransportView): string | null {
  if (input.kind !== 'failed') return null
  if (input.failure === 'reset') return 'unexpected EOF'
  return formatReadTimeout(link, input.exchange, view, 'read: connection timed out')
}

function open(transport: Transport, { link, stream }: PeerStream, system: System): void {
  selectStream(link.readers, stream).state = 'open'
  activatePeer(transport, link, system)
  logStreamStatus(system, 'I', 'established a', { id: link.id, stream, role: 'reader' })
  resetReadTimeout(link, stream, system)
}

function resetReadTimeout(link: PeerLink, stream: StreamKind, system: System): void {
  if (!profileOf(system).hasStreamReadTimeout) return
  system.setTimer(STREAM_READ_TIMER, streamKey(link, stream), STREAM_READ_TIMEOUT_US)
}

/**
 * Decodes a chunk of an open stream as a Raft message or a link heartbeat. Returns undefined for a
 * chunk of any other response, which `handleTransportInput` must handle. Most inputs of an idle
 * member are stream chunks, so calling this first avoids allocating a report.
 */
export function readStreamChunk(
  transport: Transport,
  { exchange, body }: Extract<NetworkInput, { kind: 'chunk' }>,
  system: System,
): Message | 'link-heartbeat' | undefined {
  const call = transport.calls.get(exchange)
  if (call?.kind !== 'stream') return undefined
  const link = findPeerByNumber(transport, call.link)
  if (link === undefined || selectStream(link.readers, call.stream).state !== 'open')
    return undefined
  resetReadTimeout(link, call.stream, system)
  const message = peerMessageOf(body)
  return message !== undefined && isRaftMessage(message) ? message : 'link-heartbeat'
}

/** Returns true if a peer call's payload is a Raft message. */
export function isRaftMessage(call: object): call is Message {
  return 'logTerm' in call
}

/** Closes and redials a stream whose read timed out. */
export function onStreamReadTimeout(
  transport: Transport,
  peerStream: PeerStream,
  system: System,
): void {
  const reader = selectStream(peerStream.link.readers, peerStream.stream)
  if (reader.state !== 'open') return
  const error = formatReadTimeout(peerStream.link, reader.exchange, transport.view)
  system.abort(reader.exchange)
  transport.calls.delete(reader.exchange)
  handleStreamLoss(peerStream, error, system)
  redial(transport, peerStream, system)
}

/**
 * Records the loss of a stream. `error` is null if the peer closed it cleanly, in which case the
 * peer stays active.
 */
function handleStreamLoss(
  { link, stream }: PeerStream,
  error: string | null,
  system: System,
): void {
  system.clearTimer(STREAM_READ_TIMER, streamKey(link, stream))
  const end = { id: link.id, stream, role: 'reader' } as const
  logStreamStatus(system, 'W', 'lost the', end)
  const source = streamName(stream)
  if (error !== null) deactivatePeer(link, { action: 'read', source, reason: error }, system)
}

/** Source: etcd v3.4.23, api/rafthttp/stream.go, dial. */
function formatDialError(link: PeerLink, response: PartialResponse, view: TransportView): string {
  const text = response.text.trimEnd()
  switch (response.status) {
    case 404:
      return `peer ${link.id} failed to find local node ${view.localId}`
    case 410:
      return 'the member has been permanently removed from the cluster'
    case 412:
      return text === MISMATCH ? MISMATCH : `unhandled error "${text}" when precondition failed`
    default:
      return `unhandled http status ${response.status}`
  }
}

const MISMATCH = 'cluster ID mismatch'

function logClusterIdMismatch(
  link: PeerLink,
  response: PartialResponse,
  view: TransportView,
  system: System,
): void {
  if (response.text.trimEnd() !== MISMATCH) return
  const ids = `peer[${link.id}]=${response.clusterId}, local=${view.clusterId}`
  logEvent(system, {
    level: 'warn',
    msg: 'request sent was ignored by remote peer due to cluster ID mismatch',
    fields: {
      'remote-peer-id': link.id,
      'remote-peer-cluster-id': response.clusterId,
      'local-member-id': view.localId,
      'local-member-cluster-id': view.clusterId,
      error: MISMATCH,
    },
    capnslog: [['E', RAFTHTTP, `request sent was ignored (cluster ID mismatch: ${ids})`]],
  })
}

/** Lets the dials in flight to a peer continue after the peer has been removed. */
export function releaseStreamDials({ peers }: Transport, raftId: number): void {
  for (const reader of Object.values(peers.get(raftId)?.readers ?? {}))
    if (reader.state === 'dialling') reader.state = 'idle'
}

/** Stops a stream permanently, when its peer is removed or the process exits. */
export function stopStreamReader(
  transport: Transport,
  peerStream: PeerStream,
  system: System,
): void {
  const { link, stream } = peerStream
  const { state, exchange } = selectStream(link.readers, stream)
  const source = streamName(stream)
  system.clearTimer(REDIAL_TIMER, streamKey(link, stream))
  if (state === 'open') handleStreamLoss(peerStream, 'context canceled', system)
  if (state === 'dialling') {
    deactivatePeer(link, { action: 'dial', source, reason: 'context canceled' }, system)
  }
  if (state !== 'idle') {
    system.abort(exchange)
    transport.calls.delete(exchange)
  }
  logLine(system, 'I', RAFTHTTP, `stopped streaming with peer ${link.id} (${source} reader)`)
}
