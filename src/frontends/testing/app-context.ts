import { AsyncLocalStorage } from 'node:async_hooks'
import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import type { TraceEvent } from '../../world/trace/event.ts'

/** Header names with their values, in order. */
export type Headers = readonly (readonly [name: string, value: string])[]

/** A request of simulated code, as it would go onto the wire. */
export interface WebRequest {
  readonly method: string
  readonly url: URL
  /** `Host` included. */
  readonly headers: Headers
  readonly body: Buffer | Promise<Buffer>
  /** Limit of the dial. */
  readonly connectUs: SimTime
  /** How long the client waits for the next byte, once it has asked. */
  readonly silenceUs: SimTime
  /** More of its body follows; its connection closes when the code is over. */
  readonly isOpen?: boolean
}

/** A request under way. */
export interface Sent {
  /** Sends more of an open request's body; null: its end. */
  sendMore(body: Buffer | null): void
  /** Closes its connection; nothing happens when all is said. */
  hangUp(): void
}

/** Why a request got no answer, or no whole one. `silence`: the client has waited long enough. */
export type WebFailure =
  | 'silence'
  | Extract<TraceEvent, { readonly kind: 'client.failed' }>['failure']

/** Who is told of an answer, piece by piece. */
export interface Caller {
  /** The answer begins. */
  head(status: number, headers: Headers): void
  /** A piece of its body. */
  data(bytes: Buffer): void
  /** It is whole. */
  end(): void
  /** There is none, or no whole one. */
  fail(failure: WebFailure): void
}

/** Code on one machine from its beginning to its end, or to the next power cut: what it finds around itself. */
export interface Life {
  readonly machine: string
  /** Aborted when the code is over. */
  readonly over: AbortSignal
  /** A fraction from 0 up to 1. */
  random(): number
  /** Microseconds on the machine's monotonic clock. */
  monotonic(): SimTime
  /** Microseconds since 1970 on the machine's wall clock. */
  wallClock(): SimTime
  /** Calls back after a span of the machine's clock. What it returns takes that back. */
  wake(after: SimTime, callback: () => void): () => void
  /** Sends a request from the machine. */
  send(request: WebRequest, caller: Caller): Sent
  /** Ends the test with an error that has escaped from the code. */
  fail(value: unknown): void
}

const lives = new AsyncLocalStorage<Life>()

/** The life that the running code belongs to; undefined for all code that is not on a simulated machine. */
export const currentLife = (): Life | undefined => lives.getStore()

/** @throws {SimError} TESTING_NO_LIVE_CODE. */
export function refuseOutside(): never {
  return throwIssue({
    code: 'TESTING_NO_LIVE_CODE',
    message: 'A client of the simulated cluster is used outside of live().',
    hint: 'Use it in the code that world.live() runs; between such runs there is world.ask().',
  })
}

/** Runs code as part of a life. */
export const runInLife = <T>(life: Life, code: () => T): T => lives.run(life, code)
