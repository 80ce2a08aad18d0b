import { ms, NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import type { Headers } from '../../../sim/network/http.ts'
import type { Message } from '../../raft/message.ts'
import { say } from '../logger.ts'
import { callFailure, readTimeout } from './failure.ts'
import { activate, deactivate, RAFTHTTP, sayOfStream, streamName } from './peer-status.ts'
import {
  ASKING,
  memberHeaders,
  ON_ITS_OWN,
  pickOther,
  targetFor,
  wholeAnswer,
  withAnswer,
} from './request.ts'
import {
  endOf,
  NO_REPORTS,
  type PartialAnswer,
  type PeerLink,
  peerAt,
  type StreamKind,
  type Transport,
  type TransportCall,
  type TransportReport,
  type TransportView,
} from './state.ts'

/** The timer of the next attempt of a stream. */
export const REDIAL_TIMER = 'stream-redial'
/** The timer that notices a silent stream. */
export const READ_LIMIT_TIMER = 'stream-read-limit'

/** Attempts of one stream come at most this often. Source: api/rafthttp/transport.go, Start. */
const REDIAL_US = ms(100)
/** Silence that ends a stream. Source: api/rafthttp/peer.go, ConnReadTimeout. */
export const READ_LIMIT_US = seconds(5)

/** One stream between this member and a peer. */
export interface StreamPlace {
  readonly link: PeerLink
  readonly stream: StreamKind
}

/** Key of a stream's timers. */
function streamKey(link: PeerLink, stream: StreamKind): number {
  return link.number * 2 + (stream === 'msgapp' ? 0 : 1)
}

/** The place that a timer's key stands for; undefined when its peer is gone. */
export function streamOfKey(transport: Transport, key: number): StreamPlace | undefined {
  const link = peerAt(transport, Math.floor(key / 2))
  return link && { link, stream: key % 2 === 0 ? 'msgapp' : 'message' }
}

/** Asks a peer for a stream. Source: etcd v3.4.23, api/rafthttp/stream.go, dial. */
export function dialStream(
  transport: Transport,
  { link, stream }: StreamPlace,
  system: System,
): void {
  const path = `/raft/stream/${stream}/${transport.view.localId}`
  const target = targetFor(link)
  if (target === undefined) {
    pickOther(link)
    redial(transport, { link, stream }, system)
    return
  }
  const common = memberHeaders(target.authority, transport.view)
  const headers: Headers = [...common, ...ON_ITS_OWN, ['X-Raft-To', link.id]]
  const limits = { dial: transport.view.dialLimitUs, header: READ_LIMIT_US, total: NEVER }
  const request = { method: 'GET', path, headers, body: ASKING } as const
  const reader = endOf(link.readers, stream)
  reader.state = 'dialling'
  reader.exchange = system.request(target.endpoint, request, limits)
  const call = { kind: 'stream', link: link.number, stream, answer: null } as const
  transport.calls.set(reader.exchange, call)
}

/**
 * Dials again at once, unless the last time was less than 100 ms ago; the first attempt of all is
 * not counted.
 *
 * Source: etcd v3.4.23, api/rafthttp/stream.go, streamReader.run: a limiter with a burst of 1.
 */
function redial(transport: Transport, place: StreamPlace, system: System): void {
  const { link, stream } = place
  const reader = endOf(link.readers, stream)
  const now = system.monotonic()
  const at = Math.max(now, reader.redialUs)
  reader.state = 'resting'
  reader.exchange = 0
  reader.redialUs = at + REDIAL_US
  if (at > now) system.setTimer(REDIAL_TIMER, streamKey(link, stream), at - now)
  else dialStream(transport, place, system)
}

/** Takes an input of a stream that this member reads. */
export function takeStreamInput(
  transport: Transport,
  call: Extract<TransportCall, { kind: 'stream' }>,
  input: NetworkInput,
  system: System,
): readonly TransportReport[] {
  const link = peerAt(transport, call.link)
  if (link === undefined) return NO_REPORTS
  const place = { link, stream: call.stream }
  const isOpen = endOf(link.readers, call.stream).state === 'open'
  if (input.kind === 'chunk' && isOpen) {
    const message = takeStreamed(transport, input, system)
    return typeof message === 'object' ? [{ kind: 'message', message }] : NO_REPORTS
  }
  if (input.kind === 'head' && input.head.status === 200) {
    open(transport, place, system)
    return NO_REPORTS
  }
  if (input.kind === 'head' || input.kind === 'chunk') {
    transport.calls.set(input.exchange, withAnswer(call, input))
    return NO_REPORTS
  }
  transport.calls.delete(input.exchange)
  if (isOpen) {
    lose(place, input.kind === 'ended' ? null : 'unexpected EOF', system)
    redial(transport, place, system)
    return NO_REPORTS
  }
  const answer = wholeAnswer(call, input)
  if (answer?.status === 412) sayIgnored(link, answer, transport.view, system)
  const why =
    answer !== undefined
      ? whyRefused(link, answer, transport.view)
      : input.kind === 'failed'
        ? callFailure(link, input.exchange, input.failure, transport.view)
        : ''
  pickOther(link)
  deactivate(link, { action: 'dial', source: streamName(call.stream), why }, system)
  redial(transport, place, system)
  return answer?.status === 410 ? [{ kind: 'removed' }] : NO_REPORTS
}

function open(transport: Transport, { link, stream }: StreamPlace, system: System): void {
  endOf(link.readers, stream).state = 'open'
  activate(transport, link, system)
  sayOfStream(system, 'I', 'established a', { id: link.id, stream, role: 'reader' })
  hear(link, stream, system)
}

/** Something came on an open stream. */
function hear(link: PeerLink, stream: StreamKind, system: System): void {
  system.setTimer(READ_LIMIT_TIMER, streamKey(link, stream), READ_LIMIT_US)
}

/**
 * The message of Raft that a piece of an open stream is, or a sign of life; undefined for a piece of
 * any other answer, which `takeTransportInput` takes. Most of what happens to an idle member comes by
 * a stream: asking here first saves its report.
 */
export function takeStreamed(
  transport: Transport,
  { exchange, body }: Extract<NetworkInput, { kind: 'chunk' }>,
  system: System,
): Message | 'sign-of-life' | undefined {
  const call = transport.calls.get(exchange)
  if (call?.kind !== 'stream') return undefined
  const link = peerAt(transport, call.link)
  if (link === undefined || endOf(link.readers, call.stream).state !== 'open') return undefined
  hear(link, call.stream, system)
  return typeof body !== 'string' && isMessage(body.message) ? body.message : 'sign-of-life'
}

/** Whether what a peer call carries is a message of Raft. */
export function isMessage(call: object): call is Message {
  return 'logTerm' in call
}

/** Nothing was heard on a stream for too long: it is given up. */
export function onReadLimit(transport: Transport, place: StreamPlace, system: System): void {
  const reader = endOf(place.link.readers, place.stream)
  if (reader.state !== 'open') return
  const why = readTimeout(place.link, reader.exchange, transport.view)
  system.abort(reader.exchange)
  transport.calls.delete(reader.exchange)
  lose(place, why, system)
  redial(transport, place, system)
}

/** `why` is null where the peer ended the stream in good order: it stays active. */
function lose({ link, stream }: StreamPlace, why: string | null, system: System): void {
  system.clearTimer(READ_LIMIT_TIMER, streamKey(link, stream))
  const end = { id: link.id, stream, role: 'reader' } as const
  sayOfStream(system, 'W', 'lost the', end)
  const source = streamName(stream)
  if (why !== null) deactivate(link, { action: 'read', source, why }, system)
}

/** Source: etcd v3.4.23, api/rafthttp/stream.go, dial. */
function whyRefused(link: PeerLink, answer: PartialAnswer, view: TransportView): string {
  const text = answer.text.trimEnd()
  switch (answer.status) {
    case 404:
      return `peer ${link.id} failed to find local node ${view.localId}`
    case 410:
      return 'the member has been permanently removed from the cluster'
    case 412:
      return text === MISMATCH ? MISMATCH : `unhandled error "${text}" when precondition failed`
    default:
      return `unhandled http status ${answer.status}`
  }
}

const MISMATCH = 'cluster ID mismatch'

function sayIgnored(
  link: PeerLink,
  answer: PartialAnswer,
  view: TransportView,
  system: System,
): void {
  if (answer.text.trimEnd() !== MISMATCH) return
  const ids = `peer[${link.id}]=${answer.clusterId}, local=${view.clusterId}`
  say(system, 'E', RAFTHTTP, `request sent was ignored (cluster ID mismatch: ${ids})`)
}

/** Ends a stream for good: its peer is no more, or the process ends. */
export function stopReader(transport: Transport, place: StreamPlace, system: System): void {
  const { link, stream } = place
  const { state, exchange } = endOf(link.readers, stream)
  const source = streamName(stream)
  system.clearTimer(REDIAL_TIMER, streamKey(link, stream))
  if (state === 'open') lose(place, 'context canceled', system)
  if (state === 'dialling') {
    deactivate(link, { action: 'dial', source, why: 'context canceled' }, system)
  }
  if (state !== 'resting') {
    system.abort(exchange)
    transport.calls.delete(exchange)
  }
  say(system, 'I', RAFTHTTP, `stopped streaming with peer ${link.id} (${source} reader)`)
}
