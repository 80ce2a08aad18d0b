// The v3 API, served over gRPC and over the JSON gateway.
//
// This file decodes each request and dispatches it to the handlers of its service: kv.ts, watch.ts,
// leases.ts, cluster.ts, maintenance.ts, auth.ts and election.ts. A handler either responds
// immediately (reply.ts), or starts a proposal or ReadIndex (propose.ts) and finishes in
// continuations.ts. `V3ApiState` (state.ts) holds the open streams, watchers and forwarded
// requests.
//
// Background loops run on timers: watchable-store.ts, lease-expiry.ts, compactor.ts and
// corruption.ts.
//
// Upstream: etcd v3.4.23, etcdserver/api/v3rpc and etcdserver/v3_server.go.

import { NEVER } from '../../../../base/time.ts'
import type { ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import {
  type Body,
  type GrpcBody,
  getHeader,
  type Headers,
  type HttpRequest,
  isFlowControl,
  isGrpcBody,
} from '../../../../sim/network/http.ts'
import type { RpcErrorName } from '../../../api/errors.ts'
import { parseGrpcTimeout } from '../../../api/grpc-timeout.ts'
import { completeMessage } from '../../../api/message-forms.ts'
import { METHOD_BY_GATEWAY_PATH, METHODS, type MethodName } from '../../../api/methods.ts'
import { NULL_ELEMENT_ERROR, parseJsonMessage, parseJsonMessages } from '../../../api/read-json.ts'
import type { MessageName } from '../../../api/schema.ts'
import { emitApiEvent } from '../../api-event.ts'
import { PLAIN_SNAPSHOT_HEADER } from '../../apply/v3/snapshot-db.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import { findLockOfCall } from '../required-locks.ts'
import { type ResponseRecipient, sendResponse } from '../responses.ts'
import type { ApiMember, RoutedRequest } from '../state.ts'
import { addWait, cancelReads } from '../waits.ts'
import { checkAccess } from './access.ts'
import { AUTH_HANDLERS } from './auth.ts'
import { CLUSTER_HANDLERS } from './cluster.ts'
import { setCallDeadline } from './deadline.ts'
import { ELECTION_HANDLERS, notifyLocksAndElections, recheckLocksAndElections } from './election.ts'
import { renewNextLease } from './forward-to-leader.ts'
import { gatewayOf } from './gateway.ts'
import type { RpcHandler, RpcHandlers } from './handler.ts'
import { isLinearizableRead, KV_HANDLERS } from './kv.ts'
import { syncLessorWithLeadership } from './lease-expiry.ts'
import { LEASE_HANDLERS } from './leases.ts'
import { MAINTENANCE_HANDLERS } from './maintenance.ts'
import { withdrawCandidate } from './mutex.ts'
import { failCall, releaseCall, sendGatewayError, sendUnimplemented } from './reply.ts'
import { warnIfSlowRead } from './slow-read.ts'
import { openStream, updateStream } from './stream.ts'
import { WATCH_HANDLERS } from './watch.ts'
import { notifyWatchers, restartWatchers, setStreamPaused } from './watchable-store.ts'

const HANDLERS: RpcHandlers<''> = {
  ...KV_HANDLERS,
  ...WATCH_HANDLERS,
  ...LEASE_HANDLERS,
  ...CLUSTER_HANDLERS,
  ...MAINTENANCE_HANDLERS,
  ...AUTH_HANDLERS,
  ...ELECTION_HANDLERS,
}

/** The gRPC metadata that etcd reads. */
interface Metadata {
  readonly token: string
  readonly needsLeader: boolean
}

/**
 * Handles a request to the JSON gateway.
 * Source: grpc-gateway v1.9.5, runtime/mux.go, ServeHTTP.
 */
export function handleGateway(server: ApiMember, routed: RoutedRequest, system: System): void {
  const { recipient, request, path } = routed
  const route = path.replace(/^\/v3(?:beta)?/, '')
  const method = METHOD_BY_GATEWAY_PATH.get(route)
  if (method === undefined || !hasCall(method, system) || !hasCall(route, system)) {
    sendResponse(system, recipient, gatewayOf(system).notFound)
  } else if (request.method !== 'POST') {
    sendResponse(system, recipient, gatewayOf(system).wrongMethod)
  } else {
    const metadata = parseMetadata(request.headers, 'Grpc-Metadata-', system)
    const { exchange } = recipient
    const call: V3Call = { exchange, method, protocol: 'gateway', token: metadata.token }
    const timeout = getHeader(request.headers, 'Grpc-Timeout')
    const timeoutUs = parseGrpcTimeout(timeout ?? '')
    if (timeoutUs !== undefined) setCallDeadline(server, call, timeoutUs, system)
    else if (timeout !== undefined) {
      sendGatewayError(call, { code: 3, text: `invalid grpc-timeout: ${timeout}` }, system)
      return
    }
    startCall(server, call, request, metadata, system)
  }
}

const hasCall = (name: string, system: System): boolean =>
  !profileOf(system).missingCalls.includes(name)

function parseMetadata(headers: Headers, prefix: string, system: System): Metadata {
  const given = getHeader(headers, `${prefix}Token`) ?? getHeader(headers, 'Authorization') ?? ''
  const token = profileOf(system).acceptsBearerPrefix ? given.replace(/^Bearer /, '') : given
  const needsLeader = getHeader(headers, `${prefix}Hasleader`) === 'true'
  return { token, needsLeader }
}

/** An HTTP/2 pseudo-header that marks a request as gRPC. HTTP/1.1 clients cannot send it. */
const GRPC_HEADER = ':scheme'

export function isGrpcRequest({ headers }: HttpRequest): boolean {
  return headers[0]?.[0] === GRPC_HEADER
}

/** Handles a gRPC call. Source: grpc-go v1.33.3, server.go, handleStream. */
export function handleGrpcRequest(
  server: ApiMember,
  { exchange }: ResponseRecipient,
  request: HttpRequest,
  system: System,
): void {
  const name = request.path.slice(1)
  const metadata = parseMetadata(request.headers, '', system)
  if (name in METHODS && hasCall(name, system)) {
    const method = name as MethodName
    const plain: V3Call = { exchange, method, protocol: 'rpc', token: metadata.token }
    const wantsPlainSnapshot = getHeader(request.headers, PLAIN_SNAPSHOT_HEADER) !== undefined
    const call = wantsPlainSnapshot ? { ...plain, wantsPlainSnapshot } : plain
    const timeoutUs = parseGrpcTimeout(getHeader(request.headers, 'Grpc-Timeout') ?? '')
    if (timeoutUs !== undefined) setCallDeadline(server, call, timeoutUs, system)
    startCall(server, call, request, metadata, system)
    return
  }
  const [service = '', method = ''] = name.split('/')
  const isKnownService = Object.keys(METHODS).some((candidate) =>
    candidate.startsWith(`${service}/`),
  )
  const text = isKnownService
    ? `unknown method ${method} for service ${service}`
    : `unknown service ${service}`
  sendUnimplemented(exchange, text, system)
}

function startCall(
  server: ApiMember,
  call: V3Call,
  request: HttpRequest,
  { needsLeader }: Metadata,
  system: System,
): void {
  const isStream = METHODS[call.method][2] === 'stream'
  const { messages, error } = parseRequest(call, request.body, system)
  if (error === NULL_ELEMENT_ERROR && call.protocol === 'gateway') {
    system.drop(call.exchange)
    return
  }
  if (error !== undefined && messages.length === 0) {
    if (call.protocol === 'rpc') failCall(server, call, { code: 13, text: error }, system)
    else sendGatewayError(call, { code: isStream ? 2 : 3, text: error }, system)
    return
  }
  const rejection = intercept(server, call, messages[0], needsLeader)
  if (rejection !== undefined) {
    failCall(server, call, rejection, system)
    return
  }
  if (isStream) openStream(server, call, needsLeader, system)
  for (const message of messages) dispatch(server, call, message, system)
  if (isStream && request.isOpen !== true) closeSend(server, call.exchange, system)
}

function parseRequest(
  { method, protocol }: V3Call,
  input: Body,
  system: System,
): ReturnType<typeof parseJsonMessages> {
  const [name, , kind] = METHODS[method]
  if (isGrpcBody(input)) return readGrpcMessages(name, input, kind === 'stream')
  if (protocol === 'rpc') return { messages: [], error: formatUnmarshalError(name) }
  const body = typeof input === 'string' ? input : ''
  const parse = kind === 'stream' ? parseJsonMessages : parseUnary
  const gateway = gatewayOf(system)
  const rewritten = gateway.rewrite(name, body)
  if (rewritten.body === '' && rewritten.error !== undefined)
    return { messages: [], error: rewritten.error }
  const { messages, error } = parse(name, rewritten.body)
  return { messages, error: error === undefined ? rewritten.error : gateway.rewordError(error) }
}

function readGrpcMessages(
  name: MessageName,
  body: GrpcBody,
  isStream: boolean,
): ReturnType<typeof parseJsonMessages> {
  const messages = body.messages
    .map((message) => completeMessage(name, message))
    .filter((message) => message !== undefined)
  if (messages.length === (isStream ? body.messages.length : 1))
    return { messages, error: undefined }
  return { messages: [], error: formatUnmarshalError(name) }
}

const formatUnmarshalError = (name: MessageName): string =>
  `grpc: error unmarshalling request: not a ${name}`

function parseUnary(name: MessageName, body: string): ReturnType<typeof parseJsonMessages> {
  const parsed = parseJsonMessage(name, body)
  return parsed.kind === 'message'
    ? { messages: [parsed.message], error: undefined }
    : { messages: [], error: parsed.error }
}

/** The methods for which every release validates the auth token as soon as the call arrives. */
const CHECKS_TOKEN = /\.(KV|Watch)\/|\/Lease(Grant|Revoke)$/

/**
 * Returns the index that this member must have applied before it validates the token of a request.
 * Source: etcd v3.4.23, auth/simple_token.go, isValidSimpleToken.
 */
function findTokenIndex({ backend, config }: ApiMember, call: V3Call, message: object): number {
  const { token, method } = call
  const { hasStrictAuth, tokenIndexLag } = profileOf(config)
  if (token === '' || (!backend.users.isEnabled && hasStrictAuth)) return 0
  // A linearizable read looks up its token only after the member has caught up.
  if (!CHECKS_TOKEN.test(method) || isLinearizableRead(call, message)) return 0
  return Number(/^[^.]*\.(\d+)$/.exec(token)?.[1] ?? 0) - tokenIndexLag
}

/**
 * Passes a request message to its handler, once the member has applied the entry that its token
 * names and the locks that it needs are free.
 *
 * The casts are safe: the message was decoded with the request type of `call.method`.
 */
export function dispatch(server: ApiMember, call: V3Call, message: object, system: System): void {
  const { exchange, method, token } = call
  const lock = findLockOfCall(server, method, message)
  const index = findTokenIndex(server, call, message)
  if (lock !== undefined || index > server.applyLoop.finishedIndex) {
    const until = lock
      ? ({ kind: 'unlocked', lock } as const)
      : ({ kind: 'applied', index } as const)
    const task = { kind: 'dispatch', call, message } as const
    addWait(server, { exchange, until, dueUs: NEVER, task }, system)
    return
  }
  emitApiEvent(server, { kind: 'api.received', exchange, method, token, request: message }, system)
  const handler = HANDLERS[method] as RpcHandler<never>
  const error = checkAccess(server, call, message as never, system)
  if (error === undefined) handler(server, call, message as never, system)
  else failCall(server, call, error, system)
}

/**
 * Returns the error with which the interceptor rejects a call, if any.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/interceptor.go, newUnaryInterceptor and
 * newStreamInterceptor.
 */
function intercept(
  { membership, id, leadership, config }: ApiMember,
  { method }: V3Call,
  message: object | undefined,
  needsLeader: boolean,
): RpcErrorName | undefined {
  if (membership.members.get(id)?.isLearner === true) {
    const isSerializableRead = method === 'etcdserverpb.KV/Range' && isSerializable(message)
    const isAllowed =
      method === 'etcdserverpb.Maintenance/Status' ||
      (method === 'etcdserverpb.Maintenance/Snapshot' && profileOf(config).servesSnapshotAsLearner)
    if (!isSerializableRead && !isAllowed) return 'learner'
  }
  return needsLeader && leadership.publishedLeader === 0 ? 'no-leader' : undefined
}

const isSerializable = (message: object | undefined): boolean =>
  message !== undefined && 'serializable' in message && message.serializable === true

/** Streams that close when the client half-closes. A watch stream stays open. */
const CLOSED_ON_HALF_CLOSE: ReadonlySet<MethodName> = new Set(['etcdserverpb.Lease/LeaseKeepAlive'])

function closeSend(server: ApiMember, exchange: number, system: System): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined) return
  updateStream(server, exchange, { isHalfClosed: true })
  if (!CLOSED_ON_HALF_CLOSE.has(stream.call.method)) return
  if (stream.renewals.length === 0) renewNextLease(server, exchange, system)
}

