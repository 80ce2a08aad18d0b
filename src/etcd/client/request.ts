// Simulated HTTP clients, which run as short-lived processes on a machine and emit `client.*`
// events.
//
// `curl` (this file) sends one `ClientRequest`, built by `v2-requests.ts`; `http-call.ts` handles
// its redirects and timeouts. `raw-request.ts` forwards the requests of external clients, including
// the gRPC calls that `v3-call.ts` encodes.
//
// Upstream: curl 7.88.1.

import { unreachable } from '../../base/unreachable.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { ClientEvent } from './event.ts'
import {
  createHttpCall,
  type HttpCall,
  type HttpCallOutcome,
  handleHttpCallInput,
  sendHttpCall,
} from './http-call.ts'
import type { ClientRequest } from './v2-requests.ts'

export interface CurlOptions {
  /** Identifies the request in trace events. */
  readonly id: string
  readonly request: ClientRequest
}

/** The process state of `curl`. */
export interface Curl {
  readonly id: string
  readonly call: HttpCall
}

/** The curl exit codes that are simulated. */
const CURL_EXIT = {
  ok: 0,
  badUrl: 3,
  unknownHost: 6,
  refused: 7,
  timedOut: 28,
  tls: 35,
  tooManyRedirects: 47,
  reset: 56,
} as const

/**
 * Sends one HTTP request, emits `client.*` events and exits with curl's exit code. A response that
 * is still streaming at the timeout is reported with its partial body and exit code 28.
 */
export const curl: Program<Curl, CurlOptions> = {
  name: 'curl',
  timers: [],
  start(system, { id, request }) {
    const call = createHttpCall(request, system.monotonic())
    emitClientRequested(id, request, system)
    exitWithOutcome(id, sendHttpCall(call, system), system)
    return { id, call }
  },
  handle({ id, call }, input, system) {
    exitWithOutcome(id, handleHttpCallInput(call, input, system), system)
  },
  clone({ id, call }) {
    return { id, call: { ...call } }
  },
}

function emitClientRequested(
  id: string,
  { method, url, body }: ClientRequest,
  system: System,
): void {
  emit(system, { kind: 'client.requested', id, method, url, body })
}

/**
 * Emits the outcome of a request and exits. Does nothing if `outcome` is undefined (still pending).
 */
function exitWithOutcome(id: string, outcome: HttpCallOutcome | undefined, system: System): void {
  if (outcome === undefined) return
  if (outcome.kind === 'response') {
    const { status, headers, body } = outcome
    emit(system, { kind: 'client.responded', id, status, headers, body })
  } else {
    const failure = outcome.kind === 'failed' ? outcome.failure : 'unknown-host'
    emit(system, { kind: 'client.failed', id, failure })
  }
  system.exit(toExitCode(outcome))
}

function toExitCode(outcome: HttpCallOutcome): number {
  if (outcome.kind === 'bad-url') return CURL_EXIT.badUrl
  if (outcome.kind === 'failed') return failureToExitCode(outcome.failure)
  if (outcome.problem === 'truncated') return CURL_EXIT.timedOut
  return outcome.problem === 'none' ? CURL_EXIT.ok : CURL_EXIT.tooManyRedirects
}

function failureToExitCode(failure: ConnectionFailure): number {
  switch (failure) {
    case 'refused':
    case 'no-route':
      return CURL_EXIT.refused
    case 'unknown-host':
    case 'lookup-timeout':
      return CURL_EXIT.unknownHost
    case 'scheme-mismatch':
    case 'certificate-required':
      return CURL_EXIT.tls
    case 'reset':
      return CURL_EXIT.reset
    case 'dial-timeout':
    case 'header-timeout':
    case 'total-timeout':
      return CURL_EXIT.timedOut
    default:
      return unreachable(failure)
  }
}

function emit(system: System, event: ClientEvent): void {
  system.emit(event)
}
