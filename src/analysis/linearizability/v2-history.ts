import type { SimTime } from '../../base/time.ts'
import type { ClientAnswered } from '../../etcd/client/event.ts'
import { type ConnectionFailure, headerOf } from '../../sim/network/http.ts'
import type { Recorded } from '../../world/trace/event.ts'

/** What a client heard of a request for the key space. */
export type ClientOutcome =
  /** `index`: the key space's when the request took effect. */
  | {
      readonly kind: 'answered'
      readonly status: number
      readonly index: number
      readonly body: string
    }
  /** It may have taken effect, may do so later, or never. */
  | { readonly kind: 'unknown' }

/** One request of a client with its outcome. */
export interface ClientOperation {
  readonly id: string
  readonly method: string
  readonly url: string
  readonly body: string
  readonly calledAt: SimTime
  /** Infinite while the outcome is unknown. */
  readonly endedAt: SimTime
  readonly outcome: ClientOutcome
}

/** A change of the key space that a member told of. */
export interface KnownChange {
  readonly action: string
  readonly key: string
  /** When a member first told of it: whoever asked for it had done so by then. */
  readonly at?: SimTime
}

/** What clients of one cluster asked and heard, in the order in which they asked. */
export interface ClientHistory {
  readonly operations: readonly ClientOperation[]
  /**
   * By index: what really changed, from those who saw it; the rest are changes that no client sees.
   * Without it every outcome that is unknown has to be guessed.
   */
  readonly changes: ReadonlyMap<number, KnownChange> | null
}

/**
 * Reads the history of client requests out of a run, for `checkV2Linearizability`. Waits, what never was sent and
 * what a member refused without looking are left out.
 *
 * @param chronicle Events of a run in their order, such as `run.chronicle`.
 */
export function clientHistory(trace: Iterable<Recorded>): ClientHistory {
  const called = new Map<string, ClientOperation>()
  const changes = new Map<number, KnownChange>()
  for (const { t, machine, event } of trace) {
    // The discovery service has a key space of its own.
    if (machine !== null && SERVICE.test(machine)) continue
    switch (event.kind) {
      case 'client.requested': {
        const { id, method, url, body } = event
        const outcome = { kind: 'unknown' } as const
        called.set(id, { id, method, url, body, calledAt: t, endedAt: Infinity, outcome })
        break
      }
      case 'client.responded':
        conclude(called, event.id, t, outcomeOf(event))
        break
      case 'client.failed':
        conclude(called, event.id, t, NEVER_SENT.has(event.failure) ? null : { kind: 'unknown' })
        break
      case 'store.changed':
      case 'store.expired': {
        if (OWN_KEYS.test(event.key)) break
        const action = event.kind === 'store.changed' ? event.action : 'expire'
        if (!changes.has(event.index)) changes.set(event.index, { action, key: event.key, at: t })
      }
    }
  }
  return { operations: [...called.values()], changes }
}

/** The hosts of the discovery service. */
const SERVICE = /^discovery(-\d+)?$/

/** What members of etcd 0.4 write about themselves, unasked. */
const OWN_KEYS = /^\/_etcd\/(machines\/|config$)/

const NEVER_SENT: ReadonlySet<ConnectionFailure> = new Set<ConnectionFailure>([
  'refused',
  'no-route',
  'unknown-host',
  'dial-timeout',
])

function conclude(
  called: Map<string, ClientOperation>,
  id: string,
  endedAt: SimTime,
  outcome: ClientOutcome | null,
): void {
  const operation = called.get(id)
  if (operation === undefined) return
  if (outcome === null) called.delete(id)
  else if (outcome.kind === 'answered') called.set(id, { ...operation, endedAt, outcome })
}

/** Null for an answer that says that nothing was done. */
function outcomeOf({ status, headers, body }: ClientAnswered): ClientOutcome | null {
  if (status >= 500) return { kind: 'unknown' }
  const index = Number(headerOf(headers, 'X-Etcd-Index'))
  // Redirects, and what a member refuses before it looks into the key space.
  const isRefused = /^\{"errorCode":[2-9]/.test(body)
  if (!Number.isInteger(index) || status < 200 || isRefused) return null
  return { kind: 'answered', status, index, body }
}
