import type { ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import { type Headers, type HttpRequest, headerOf } from '../../../../sim/network/http.ts'
import type { FailureName } from '../../../api/errors.ts'
import { readTimeout } from '../../../api/grpc-timeout.ts'
import { METHOD_AT, METHODS, type MethodName } from '../../../api/methods.ts'
import { NOTHING_THERE, readMessage, readMessages } from '../../../api/read-json.ts'
import type { MessageName } from '../../../api/schema.ts'
import type { Call } from '../../raft/continuation.ts'
import { forgetReader } from '../../raft/read-index.ts'
import { type Recipient, sendAnswer, textError } from '../responses.ts'
import type { ApiMember, RoutedRequest } from '../state.ts'
import { USER_HANDLERS } from './auth.ts'
import { CLUSTER_HANDLERS } from './cluster.ts'
import { limitCall } from './deadline.ts'
import { ELECTION_HANDLERS, followChanges } from './election.ts'
import { renewNext } from './forward-to-leader.ts'
import type { Handler, Handlers } from './handler.ts'
import { KEY_HANDLERS } from './kv.ts'
import { followLeadership } from './lease-expiry.ts'
import { LEASE_HANDLERS } from './leases.ts'
import { MAINTENANCE_HANDLERS } from './maintenance.ts'
import { withdraw } from './mutex.ts'
import { fail, forgetCall, refuseText } from './reply.ts'
import { saySlowRead } from './slow-read.ts'
import { openStream, updateStream } from './stream.ts'
import { WATCH_HANDLERS } from './watch.ts'
import { restartWatchers, tellWatchers } from './watchable-store.ts'

const HANDLERS: Handlers<''> = {
  ...KEY_HANDLERS,
  ...WATCH_HANDLERS,
  ...LEASE_HANDLERS,
  ...CLUSTER_HANDLERS,
  ...MAINTENANCE_HANDLERS,
  ...USER_HANDLERS,
  ...ELECTION_HANDLERS,
}

/** What a call says of itself besides its message. */
interface Metadata {
  readonly token: string
  readonly needsLeader: boolean
}

/**
 * Answers a request to the JSON gateway.
 *
 * Source: grpc-gateway v1.9.5, runtime/mux.go, ServeHTTP.
 */
export function handleGateway(server: ApiMember, asked: RoutedRequest, system: System): void {
  const { recipient, request, path } = asked
  const method = METHOD_AT.get(path.replace(/^\/v3(?:beta)?/, ''))
  if (method === undefined) sendAnswer(system, recipient, textError(404, 'Not Found'))
  else if (request.method !== 'POST') {
    sendAnswer(system, recipient, textError(405, 'Method Not Allowed'))
  } else {
    const metadata = metadataOf(request.headers, 'Grpc-Metadata-')
    const { exchange } = recipient
    const call: Call = { exchange, method, face: 'gateway', token: metadata.token }
    const timeout = headerOf(request.headers, 'Grpc-Timeout')
    const timeoutUs = readTimeout(timeout ?? '')
    if (timeoutUs !== undefined) limitCall(server, call, timeoutUs, system)
    else if (timeout !== undefined) {
      refuseText(call, { code: 3, text: `invalid grpc-timeout: ${timeout}` }, system)
      return
    }
    begin(server, call, request, metadata, system)
  }
}

function metadataOf(headers: Headers, prefix: string): Metadata {
  const given = headerOf(headers, `${prefix}Token`) ?? headerOf(headers, 'Authorization')
  const needsLeader = headerOf(headers, `${prefix}Hasleader`) === 'true'
  return { token: given ?? '', needsLeader }
}

/** No client of HTTP/1.1 can send it: with it a request is one of gRPC. Each message is a line of JSON. */
const RPC_MARK = ':scheme'

/** Whether a request is a call of gRPC. */
export function isRpc({ headers }: HttpRequest): boolean {
  return headers[0]?.[0] === RPC_MARK
}

/** Answers a call of gRPC. Source: grpc-go v1.33.3, server.go, handleStream. */
export function handleRpc(
  server: ApiMember,
  { exchange }: Recipient,
  request: HttpRequest,
  system: System,
): void {
  const name = request.path.slice(1)
  const metadata = metadataOf(request.headers, '')
  if (name in METHODS) {
    const method = name as MethodName
    const call: Call = { exchange, method, face: 'rpc', token: metadata.token }
    const timeoutUs = readTimeout(headerOf(request.headers, 'Grpc-Timeout') ?? '')
    if (timeoutUs !== undefined) limitCall(server, call, timeoutUs, system)
    begin(server, call, request, metadata, system)
    return
  }
  const [service = '', method = ''] = name.split('/')
  const isKnown = Object.keys(METHODS).some((known) => known.startsWith(`${service}/`))
  const text = isKnown
    ? `unknown method ${method} for service ${service}`
    : `unknown service ${service}`
  const nowhere: Call = { exchange, method: 'etcdserverpb.KV/Range', face: 'rpc', token: '' }
  fail(server, nowhere, { code: 12, text }, system)
}

function begin(
  server: ApiMember,
  call: Call,
  request: HttpRequest,
  { needsLeader }: Metadata,
  system: System,
): void {
  const [requestName, , kind] = METHODS[call.method]
  const isStream = kind === 'stream'
  const body = typeof request.body === 'string' ? request.body : ''
  const { messages, complaint } = isStream
    ? readMessages(requestName, body)
    : readOne(requestName, body)
  if (complaint === NOTHING_THERE && call.face === 'gateway') {
    system.drop(call.exchange)
    return
  }
  if (complaint !== undefined && messages.length === 0) {
    refuseText(call, { code: isStream ? 2 : 3, text: complaint }, system)
    return
  }
  const refusal = refusalOf(server, call, messages[0], needsLeader)
  if (refusal !== undefined) {
    fail(server, call, refusal, system)
    return
  }
  if (isStream) openStream(server, call, needsLeader, system)
  for (const message of messages) take(server, call, message, system)
  if (isStream && request.isOpen !== true) closeSend(server, call.exchange, system)
}

function readOne(name: MessageName, body: string): ReturnType<typeof readMessages> {
  const reading = readMessage(name, body)
  return reading.kind === 'message'
    ? { messages: [reading.message], complaint: undefined }
    : { messages: [], complaint: reading.complaint }
}

/** Whoever found the method found what takes its messages. */
function take(server: ApiMember, call: Call, message: object, system: System): void {
  const handler = HANDLERS[call.method] as Handler<never>
  handler(server, call, message as never, system)
}

/**
 * Why a member takes no call at all.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/interceptor.go, newUnaryInterceptor and newStreamInterceptor.
 */
function refusalOf(
  { membership, id, raft }: ApiMember,
  { method }: Call,
  message: object | undefined,
  needsLeader: boolean,
): FailureName | undefined {
  if (membership.version === null) return 'not-capable'
  if (membership.members.get(id)?.isLearner === true) {
    const isOldRead = method === 'etcdserverpb.KV/Range' && isSerializable(message)
    if (!isOldRead && method !== 'etcdserverpb.Maintenance/Status') return 'learner'
  }
  return needsLeader && raft.leader === 0 ? 'no-leader' : undefined
}

const isSerializable = (message: object | undefined): boolean =>
  message !== undefined && 'serializable' in message && message.serializable === true

/** Streams that end when the client has sent everything; a watch goes on. */
const ENDING: ReadonlySet<MethodName> = new Set(['etcdserverpb.Lease/LeaseKeepAlive'])

function closeSend(server: ApiMember, exchange: number, system: System): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined) return
  updateStream(server, exchange, { isHalfClosed: true })
  if (!ENDING.has(stream.call.method)) return
  if (stream.renewals.length === 0) renewNext(server, exchange, system)
}

