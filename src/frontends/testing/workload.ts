import { formatDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'

/** One request of a client to the key space: plain data. */
export interface WorkloadRequest {
  /** Which client makes it, from 1. Client n asks machine n. */
  readonly client: number
  /** How long the client waits after its last answer. */
  readonly after: SimTime
  readonly method: 'GET' | 'PUT' | 'DELETE'
  /** With its query: `/a?quorum=true`. */
  readonly key: string
  /** As a form: `value=1`; empty without one. */
  readonly body: string
}

/** What clients ask, each one thing after the other, and all at once. */
export type Workload = readonly WorkloadRequest[]

/** `client 1 after 0.3s: PUT /a value=1`. */
export const sayRequest = ({ client, after, method, key, body }: WorkloadRequest): string =>
  `client ${client} after ${formatDuration(after)}: ${method} ${key}${body === '' ? '' : ` ${body}`}`
