import type { Duration } from './duration.ts'

/** One v2 API request of a workload. */
export interface WorkloadRequest {
  /** Number of the client, starting at 1. Client n sends its requests to machine n. */
  readonly client: number
  /** Delay after the client's previous response. */
  readonly after: Duration
  readonly method: 'GET' | 'PUT' | 'DELETE'
  /** The key with an optional query string: `/a?quorum=true`. */
  readonly key: string
  /** Form-encoded body, such as `value=1`. Empty for none. */
  readonly body: string
}

/**
 * The requests of several clients. Each client sends its own in order, and the clients run
 * concurrently.
 */
export type Workload = readonly WorkloadRequest[]

/** Formats a request for a counterexample: `client 1 after 0.3s: PUT /a value=1`. */
export const formatWorkloadRequest = ({
  client,
  after,
  method,
  key,
  body,
}: WorkloadRequest): string =>
  `client ${client} after ${after}: ${method} ${key}${body === '' ? '' : ` ${body}`}`
