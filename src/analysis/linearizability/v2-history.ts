import type { SimTime } from '../../base/time.ts'
import type { ClientResponded } from '../../etcd/client/event.ts'
import { getHeader, type Headers, isIndeterminateStatus, wasSent } from '../../sim/network/http.ts'
import { hasProperty } from '../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceRecord } from '../../world/trace-record.ts'

/** The outcome of a v2 keys request, as the client saw it. */
export type ClientOutcome =
  /** `index` is the store index at which the request took effect. */
  | {
      readonly kind: 'responded'
      readonly status: number
      readonly index: number
      readonly body: string
    }
  /** The request may have taken effect, may do so later, or may never. */
  | { readonly kind: 'unknown' }

/** One client request and its outcome. Times are in microseconds. */
export interface ClientOperation {
  /** The request's ID in the trace. */
  readonly id: string
  /** The HTTP method. */
  readonly method: string
  /** The request URL, including the query. */
  readonly url: string
  /** The request headers. Default: those of a form. */
  readonly headers?: Headers
  /** The request body; empty for none. */
  readonly body: string
  /** The time at which the client sent the request. */
  readonly calledAt: SimTime
  /** Infinite while the outcome is unknown. */
  readonly endedAt: SimTime
  /** The response, or `unknown` if the request may or may not have taken effect. */
  readonly outcome: ClientOutcome
}

/** A store change reported by a member. */
export interface KnownChange {
  /** The v2 action, such as `set` or `delete`. */
  readonly action: string
  /** The key that changed. */
  readonly key: string
  /** Time of the first report. The request that caused the change was sent no later than this. */
  readonly at?: SimTime
}

/** The v2 requests and responses of one cluster's clients, in call order. */
export interface ClientHistory {
  /** The requests with their outcomes, in the order in which they were sent. */
  readonly operations: readonly ClientOperation[]
  /**
   * The store changes that members reported, by index. Missing indexes are internal changes that
   * clients cannot see.
   */
  readonly changes: ReadonlyMap<number, KnownChange>
  /** True for etcd 0.4, whose API differs in a few details. Default: false. */
  readonly isV04?: boolean
  /** If false, every read is held to the rules of a quorum read. Default: true. */
  readonly allowsStaleReads?: boolean
  /**
   * The times of leader elections, faults and returns of members, in microseconds. If set, TTLs are
   * checked: a key must not expire early, and must be gone 1.5 s after its TTL unless one of those intervened.
   * Absent if the members' clocks cannot be trusted.
   */
  readonly disturbances?: readonly SimTime[]
}

/** The event kinds that `clientHistory` reads. */
export const V2_HISTORY_KINDS: ReadonlySet<string> = new Set([
  'client.requested',
  'client.responded',
  'client.failed',
  'store.changed',
  'store.expired',
  'cluster.created',
  'raft.became-leader',
  'server.listening',
  'action.applied',
  'fault.healed',
])

/**
 * Extracts the v2 client history of a run for `checkV2Linearizability`. Omits watches, requests
 * that were never sent, and requests rejected before they reached the store.
 * @param trace The events of a run in order, such as `run.trace`.
 */
export function clientHistory(trace: Iterable<TraceRecord>): ClientHistory {
  const operations = new Map<string, ClientOperation>()
  const changes = new Map<number, KnownChange>()
  const sent = new Map<string, { readonly headers: Headers }>()
  const disturbances: SimTime[] = []
  const started = new Set<string | null>()
  let isV04 = false
  let hasClockSkew = false
  for (const { t, machine, event } of trace) {
    // The discovery service has its own store.
    if (isDiscoveryHost(machine)) continue
    switch (event.kind) {
      case 'client.requested': {
        const { id, method, url, body } = event
        const outcome = { kind: 'unknown' } as const
        const request = { id, method, url, body, ...sent.get(id) }
        operations.set(id, { ...request, calledAt: t, endedAt: Infinity, outcome })
        break
      }
      case 'client.responded':
        recordOutcome(operations, event.id, t, toOutcome(event))
        break
      case 'client.failed':
        recordOutcome(operations, event.id, t, wasSent(event.failure) ? { kind: 'unknown' } : null)
        break
      case 'cluster.created':
        isV04 = true
        break
      case 'server.listening':
        // The return of a member can restore the quorum without an election.
        if (started.has(machine)) disturbances.push(t)
        started.add(machine)
        break
      case 'raft.became-leader':
        disturbances.push(t)
        break
      case 'action.applied':
      case 'fault.healed':
        if ('headers' in event.action) sent.set(event.action.id, { headers: event.action.headers })
        hasClockSkew ||= event.action.kind === 'clock-skew'
        if (!hasProperty(event.action, 'traffic') && !hasProperty(event.action, 'reactive'))
          disturbances.push(t)
        break
      case 'store.changed':
      case 'store.expired': {
        if (INTERNAL_KEYS.test(event.key)) break
        const action = event.kind === 'store.changed' ? event.operation : 'expire'
        if (!changes.has(event.storeIndex))
          changes.set(event.storeIndex, { action, key: event.key, at: t })
      }
    }
  }
  const history = { operations: [...operations.values()], changes, isV04 }
  return hasClockSkew ? history : { ...history, disturbances }
}

/** Internal keys that etcd 0.4 members write without a client request. */
const INTERNAL_KEYS = /^\/_etcd\/(machines\/|config$)/

function recordOutcome(
  operations: Map<string, ClientOperation>,
  id: string,
  endedAt: SimTime,
  outcome: ClientOutcome | null,
): void {
  const operation = operations.get(id)
  if (operation === undefined) return
  if (outcome === null) operations.delete(id)
  else if (outcome.kind === 'responded') operations.set(id, { ...operation, endedAt, outcome })
}

/** Returns null if the response shows that the request had no effect. */
function toOutcome({ status, headers, body }: ClientResponded): ClientOutcome | null {
  if (isIndeterminateStatus(status)) return { kind: 'unknown' }
  const index = Number(getHeader(headers, 'X-Etcd-Index'))
  // Skip redirects and requests rejected before they reached the store.
  const isRejected = /^\{"errorCode":[2-9]/.test(body)
  if (!Number.isInteger(index) || status < 200 || isRejected) return null
  return { kind: 'responded', status, index, body }
}
