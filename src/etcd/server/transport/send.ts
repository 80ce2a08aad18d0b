import { NEVER } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import type { Headers } from '../../../sim/network/http.ts'
import type { Message } from '../../raft/message.ts'
import { noteAnswered } from '../../shared/follower-stats.ts'
import { say } from '../logger.ts'
import { callFailure } from './failure.ts'
import { activate, deactivate, RAFTHTTP } from './peer-status.ts'
import { memberHeaders, pickOther, targetFor, wholeAnswer, withAnswer } from './request.ts'
import {
  NO_REPORTS,
  type PartialAnswer,
  type PeerLink,
  type RemoteLink,
  type Transport,
  type TransportCall,
  type TransportReport,
  type TransportView,
} from './state.ts'
import { pickStream, writeTo } from './stream-writer.ts'

/** Posts to one member at a time, and how many more may wait. Source: api/rafthttp/pipeline.go. */
const MAX_POSTS = 4
const MAX_QUEUED = 64

/**
 * What an append on a stream counts for in the statistics: the time to write it into a buffer, not
 * the way to the peer and back. Computing takes no simulated time; measured in
 * fixtures/etcd-v2, 01a-bootstrap-3: 0.1 to 4.8, on average 0.7 and 1.0.
 *
 * Source: etcd v3.4.23, api/rafthttp/msgappv2_codec.go, encode.
 */
const ENCODING_US = 1

/**
 * Sends messages of Raft, each by the stream that suits it; by a request of its own while there is
 * no stream, and for snapshots. A message to an unknown member is dropped.
 *
 * Source: etcd v3.4.23, api/rafthttp/transport.go, Send; peer.go, send and pick.
 */
export function sendMessages(
  transport: Transport,
  messages: readonly Message[],
  system: System,
): readonly TransportReport[] {
  let reports: TransportReport[] | null = null
  for (const message of messages) {
    const isSent = sendMessage(transport, message, system)
    if (!isSent) reports = [...(reports ?? []), ...lost(message)]
  }
  return reports ?? NO_REPORTS
}

function sendMessage(transport: Transport, message: Message, system: System): boolean {
  const link = transport.peers.get(message.to)
  if (link === undefined) {
    const remote = transport.remotes.get(message.to)
    return remote === undefined || offer(transport, remote, message, system)
  }
  if (message.kind === 'snap') return sendSnapshot(transport, link, message, system)
  const stream = pickStream(link, message.kind === 'app')
  if (stream === undefined) return offer(transport, link, message, system)
  const isWritten = writeTo(
    { link, stream },
    { kind: 'peer-call', message },
    transport.view,
    system,
  )
  if (isWritten && stream === 'msgapp') noteAnswered(link.latency, ENCODING_US)
  return isWritten
}

function lost(message: Message): readonly TransportReport[] {
  const unreachable = { kind: 'unreachable', peer: message.to } as const
  if (message.kind !== 'snap') return [unreachable]
  return [unreachable, { kind: 'snapshot-sent', peer: message.to, result: 'failed' }]
}

/** Posts a message when a worker is free, or lets it wait; false when too many wait already. */
function offer(transport: Transport, link: RemoteLink, message: Message, system: System): boolean {
  if (link.posts < MAX_POSTS) {
    if (!post(transport, link, { path: '/raft', message }, system)) return false
    link.posts += 1
    return true
  }
  if (link.queued.length >= MAX_QUEUED) return false
  link.queued = [...link.queued, message]
  return true
}

/** Source: etcd v3.4.23, api/rafthttp/snapshot_sender.go, send. */
function sendSnapshot(
  transport: Transport,
  link: PeerLink,
  message: Message,
  system: System,
): boolean {
  const index = message.snapshot?.index ?? 0
  say(system, 'I', RAFTHTTP, `start to send database snapshot [index: ${index}, to ${link.id}]...`)
  return post(transport, link, { path: '/raft/snapshot', message }, system)
}

/** False when no URL of the member leads anywhere. */
function post(
  transport: Transport,
  link: RemoteLink,
  { path, message }: { readonly path: string; readonly message: Message },
  system: System,
): boolean {
  const target = targetFor(link)
  if (target === undefined) return false
  const type = message.kind === 'snap' ? 'application/octet-stream' : 'application/protobuf'
  const headers: Headers = [
    ...memberHeaders(target.authority, transport.view),
    ['Content-Type', type],
  ]
  const limits = { dial: transport.view.dialLimitUs, header: NEVER, total: NEVER }
  const body = { kind: 'peer-call', message } as const
  const exchange = system.request(target.endpoint, { method: 'POST', path, headers, body }, limits)
  const isToRemote = transport.remotes.get(link.raftId) === link
  const sent = { message, sentUs: system.monotonic(), answer: null }
  transport.calls.set(exchange, { kind: 'post', peer: link.raftId, isToRemote, ...sent })
  return true
}

