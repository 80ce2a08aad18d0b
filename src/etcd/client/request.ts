import { unreachable } from '../../base/unreachable.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { ClientEvent } from './event.ts'
import { type Call, type CallOutcome, continueCall, newCall, sendCall } from './http-call.ts'
import type { ClientRequest } from './v2-requests.ts'

/** What the one-shot client is started with. */
export interface CurlOptions {
  /** Names the answer in events. */
  readonly id: string
  readonly request: ClientRequest
}

/** State of one call. */
export interface Curl {
  readonly id: string
  readonly call: Call
}

/** Exit codes of curl that a call can end with. */
const CURL_EXIT = {
  ok: 0,
  badUrl: 3,
  unknownHost: 6,
  refused: 7,
  timedOut: 28,
  tooManyRedirects: 47,
  reset: 56,
} as const

/**
 * Makes one HTTP request, reports it as `client.*` events and exits as curl does.
 *
 * An answer that is still open at the time limit counts as answered with what has arrived; exit
 * code 28 tells it from a whole one.
 */
export const curl: Program<Curl, CurlOptions> = {
  name: 'curl',
  timers: [],
  start(system, { id, request }) {
    const call = newCall(request, system.monotonic())
    tellCalled(id, request, system)
    finish(id, sendCall(call, system), system)
    return { id, call }
  },
  handle({ id, call }, input, system) {
    finish(id, continueCall(call, input, system), system)
  },
  clone({ id, call }) {
    return { id, call: { ...call } }
  },
}

/** Says that the request of this name is made. */
export function tellCalled(id: string, { method, url, body }: ClientRequest, system: System): void {
  emit(system, { kind: 'client.requested', id, method, url, body })
}

/** Says what the request of this name came to, and ends the process; nothing while it is open. */
export function finish(id: string, outcome: CallOutcome | undefined, system: System): void {
  if (outcome === undefined) return
  if (outcome.kind === 'answered') {
    const { status, headers, body } = outcome
    emit(system, { kind: 'client.responded', id, status, headers, body })
  } else {
    const failure = outcome.kind === 'failed' ? outcome.failure : 'unknown-host'
    emit(system, { kind: 'client.failed', id, failure })
  }
  system.exit(exitCodeOf(outcome))
}

function exitCodeOf(outcome: CallOutcome): number {
  if (outcome.kind === 'bad-url') return CURL_EXIT.badUrl
  if (outcome.kind === 'failed') return exitCodeOfFailure(outcome.failure)
  if (outcome.flaw === 'cut-short') return CURL_EXIT.timedOut
  return outcome.flaw === 'none' ? CURL_EXIT.ok : CURL_EXIT.tooManyRedirects
}

function exitCodeOfFailure(failure: ConnectionFailure): number {
  switch (failure) {
    case 'refused':
    case 'no-route':
      return CURL_EXIT.refused
    case 'unknown-host':
      return CURL_EXIT.unknownHost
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
