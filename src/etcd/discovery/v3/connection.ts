// The part of clientv3 that v3 discovery needs: one call at a time. A range or put tries the
// endpoints in turn until the request timeout. A watch reconnects and resumes indefinitely.

import { type Micros, NEVER, seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type Bytes,
  type ExchangeId,
  type GrpcBody,
  isGrpcBody,
} from '../../../sim/network/http.ts'
import type { Message } from '../../api/schema.ts'
import { parseGrpcEndpoint, type TlsFlags } from '../../client/grpc-endpoint.ts'
import { GRPC_MARKER_HEADER, parseV3Response, toRequestBody } from '../../client/v3-call.ts'
import type { DiscoveryPurpose } from '../../shared/discovery-event.ts'

/** The `--discovery-*` flags of v3 discovery. */
export interface V3DiscoverySettings {
  readonly token: string
  /** URLs or `host:port`, sorted. Not empty. */
  readonly endpoints: readonly string[]
  readonly tls: TlsFlags
  readonly dialTimeoutUs: Micros
  readonly requestTimeoutUs: Micros
}

export type RegistryCall =
  | { readonly kind: 'range'; readonly key: Bytes; readonly rangeEnd: Bytes }
  | { readonly kind: 'put'; readonly key: Bytes; readonly value: Bytes }
  /** The watch starts just after the revision of the last range response. */
  | { readonly kind: 'watch'; readonly key: Bytes; readonly rangeEnd: Bytes }

export type CallResult =
  /** The key-value pairs of a range response or of a batch of watch events; empty for a put. */
  | { readonly kind: 'keys'; readonly kvs: readonly Message<'KeyValue'>[] }
  /** The service has canceled the watch from `revision` on. */
  | { readonly kind: 'canceled'; readonly revision: number; readonly compactRevision: number }
  /** A range or put failed. A watch reconnects instead of failing. */
  | { readonly kind: 'failed'; readonly error: string }

export interface RegistryConnection {
  readonly settings: V3DiscoverySettings
  call: RegistryCall | null
  purpose: DiscoveryPurpose
  /** The exchange of the request in flight, or 0 if there is none. */
  exchange: ExchangeId
  /** The number of failed connections. Each failure moves on to the next endpoint. */
  failures: number
  /** The last revision seen in a range response or a watch event. */
  revision: number
}

const DEADLINE_TIMER = 'v3-discovery-deadline'
const RECONNECT_TIMER = 'v3-discovery-reconnect'
const KEEP_ALIVE_TIMER = 'v3-discovery-keep-alive'

export const V3_CONNECTION_TIMERS = [DEADLINE_TIMER, RECONNECT_TIMER, KEEP_ALIVE_TIMER] as const

/**
 * The delay after every endpoint has failed once.
 *
 * Departure: the delay is constant. In gRPC it starts at this value and grows.
 */
const RECONNECT_US = seconds(1)
/** The idle time after which a watch sends a ping: gRPC's minimum keep-alive time. */
const KEEP_ALIVE_US = seconds(10)
/** The time to wait for the ping's response: the default of `--discovery-keepalive-timeout`. */
const KEEP_ALIVE_TIMEOUT_US = seconds(6)

const RANGE = 'etcdserverpb.KV/Range'
const PUT = 'etcdserverpb.KV/Put'
const WATCH = 'etcdserverpb.Watch/Watch'
const METHODS = { range: RANGE, put: PUT, watch: WATCH } as const

export function createConnection(settings: V3DiscoverySettings): RegistryConnection {
  return { settings, call: null, purpose: 'v3-size', exchange: 0, failures: 0, revision: 0 }
}

export function startCall(
  connection: RegistryConnection,
  call: RegistryCall,
  purpose: DiscoveryPurpose,
  system: System,
): void {
  connection.call = call
  connection.purpose = purpose
  if (call.kind !== 'watch')
    system.setTimer(DEADLINE_TIMER, 0, connection.settings.requestTimeoutUs)
  send(connection, call, system)
}

function send(connection: RegistryConnection, call: RegistryCall, system: System): void {
  const { endpoints, tls, dialTimeoutUs: dial } = connection.settings
  const endpoint = parseGrpcEndpoint(endpoints[connection.failures % endpoints.length] ?? '', tls)
  const isOpen = call.kind === 'watch'
  const request = {
    method: 'POST',
    path: `/${METHODS[call.kind]}`,
    headers: [GRPC_MARKER_HEADER],
    body: encodeCall(call, connection.revision),
    isOpen,
    purpose: connection.purpose,
  } as const
  connection.exchange = system.request(endpoint, request, { dial, header: NEVER, total: NEVER })
  if (isOpen) system.setTimer(KEEP_ALIVE_TIMER, 0, KEEP_ALIVE_US)
}

