import { memoize } from '../../../../base/memoize.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { Headers } from '../../../../sim/network/http.ts'
import { type Failure, type FailureName, failureOf, statusOfCode } from '../../../api/errors.ts'
import { METHODS } from '../../../api/methods.ts'
import { textOf, type Written } from '../../../api/typed-message.ts'
import { dateHeader } from '../../../shared/date-header.ts'
import { quoteJson } from '../../../v2store/go-json-quote.ts'
import { decimalId } from '../../ids.ts'
import type { Call } from '../../raft/continuation.ts'
import { CORS_HEADERS, json, openAnswer, sendAnswer } from '../responses.ts'
import type { ApiMember } from '../state.ts'
import { removeWatcher } from './remove-watcher.ts'

/** Ids as messages have them. The members of a cluster are asked for again and again. */
const decimalOf = memoize(decimalId)

/** The header of a message as this member completes it. Source: etcd v3.4.23, v3rpc/header.go, fill. */
function completed({ id, membership, applied }: ApiMember, written: Written): Written {
  const { name, fields } = written
  if (fields.header === undefined) return written
  const header = {
    clusterId: decimalOf(membership.clusterId),
    memberId: decimalOf(id),
    ...(fields.header as object),
    raftTerm: applied.term,
  }
  return { name, fields: { ...fields, header } }
}

const isStream = ({ method }: Call): boolean => METHODS[method][2] === 'stream'

const JSON_TYPE = ['Content-Type', 'application/json'] as const
const GRPC_TYPE = ['Grpc-Metadata-Content-Type', 'application/grpc'] as const
const TRAILER = ['Trailer', 'Grpc-Trailer-Content-Type'] as const
const CHUNKED = ['Transfer-Encoding', 'chunked'] as const
const RPC_HEADERS: Headers = [['Content-Type', 'application/grpc']]

/** Answers a call; a stream goes on. Nothing happens when nobody waits any more. */
export function reply(server: ApiMember, call: Call, written: Written, system: System): void {
  const { exchange, face } = call
  if (exchange === 0) return
  const text = textOf(completed(server, written))
  if (isStream(call)) {
    sendOn(server, call, `{"result":${text}}\n`, system)
    return
  }
  server.calls.limited.delete(exchange)
  if (face === 'rpc') {
    system.answer(exchange, { status: 200, headers: RPC_HEADERS }, `{"result":${text}}\n`)
  } else {
    const headers = [JSON_TYPE, GRPC_TYPE]
    const recipient = { exchange, port: 'client', isHead: false } as const
    sendAnswer(system, recipient, { status: 200, headers, body: text })
  }
}

function sendOn(server: ApiMember, { exchange, face }: Call, line: string, system: System): void {
  const { begun } = server.calls
  if (!begun.has(exchange)) {
    begun.add(exchange)
    if (face === 'rpc') system.respond(exchange, { status: 200, headers: RPC_HEADERS })
    else openAnswer(system, exchange, [JSON_TYPE, GRPC_TYPE])
  }
  system.write(exchange, line)
}

/** Said of a call before its service has it. */
const AT_THE_DOOR: ReadonlySet<FailureName> = new Set(['not-capable', 'learner', 'no-leader'])

/**
 * Locks and elections ask the member as clients do: what it refuses them has lost its code.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3lock and v3election.
 */
function seenBy({ method }: Call, why: FailureName): Failure {
  const failure = failureOf(why)
  const isClient = /^v3(?:lock|election)pb/.test(method) && !AT_THE_DOOR.has(why)
  return isClient ? { ...failure, code: 2 } : failure
}

/** Answers a call by a failure; a stream ends with it. */
export function fail(
  server: ApiMember,
  call: Call,
  why: FailureName | Failure,
  system: System,
): void {
  const { exchange, face } = call
  if (exchange === 0) return
  const failure = typeof why === 'string' ? seenBy(call, why) : why
  server.calls.limited.delete(exchange)
  if (face === 'rpc' || isStream(call)) failStream(server, call, failure, system)
  else {
    const headers = [...CORS_HEADERS, JSON_TYPE, TRAILER, dateHeader(system), CHUNKED]
    system.answer(exchange, { status: statusOfCode(failure.code), headers }, errorText(failure))
  }
}

/** What the gateway finds out by itself. Source: grpc-gateway v1.9.5, runtime/errors.go. */
export function refuseText(call: Call, failure: Failure, system: System): void {
  const recipient = { exchange: call.exchange, port: 'client', isHead: false } as const
  sendAnswer(system, recipient, json(errorText(failure), statusOfCode(failure.code)))
}

function errorText({ code, text }: Failure): string {
  const quoted = quoteJson(text)
  return `{"error":${quoted},"message":${quoted},"code":${code}}`
}

/** Source: Go 1.19, net/http/status.go. */
const STATUS_TEXTS: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  408: 'Request Timeout',
  409: 'Conflict',
  412: 'Precondition Failed',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  501: 'Not Implemented',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
}

/** Source: grpc-gateway v1.9.5, runtime/handler.go, handleForwardResponseStreamError. */
function failStream(server: ApiMember, call: Call, { code, text }: Failure, system: System): void {
  const { exchange, face } = call
  const status = statusOfCode(code)
  const codes = `"grpc_code":${code},"http_code":${status}`
  const words = `"message":${quoteJson(text)},"http_status":"${STATUS_TEXTS[status] ?? ''}"`
  const line = `{"error":{${codes},${words}}}`
  if (server.calls.begun.has(exchange)) {
    system.write(exchange, line)
    system.end(exchange)
  } else if (face === 'rpc') {
    system.answer(exchange, { status: 200, headers: RPC_HEADERS }, line)
  } else {
    const headers = [...CORS_HEADERS, JSON_TYPE, dateHeader(system), CHUNKED]
    system.answer(exchange, { status, headers }, line)
  }
  forgetCall(server, exchange, system)
}

/** Ends a stream in good order. */
export function endStream(server: ApiMember, call: Call, system: System): void {
  const { exchange, face } = call
  if (server.calls.begun.has(exchange)) system.end(exchange)
  else if (face === 'rpc') system.answer(exchange, { status: 200, headers: RPC_HEADERS }, '')
  else {
    const headers = [...CORS_HEADERS, JSON_TYPE, dateHeader(system), CHUNKED]
    system.answer(exchange, { status: 200, headers }, '')
  }
  forgetCall(server, exchange, system)
}

/** Forgets what is known of a call that is over, and whoever watched on it. */
export function forgetCall(server: ApiMember, exchange: number, system: System): void {
  const { calls } = server
  for (const number of calls.streams.get(exchange)?.watchers.values() ?? []) {
    removeWatcher(server, number, system)
  }
  calls.begun.delete(exchange)
  calls.streams.delete(exchange)
  calls.limited.delete(exchange)
}
