// etcd does not record who owns a lease, so this file reads that from the requests of the clients.

import { formatLeaseId } from '../../base/text/hex-id.ts'
import { routeOf } from '../../etcd/api/route.ts'
import type { HttpRequested } from '../../sim/network/event.ts'
import type { GrpcPreview } from '../../sim/network/grpc-preview.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { nameLease } from './lease-changes.ts'
import { OPERATOR } from './walk/row.ts'

export interface LeaseOwner {
  /** The host that was granted the lease, or that has queued with it. */
  readonly host: string
  /** Set if `etcdctl lock` or `elect` has attached its key, which is named after the lease's ID. */
  readonly use?: 'lock' | 'campaign'
}

/** The fields of the v3 messages that contain the ID of a lease, in decimal. */
interface LeaseFields {
  readonly id?: string
  readonly success?: readonly { readonly requestPut?: { readonly lease?: string } }[]
}

/** Returns the ID in a LeaseGrant request or in its response. A request may leave the ID to etcd. */
export function readGrantedLease(
  request: Parameters<typeof routeOf>[0],
  { grpcPreview }: GrpcPreview,
): string | undefined {
  const route = routeOf(request)
  if (route.kind !== 'rpc' || route.rpc !== 'etcdserverpb.Lease/LeaseGrant') return undefined
  const { id }: LeaseFields = grpcPreview?.messages[0] ?? {}
  return id === undefined ? undefined : formatLeaseId(id)
}

/** Returns the owner of each lease, by its ID. */
export function findLeaseOwners(
  events: Iterable<TraceRecord>,
): Readonly<Record<string, LeaseOwner>> {
  const owners: Record<string, LeaseOwner> = {}
  const requests = new Map<number, HttpRequested>()
  for (const { machine: host, event } of events) {
    if (event.kind !== 'http.requested' && event.kind !== 'http.responded') continue
    if (host === null || event.grpcPreview === undefined) continue
    if (event.kind === 'http.requested') requests.set(event.exchange, event)
    const request = requests.get(event.exchange)
    const granted = request && readGrantedLease(request, event)
    if (granted !== undefined) owners[granted] = { host }
    const { success }: LeaseFields = event.grpcPreview.messages[0] ?? {}
    const [queued, use] = [success?.[0]?.requestPut?.lease, event.purpose]
    if (queued !== undefined && (use === 'lock' || use === 'campaign'))
      owners[formatLeaseId(queued)] = { host, use }
  }
  return owners
}

/**
 * Returns the ways to name a lease by its owner, longest first: "alice's lock" and "alice", or
 * "/job of alice" and "/job". The operator's host is left out beside keys, because many clients share it.
 */
export function listLeaseLabels(
  { id, keys }: { readonly id: string; readonly keys: readonly string[] },
  owner: LeaseOwner | undefined,
): readonly [string, ...string[]] {
  const name = nameLease(id, keys)
  if (owner === undefined) return [name]
  const { host, use } = owner
  if (keys.length === 0) return [`${host}'s lease`, host]
  if (use !== undefined) return [`${host}'s ${use}`, host]
  return host === OPERATOR ? [name] : [`${name} of ${host}`, name]
}
