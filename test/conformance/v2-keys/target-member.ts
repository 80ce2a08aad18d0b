import type { ResponseHead } from '../../../src/sim/network/http.ts'
import type { Request } from './sequence.ts'

/** The part of a response received so far. */
export interface ReceivedResponse {
  readonly head: ResponseHead | null
  /** A byte string (one character per byte). */
  readonly body: string
  readonly end: 'none' | 'whole' | 'failed'
}

/**
 * A new single-member cluster to replay a sequence against, either in-process or behind a real
 * port. Its clock advances only when the test waits.
 */
export interface TargetMember {
  readonly clientUrl: string
  readonly peerUrl: string
  /** The machine's wall clock, in microseconds since the Unix epoch. */
  readonly nowUs: number
  wait(us: number): void | Promise<void>
  /** Sends a request and waits for the complete response. */
  request(request: Request): ReceivedResponse | Promise<ReceivedResponse>
  /** Sends a request and waits for the response headers. The body grows as data arrives. */
  watch(name: string, request: Request): ReceivedResponse | Promise<ReceivedResponse>
  /** Closes the connection of a watch. */
  cancel(name: string): void | Promise<void>
  /** Waits for in-flight data. `isComplete` returns true once everything expected has arrived. */
  settle(isComplete: () => boolean): void | Promise<void>
}

export interface TargetOptions {
  /** Names of the watches, which can be cancelled individually. */
  readonly watches: readonly string[]
  /** Additional etcd flags. */
  readonly flags: readonly string[]
}
