// The changes of leases that a timeline shows: grants, restarts by a new leader, expiries and
// revocations, and the member through which a client renews. Single renewals are never shown.

import { formatDuration } from '../../base/text/duration.ts'
import { NEVER, type SimTime, seconds } from '../../base/time.ts'
import { routeOf } from '../../etcd/api/route.ts'
import type { TraceEvent, TraceRecord } from '../../world/trace-record.ts'
import { formatEvent } from './format-event.ts'
import { quoteName } from './format-rpc.ts'

type LeaseEvent = Extract<TraceEvent, { readonly kind: `lease.${string}` }>
type LeaseRecord = TraceRecord<LeaseEvent>

export interface LeaseChange {
  readonly kind: LeaseEvent['kind']
  /** What the event's machine does, such as `restarts the TTL of /job: 11s left`. */
  readonly text: string
  /** The text as a sentence, with the machine. */
  readonly sentence: string
}

/** A revocation that follows an expiry within this time is part of that expiry. */
const PROMPT_US = seconds(1)
/** More leases that a member changes at once, and more keys of a lease, are only counted. */
const MAX_NAMED = 3

/** Describes each change of a lease once, by the sequence number of its first event. */
export function findLeaseChanges(events: Iterable<TraceRecord>): ReadonlyMap<number, LeaseChange> {
  const expiries = new Map<string, LeaseRecord>()
  /** The record that shows each expired lease as gone: its expiry, or its revocation if that comes late. */
  const completed = new Set<LeaseRecord>()
  /** For each expired lease, the time until which a revocation is attributed to that expiry. */
  const overdue = new Map<string, SimTime>()
  const groups = new Map<string, LeaseRecord[]>()
  for (const record of listFirstReports(events)) {
    const { t, machine, event } = record
    const expiry = expiries.get(event.lease)
    if (event.kind === 'lease.expired') expiries.set(event.lease, record)
    else expiries.delete(event.lease)
    const hasExpired = t <= (overdue.get(event.lease) ?? -1)
    if (event.kind === 'lease.revoked' && hasExpired) completed.add(record)
    // A new leader restarts the TTL, but may then commit the revocation of its predecessor.
    if (event.kind === 'lease.extended' && hasExpired) overdue.set(event.lease, t + PROMPT_US)
    else if (event.kind === 'lease.expired') overdue.set(event.lease, NEVER)
    else overdue.delete(event.lease)
    if (event.kind === 'lease.revoked' && expiry && t - expiry.t <= PROMPT_US) completed.add(expiry)
    else {
      const key = `${event.kind} ${t} ${machine}`
      groups.get(key)?.push(record) ?? groups.set(key, [record])
    }
  }
  const changes = new Map<number, LeaseChange>()
  for (const group of groups.values()) {
    const isCounted = group.length > MAX_NAMED
    for (const record of isCounted ? group.slice(0, 1) : group) {
      const { seq, machine, event } = record
      const text = isCounted
        ? formatSeveral(
            event,
            group.length,
            group.every((one) => completed.has(one)),
          )
        : formatOne(event, completed.has(record))
      const sentence = `${event.kind === 'lease.expired' ? `On ${machine},` : machine} ${text}.`
      changes.set(seq, { kind: event.kind, text, sentence })
    }
  }
  return changes
}

/** Every member reports a grant or a revocation just before its log entry, and again in a replay. */
function* listFirstReports(events: Iterable<TraceRecord>): Generator<LeaseRecord> {
  const applying = new Map<string | null, LeaseRecord>()
  /** The indexes reported so far, by cluster ID and term. */
  const entries = new Map<string, Set<number>>()
  for (const record of events) {
    const { machine, event } = record
    if (event.kind === 'lease.extended' || event.kind === 'lease.expired')
      yield { ...record, event }
    if (event.kind === 'lease.granted' || event.kind === 'lease.revoked')
      applying.set(machine, { ...record, event })
    // Forget the entries of this term, because a restored cluster may reuse its ID and its terms.
    if (event.kind === 'raft.became-leader') entries.delete(`${event.clusterId} ${event.term}`)
    const report = applying.get(machine)
    if (event.kind !== 'raft.applied' || report === undefined) continue
    applying.delete(machine)
    const term = `${event.clusterId} ${event.term}`
    const indexes = entries.get(term) ?? new Set()
    if (!indexes.has(event.index)) yield report
    entries.set(term, indexes.add(event.index))
  }
}

/** Names a lease by its keys, or by its ID if it has none. */
export function nameLease(lease: string, keys: readonly string[]): string {
  if (keys.length === 0) return `lease ${lease}`
  return keys.length > MAX_NAMED ? `${keys.length} keys` : keys.map(quoteName).join(', ')
}

function formatOne(event: LeaseEvent, isCompleted: boolean): string {
  if (event.kind === 'lease.granted') return formatEvent(event)
  const { lease, keys } = event
  const name = nameLease(lease, keys)
  if (event.kind === 'lease.extended')
    return `restarts the TTL of ${name}: ${formatDuration(event.ttlUs)} left`
  if (event.kind === 'lease.revoked')
    return `revokes ${isCompleted ? 'expired ' : ''}lease ${lease}${keys.length === 0 ? '' : `, which deletes ${name}`}`
  if (!isCompleted)
    return `${keys.length === 0 ? '' : 'the lease of '}${name} expires, but is not revoked yet`
  if (keys.length === 0) return `${name} expires`
  return `${name} ${keys.length === 1 ? 'expires with its' : 'expire with their'} lease`
}

function formatSeveral({ kind }: LeaseEvent, count: number, areCompleted: boolean): string {
  if (kind === 'lease.expired') return `${count} leases expire`
  if (kind === 'lease.extended') return `restarts the TTLs of ${count} leases`
  return `${kind === 'lease.granted' ? 'grants' : 'revokes'} ${count} ${areCompleted ? 'expired ' : ''}leases`
}

/** A keep-alive stream that its client replaces within this time is a failed attempt. */
const ATTEMPT_US = seconds(1)

/**
 * Returns the sequence numbers of the requests with which a client begins to renew a lease, or settles
 * on another member for that. Without a leader, it tries the next member twice a second.
 */
export function findKeepAliveStarts(events: Iterable<TraceRecord>): ReadonlySet<number> {
  const streams = new Map<string, { seq: number; t: SimTime; to: string }[]>()
  for (const { seq, t, machine, event } of events) {
    if (event.kind !== 'http.requested') continue
    const route = routeOf(event)
    if (route.kind !== 'rpc' || route.rpc !== 'etcdserverpb.Lease/LeaseKeepAlive') continue
    const client = JSON.stringify([machine, event.grpcPreview?.messages[0]])
    const stream = { seq, t, to: event.to }
    streams.get(client)?.push(stream) ?? streams.set(client, [stream])
  }
  const starts = [...streams.values()].flatMap((all) =>
    all
      .filter(({ t }, at) => at === 0 || (all[at + 1]?.t ?? NEVER) - t > ATTEMPT_US)
      .filter(({ to }, at, lasting) => to !== lasting[at - 1]?.to),
  )
  return new Set(starts.map(({ seq }) => seq))
}