/**
 * Handles an input on an open stream: further request messages, flow control or the client's
 * half-close.
 */
export function handleStreamInput(
  server: ApiMember,
  input: Extract<ProgramInput, { kind: 'request-chunk' | 'half-closed' }>,
  system: System,
): void {
  const call = server.calls.streams.get(input.exchange)?.call
  if (call === undefined) return
  if (input.kind === 'half-closed') {
    closeSend(server, input.exchange, system)
    return
  }
  if (isFlowControl(input.body)) {
    setStreamPaused(server, input.exchange, input.body.isPaused, system)
    return
  }
  const { messages, error } = parseRequest(call, input.body, system)
  for (const message of messages) dispatch(server, call, message, system)
  if (error !== undefined) failCall(server, call, { code: 13, text: error }, system)
}

/**
 * Runs after each input: notifies watchers of applied changes, and calls
 * `syncLessorWithLeadership`.
 */
export function runPostApply(server: ApiMember, system: System): void {
  const { backend } = server
  if (backend.isReplaced) {
    backend.isReplaced = false
    recheckLocksAndElections(server, system)
    restartWatchers(server, system)
  }
  if (backend.pendingChanges.length > 0) {
    const { pendingChanges } = backend
    backend.pendingChanges = []
    notifyWatchers(server, pendingChanges, system)
    notifyLocksAndElections(server, pendingChanges, system)
  }
  const { leases } = backend
  if (leases.isPrimary || leases.byId.size > 0 || server.leadership.isLeader) {
    syncLessorWithLeadership(server, system)
  }
}

/** Cancels everything that a disconnected client was waiting for. */
export function cancelClientCalls(server: ApiMember, exchange: number, system: System): void {
  const { calls } = server
  const queued = calls.queued.get(exchange)
  calls.queued.delete(exchange)
  calls.observers.delete(exchange)
  calls.awaitingLeader = calls.awaitingLeader.filter(({ call }) => call.exchange !== exchange)
  calls.transfers = calls.transfers.filter(({ call }) => call.exchange !== exchange)
  const reads = cancelReads(server, exchange, system)
  releaseCall(server, exchange, system)
  if (queued !== undefined) withdrawCandidate(server, queued.candidate, system)
  for (const { context } of reads) {
    const task = context.kind === 'v3' ? context.task : undefined
    if (task?.kind === 'await-turn') withdrawCandidate(server, task.candidate, system)
    if (task?.kind === 'range' || task?.kind === 'read-transaction') {
      warnIfSlowRead(task, 'context canceled', system)
    }
  }
}