function encodeCall(call: RegistryCall, revision: number) {
  const { key } = call
  if (call.kind === 'put') return toRequestBody(PUT, [{ key, value: call.value }])
  const { rangeEnd } = call
  return call.kind === 'range'
    ? toRequestBody(RANGE, [{ key, rangeEnd }])
    : toRequestBody(WATCH, [{ createRequest: { key, rangeEnd, startRevision: revision + 1 } }])
}

/** Handles an input. Returns a result when a range or put completes, or a watch has events or is canceled. */
export function advanceConnection(
  connection: RegistryConnection,
  input: ProgramInput,
  system: System,
): CallResult | undefined {
  const { call } = connection
  if (call === null) return undefined
  if (input.kind === 'timer') return handleTimer(connection, call, input.timer, system)
  if (!('exchange' in input) || input.exchange !== connection.exchange) return undefined
  // A response that is not gRPC, such as one from a peer port, is ignored. The client reconnects
  // when that response ends.
  if (input.kind === 'chunk' && isGrpcBody(input.body)) {
    return call.kind === 'watch'
      ? handleWatchMessages(connection, input.body, system)
      : handleResponse(connection, call, input.body, system)
  }
  if (input.kind === 'failed' && input.failure === 'reset' && call.kind === 'put') {
    // The client does not repeat a write that may have been applied.
    const error = 'rpc error: code = Unavailable desc = error reading from server: EOF'
    return complete(connection, { kind: 'failed', error }, system)
  }
  if (input.kind === 'failed' || input.kind === 'ended') reconnect(connection, system)
  return undefined
}

function handleTimer(
  connection: RegistryConnection,
  call: RegistryCall,
  timer: string,
  system: System,
): CallResult | undefined {
  if (timer === RECONNECT_TIMER) send(connection, call, system)
  else if (timer === KEEP_ALIVE_TIMER) {
    // Departure: a progress request stands in for the HTTP/2 ping.
    system.send(connection.exchange, toRequestBody(WATCH, [{ progressRequest: {} }]))
    system.setTimer(DEADLINE_TIMER, 0, KEEP_ALIVE_TIMEOUT_US)
  } else if (timer === DEADLINE_TIMER) {
    reconnect(connection, system)
    if (call.kind === 'watch') return undefined
    return complete(connection, { kind: 'failed', error: 'context deadline exceeded' }, system)
  }
  return undefined
}

/** Closes the connection and schedules an attempt at the next endpoint. */
function reconnect(connection: RegistryConnection, system: System): void {
  system.abort(connection.exchange)
  system.clearTimer(KEEP_ALIVE_TIMER, 0)
  if (connection.call?.kind === 'watch') system.clearTimer(DEADLINE_TIMER, 0)
  if (connection.exchange !== 0) connection.failures += 1
  connection.exchange = 0
  const hasTriedAll = connection.failures % connection.settings.endpoints.length === 0
  system.setTimer(RECONNECT_TIMER, 0, hasTriedAll ? RECONNECT_US : 0)
}

function complete(connection: RegistryConnection, result: CallResult, system: System): CallResult {
  connection.call = null
  connection.exchange = 0
  for (const timer of V3_CONNECTION_TIMERS) system.clearTimer(timer, 0)
  return result
}

function handleResponse(
  connection: RegistryConnection,
  call: RegistryCall,
  body: GrpcBody,
  system: System,
): CallResult | undefined {
  const { failure } = parseV3Response(METHODS[call.kind], body)
  if (failure !== undefined)
    return complete(connection, { kind: 'failed', error: failure.text }, system)
  const [range] = call.kind === 'range' ? parseV3Response(RANGE, body).messages : []
  connection.revision = range?.header?.revision ?? connection.revision
  return complete(connection, { kind: 'keys', kvs: range?.kvs ?? [] }, system)
}

function handleWatchMessages(
  connection: RegistryConnection,
  body: GrpcBody,
  system: System,
): CallResult | undefined {
  system.clearTimer(DEADLINE_TIMER, 0)
  system.setTimer(KEEP_ALIVE_TIMER, 0, KEEP_ALIVE_US)
  const { messages } = parseV3Response(WATCH, body)
  const events = messages.flatMap((message) => message.events)
  const kvs = events.flatMap(({ kv }) => (kv === undefined ? [] : [kv]))
  connection.revision = kvs.at(-1)?.modRevision ?? connection.revision
  if (kvs.length > 0) return { kind: 'keys', kvs }
  const cancellation = messages.find(({ canceled }) => canceled)
  if (cancellation === undefined) return undefined
  // Unlike a ping, a progress request gets no response on a stream without a watcher.
  system.clearTimer(KEEP_ALIVE_TIMER, 0)
  const { compactRevision } = cancellation
  return { kind: 'canceled', revision: connection.revision + 1, compactRevision }
}