/** Takes a further message of an open stream, or its end. */
export function takeFurther(
  server: ApiMember,
  input: Extract<ProgramInput, { kind: 'further' | 'half-closed' }>,
  system: System,
): void {
  const call = server.calls.streams.get(input.exchange)?.call
  if (call === undefined) return
  if (input.kind === 'half-closed') {
    closeSend(server, input.exchange, system)
    return
  }
  const body = typeof input.body === 'string' ? input.body : ''
  const { messages, complaint } = readMessages(METHODS[call.method][0], body)
  for (const message of messages) take(server, call, message, system)
  if (complaint !== undefined) fail(server, call, { code: 13, text: complaint }, system)
}

/** After each input: what was applied is told, and leases follow the leadership. */
export function settleCalls(server: ApiMember, system: System): void {
  const { backend } = server
  if (backend.isReplaced) {
    backend.isReplaced = false
    restartWatchers(server, system)
  }
  if (backend.untold.length > 0) {
    const { untold } = backend
    backend.untold = []
    tellWatchers(server, untold, system)
    followChanges(server, untold, system)
  }
  const { leases } = backend
  if (leases.isCounting || leases.byId.size > 0 || server.leadership.isOwn) {
    followLeadership(server, system)
  }
}

/** A client went away: nobody waits for its answers. */
export function forgetCaller(server: ApiMember, exchange: number, system: System): void {
  const { calls } = server
  const queued = calls.queued.get(exchange)
  calls.queued.delete(exchange)
  calls.observers.delete(exchange)
  calls.waiting = calls.waiting.filter(({ call }) => call.exchange !== exchange)
  calls.transfers = calls.transfers.filter(({ call }) => call.exchange !== exchange)
  forgetCall(server, exchange, system)
  if (queued !== undefined) withdraw(server, queued.candidate, system)
  for (const { purpose } of forgetReader(server, exchange)) {
    const task = purpose.kind === 'v3' ? purpose.task : undefined
    if (task?.kind === 'await-turn') withdraw(server, task.candidate, system)
    if (task?.kind === 'range' || task?.kind === 'read-transaction') {
      saySlowRead(task, 'context canceled', system)
    }
  }
}
