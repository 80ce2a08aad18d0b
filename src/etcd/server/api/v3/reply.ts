import { memoize } from '../../../../base/memoize.ts'
import { type System, timerKeyOf } from '../../../../sim/host/system.ts'
import type { Body, ExchangeId, GrpcBody, ResponseHead } from '../../../../sim/network/http.ts'
import {
  internalErrorMessage,
  type RpcErrorName,
  type RpcStatus,
  toRpcStatus,
} from '../../../api/errors.ts'
import { compactMessage } from '../../../api/message-forms.ts'
import { METHODS } from '../../../api/methods.ts'
import { encodeTypedMessage, type TypedMessage } from '../../../api/typed-message.ts'
import { dateHeader } from '../../../shared/date-header.ts'
import { CHUNKED, JSON_TYPE } from '../../../shared/response-headers.ts'
import { emitApiEvent } from '../../api-event.ts'
import { formatDecimalId } from '../../ids.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import { DEADLINE_EXCEEDED } from '../../raft/propose.ts'
import { CORS_HEADERS, jsonResponse, sendResponse, startChunkedResponse } from '../responses.ts'
import type { ApiMember } from '../state.ts'
import { cancelWaits } from '../waits.ts'
import { gatewayOf } from './gateway.ts'
import { removeWatcher } from './remove-watcher.ts'

/** Converts a hex ID to decimal. Memoized because every response header repeats the same IDs. */
const decimalOf = memoize(formatDecimalId)

/**
 * Fills in the cluster ID, member ID and Raft term of a response header. Source: etcd v3.4.23,
 * v3rpc/header.go, fill.
 */
function fillHeader({ id, membership, applied }: ApiMember, message: TypedMessage): TypedMessage {
  const { name, fields } = message
  if (fields.header === undefined) return message
  const header = {
    clusterId: decimalOf(membership.clusterId),
    memberId: decimalOf(id),
    ...(fields.header as object),
    raftTerm: applied.term,
  }
  return { name, fields: { ...fields, header } }
}

const isStream = ({ method }: V3Call): boolean => METHODS[method][2] === 'stream'

const GRPC_TYPE = ['Grpc-Metadata-Content-Type', 'application/grpc'] as const
const TRAILER = ['Trailer', 'Grpc-Trailer-Content-Type'] as const
const RPC_HEAD: ResponseHead = { status: 200, headers: [['Content-Type', 'application/grpc']] }
const NO_MESSAGES: GrpcBody = { kind: 'grpc', messages: [] }

/** Sends a response message. A stream stays open. Does nothing if the call has no client. */
export function sendRpcResponse(
  server: ApiMember,
  call: V3Call,
  message: TypedMessage,
  system: System,
): void {
  const { exchange, protocol } = call
  if (exchange === 0) return
  emitApiEvent(server, { kind: 'api.sent', exchange, response: message }, system)
  const filled = fillHeader(server, message)
  if (isStream(call)) {
    const chunk =
      protocol === 'rpc' ? toGrpcBody(filled) : `{"result":${encodeTypedMessage(filled)}}\n`
    writeToStream(server, call, chunk, system)
    return
  }
  server.calls.withDeadline.delete(timerKeyOf(exchange))
  if (protocol === 'rpc') system.sendResponse(exchange, RPC_HEAD, toGrpcBody(filled))
  else {
    const headers = [JSON_TYPE, GRPC_TYPE]
    const recipient = { exchange, port: 'client', isHead: false } as const
    sendResponse(system, recipient, { status: 200, headers, body: encodeTypedMessage(filled) })
  }
}

function toGrpcBody({ name, fields }: TypedMessage): GrpcBody {
  return { kind: 'grpc', messages: [compactMessage(name, fields)] }
}

function writeToStream(
  server: ApiMember,
  { exchange, protocol }: V3Call,
  chunk: Body,
  system: System,
): void {
  const { headersSent } = server.calls
  if (!headersSent.has(exchange)) {
    headersSent.add(exchange)
    if (protocol === 'rpc') system.writeHead(exchange, RPC_HEAD)
    else startChunkedResponse(system, exchange, [JSON_TYPE, GRPC_TYPE])
  }
  system.write(exchange, chunk)
}

/** Errors raised by the interceptor, before a call reaches its service. */
const INTERCEPTOR_ERRORS: ReadonlySet<RpcErrorName> = new Set([
  'not-capable',
  'learner',
  'no-leader',
])

/**
 * Returns the error as the client sees it. The lock and election services use an in-process client,
 * so their errors get the code Unknown.
 * Source: etcd v3.4.23, etcdserver/api/v3lock and v3election.
 */