/**
 * Takes an input of a post.
 *
 * Source: etcd v3.4.23, api/rafthttp/pipeline.go, handle and post; snapshot_sender.go, send.
 */
export function takePostInput(
  transport: Transport,
  call: Extract<TransportCall, { kind: 'post' }>,
  input: NetworkInput,
  system: System,
): readonly TransportReport[] {
  if (input.kind === 'head' || input.kind === 'chunk') {
    transport.calls.set(input.exchange, withAnswer(call, input))
    return NO_REPORTS
  }
  transport.calls.delete(input.exchange)
  const links = call.isToRemote ? transport.remotes : transport.peers
  const link = links.get(call.peer)
  if (link === undefined) return NO_REPORTS
  const { message } = call
  const answer = wholeAnswer(call, input)
  const isFailed = input.kind === 'failed'
  const why = isFailed
    ? callFailure(link, input.exchange, input.failure, transport.view)
    : whyRefused(link, answer, transport.view, system)
  if (why !== null) pickOther(link)
  if (message.kind === 'snap') return endSnapshot(transport, { link, message }, why, system)
  link.posts -= 1
  if (!call.isToRemote && message.kind === 'app') noteOutcome(transport, call, why, system)
  const reports = sendNext(transport, link, system)
  if (why === REMOVED) {
    activate(transport, link, system)
    return [{ kind: 'removed' }]
  }
  if (why === null) {
    activate(transport, link, system)
    return reports
  }
  deactivate(link, { action: 'write', source: 'pipeline', why }, system)
  return [...lost(message), ...reports]
}

/** Source: api/rafthttp/pipeline.go, handle: there, a peer that was removed counts as reached. */
function noteOutcome(
  transport: Transport,
  { peer, sentUs }: Extract<TransportCall, { kind: 'post' }>,
  why: string | null,
  system: System,
): void {
  const latency = transport.peers.get(peer)?.latency
  if (latency === undefined) return
  if (why === null || why === REMOVED) noteAnswered(latency, system.monotonic() - sentUs)
  else latency.failCount += 1
}

/** A worker is free for the next message that waits. */
function sendNext(
  transport: Transport,
  link: RemoteLink,
  system: System,
): readonly TransportReport[] {
  const [next, ...others] = link.queued
  if (next === undefined) return NO_REPORTS
  link.queued = others
  return offer(transport, link, next, system) ? NO_REPORTS : lost(next)
}

function endSnapshot(
  transport: Transport,
  { link, message }: { readonly link: RemoteLink; readonly message: Message },
  why: string | null,
  system: System,
): readonly TransportReport[] {
  const what = `database snapshot [index: ${message.snapshot?.index ?? 0}, to: ${link.id}]`
  if (why === null) {
    activate(transport, link, system)
    say(system, 'I', RAFTHTTP, `${what} sent out successfully`)
    return [{ kind: 'snapshot-sent', peer: link.raftId, result: 'finished' }]
  }
  say(system, 'W', RAFTHTTP, `${what} failed to be sent out (${why})`)
  deactivate(link, { action: 'post', source: 'sendMsgSnap', why }, system)
  return why === REMOVED ? [{ kind: 'removed' }, ...lost(message)] : lost(message)
}

const REMOVED = 'the member has been permanently removed from the cluster'

/** Null for an answer that is none. Source: api/rafthttp/util.go, checkPostResponse. */
function whyRefused(
  link: RemoteLink,
  answer: PartialAnswer | undefined,
  view: TransportView,
  system: System,
): string | null {
  const { status = 0, clusterId = '', text = '' } = answer ?? {}
  if (status === 204) return null
  if (status === 403) return REMOVED
  const said = text.trimEnd()
  if (status !== 412) return `unexpected http status ${status} while posting to ${link.id}`
  if (said !== 'cluster ID mismatch') return `unhandled error "${said}" when precondition failed`
  const ids = `remote[${link.id}]=${clusterId}, local=${view.clusterId}`
  say(system, 'E', RAFTHTTP, `request sent was ignored (cluster ID mismatch: ${ids})`)
  return said
}
