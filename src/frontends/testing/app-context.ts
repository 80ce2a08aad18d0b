import { AsyncLocalStorage } from 'node:async_hooks'
import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import type { TraceEvent } from '../../world/runtime/trace-record.ts'

/** HTTP headers as name-value pairs, in wire order. */
export type HeaderList = readonly (readonly [name: string, value: string])[]

/** An HTTP request made by application code. */
export interface AppRequest {
  readonly method: string
  readonly url: URL
  /** Includes `Host`. */
  readonly headers: HeaderList
  readonly body: Buffer | Promise<Buffer>
  /** Timeout for establishing the connection. */
  readonly connectTimeoutUs: SimTime
  /** Maximum wait for the next byte of the response, once the request has been sent. */
  readonly readTimeoutUs: SimTime
  /**
   * True for a streaming request body (see `sendMore`). Its connection closes when the application
   * exits.
   */
  readonly isOpen?: boolean
}

/** Controls an in-flight request. */
export interface RequestHandle {
  /** Sends the next chunk of a streaming request body, or ends the body if null. */
  sendMore(body: Buffer | null): void
  /** Closes the connection. Does nothing if the response is complete. */
  disconnect(): void
}

/**
 * The reason for a missing or truncated response. `read-timeout` means that `readTimeoutUs`
 * elapsed.
 */
export type RequestFailure =
  | 'read-timeout'
  | Extract<TraceEvent, { readonly kind: 'client.failed' }>['failure']

/**
 * Receives a response as it arrives: `head`, any number of `data` calls, then `end`. `fail` can
 * come at any point and is final.
 */
export interface ResponseHandler {
  /** Receives the status and headers. */
  head(status: number, headers: HeaderList): void
  /** Receives the next chunk of the body. */
  data(bytes: Buffer): void
  /** Called when the body is complete. */
  end(): void
  /** Called when the request fails. */
  fail(failure: RequestFailure): void
}

/**
 * One run of application code on one machine, like a process: it lasts until the code returns or
 * the machine loses power. Provides the machine's clocks, timers, PRNG and network to the shims.
 */
export interface AppInstance {
  readonly machine: string
  /** Aborted when the instance exits. */
  readonly signal: AbortSignal
  /** Returns a pseudorandom number in [0, 1). */
  random(): number
  /** Microseconds on the machine's monotonic clock. */
  monotonic(): SimTime
  /** Microseconds since the Unix epoch on the machine's wall clock. */
  wallClock(): SimTime
  /**
   * Calls `callback` after a delay measured on the machine's clock. Returns a function that cancels
   * the timer.
   */
  setTimer(after: SimTime, callback: () => void): () => void
  /** Sends a request from this machine and passes the response to `handler`. */
  send(request: AppRequest, handler: ResponseHandler): RequestHandle
  /** Fails the test with an error that the application did not catch. */
  fail(value: unknown): void
}

const storage = new AsyncLocalStorage<AppInstance>()

/** Returns the instance that the calling code belongs to, or undefined outside `runApp`. */
export const currentAppInstance = (): AppInstance | undefined => storage.getStore()

/** @throws {SimError} TESTING_OUTSIDE_APP. */
export function throwOutsideApp(): never {
  return throwIssue({
    code: 'TESTING_OUTSIDE_APP',
    message: 'A client of the simulated cluster was used outside world.runApp().',
    hint: 'Use the client inside the function passed to world.runApp(), or call world.request() instead.',
  })
}

/** Runs `code`, and all asynchronous work that it starts, in the context of an instance. */
export const runInAppInstance = <T>(instance: AppInstance, code: () => T): T =>
  storage.run(instance, code)