function toClientStatus(
  { method }: V3Call,
  error: RpcErrorName | RpcStatus,
  system: System,
): RpcStatus {
  const { deadlineCode, learnerCode, translatesAlarmErrors } = profileOf(system)
  if (method === 'etcdserverpb.Maintenance/Alarm' && !translatesAlarmErrors) {
    if (typeof error !== 'string') return { ...error, code: 2 }
    if (!INTERCEPTOR_ERRORS.has(error)) return { code: 2, text: internalErrorMessage(error) }
  }
  if (typeof error !== 'string') {
    return error.text === DEADLINE_EXCEEDED && error.code === 2
      ? { ...error, code: deadlineCode }
      : error
  }
  const failure = toRpcStatus(error)
  if (error === 'learner') return { ...failure, code: learnerCode }
  const isClient = /^v3(?:lock|election)pb/.test(method) && !INTERCEPTOR_ERRORS.has(error)
  return isClient ? { ...failure, code: 2 } : failure
}

/** Fails a call. A stream is closed with the error. */
export function failCall(
  server: ApiMember,
  call: V3Call,
  error: RpcErrorName | RpcStatus,
  system: System,
): void {
  const { exchange, protocol } = call
  if (exchange === 0) return
  emitApiEvent(server, { kind: 'api.failed', exchange, error }, system)
  const failure = toClientStatus(call, error, system)
  server.calls.withDeadline.delete(timerKeyOf(exchange))
  cancelWaits(server, exchange, system)
  if (protocol === 'rpc' || isStream(call)) failStream(server, call, failure, system)
  else {
    const { hasTrailer, httpStatus, errorBody } = gatewayOf(system)
    const headers = [
      ...CORS_HEADERS,
      JSON_TYPE,
      ...(hasTrailer ? [TRAILER] : []),
      dateHeader(system),
      CHUNKED,
    ]
    system.sendResponse(exchange, { status: httpStatus(failure.code), headers }, errorBody(failure))
  }
}

/** Rejects a gRPC request for an unknown service or method, which never becomes a call. */
export function sendUnimplemented(exchange: ExchangeId, text: string, system: System): void {
  system.sendResponse(exchange, RPC_HEAD, { ...NO_MESSAGES, error: { code: 12, text } })
}

/**
 * Sends an error that the JSON gateway detects itself, such as a malformed body. Source:
 * grpc-gateway v1.9.5, runtime/errors.go.
 */
export function sendGatewayError(call: V3Call, failure: RpcStatus, system: System): void {
  const recipient = { exchange: call.exchange, port: 'client', isHead: false } as const
  const { httpStatus, errorBody } = gatewayOf(system)
  sendResponse(system, recipient, jsonResponse(errorBody(failure), httpStatus(failure.code)))
}

/** Source: grpc-gateway v1.9.5, runtime/handler.go, handleForwardResponseStreamError. */
function failStream(server: ApiMember, call: V3Call, failure: RpcStatus, system: System): void {
  const { exchange, protocol } = call
  const gateway = gatewayOf(system)
  const status = gateway.httpStatus(failure.code)
  const body =
    protocol === 'rpc'
      ? { ...NO_MESSAGES, error: failure }
      : gateway.streamErrorBody(failure, status)
  if (server.calls.headersSent.has(exchange)) {
    system.write(exchange, body)
    system.end(exchange)
  } else if (protocol === 'rpc') {
    system.sendResponse(exchange, RPC_HEAD, body)
  } else {
    const headers = [...CORS_HEADERS, JSON_TYPE, dateHeader(system), CHUNKED]
    system.sendResponse(exchange, { status, headers }, body)
  }
  releaseCall(server, exchange, system)
}

/** Closes a stream without an error. */
export function closeRpcStream(server: ApiMember, call: V3Call, system: System): void {
  const { exchange, protocol } = call
  if (server.calls.headersSent.has(exchange)) system.end(exchange)
  else if (protocol === 'rpc') system.sendResponse(exchange, RPC_HEAD, NO_MESSAGES)
  else {
    const headers = [...CORS_HEADERS, JSON_TYPE, dateHeader(system), CHUNKED]
    system.sendResponse(exchange, { status: 200, headers }, '')
  }
  releaseCall(server, exchange, system)
}

/** Releases the state of a finished call, including its watchers. */
export function releaseCall(server: ApiMember, exchange: number, system: System): void {
  const { calls } = server
  emitApiEvent(server, { kind: 'api.closed', exchange }, system)
  for (const number of calls.streams.get(exchange)?.watchers.values() ?? []) {
    removeWatcher(server, number)
  }
  calls.headersSent.delete(exchange)
  calls.streams.delete(exchange)
  cancelWaits(server, exchange, system)
  calls.withDeadline.delete(timerKeyOf(exchange))
}
