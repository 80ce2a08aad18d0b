// Reads from a trace the requests that members have sent to the discovery service, and what came of them.

import type { SimTime } from '../../base/time.ts'
import { DISCOVERY_REQUESTS, type DiscoveryPurpose } from '../../etcd/shared/discovery-event.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { RunView } from './run-view.ts'

/** One attempt. A retry or a redirect is another request. */
export interface DiscoveryRequest {
  readonly name: DiscoveryPurpose
  readonly client: string
  readonly server: string
  readonly port: number
  readonly at: SimTime
  /** The host that leads the service's own etcd at that time. Undefined until that has formed. */
  readonly leader: string | undefined
  /** The time of the last response or of the failure. Infinite if there was neither. */
  endedAt: SimTime
  /** True if the connection broke, or the service reported an error of its own. */
  hasFailed: boolean
  /** True if the client got a response that is no such error. */
  isAnswered: boolean
  /** True if the service has applied the write. False if that could be another machine's write. */
  isCommitted: boolean
}

export const DISCOVERY_REQUEST_KINDS: ReadonlySet<string> = new Set([
  ...['http.requested', 'http.responded', 'http.failed'],
  ...['raft.became-leader', 'store.changed', 'kv.changed'],
])

const lastSegmentOf = (path: unknown) => String(path).split('?')[0]?.split('/').at(-1)

/** @param records Those of `DISCOVERY_REQUEST_KINDS`. */
export function listDiscoveryRequests(records: Iterable<TraceRecord>): readonly DiscoveryRequest[] {
  const requests = new Map<number, DiscoveryRequest>()
  // The service stores a key under a prefix of its own, so only its last segment is compared.
  const keys = new Map<DiscoveryRequest, string | undefined>()
  let leader: string | undefined
  let appliedIndex = 0
  for (const { t: at, machine, event } of records) {
    if (machine === null) continue
    if (isDiscoveryHost(machine)) {
      if (event.kind === 'raft.became-leader') leader = machine
      if (event.kind !== 'store.changed' && event.kind !== 'kv.changed') continue
      // Every host applies a write, and does so again after a restart.
      const index = event.kind === 'kv.changed' ? event.revision : event.storeIndex
      if (index <= appliedIndex) continue
      appliedIndex = index
      const open = [...keys].flatMap(([write, key]) =>
        key === lastSegmentOf(event.key) && !write.isAnswered ? write : [],
      )
      const last = open.at(-1)
      if (last && open.every(({ client }) => client === last.client)) last.isCommitted = true
    } else if (event.kind === 'http.requested' && isDiscoveryPurpose(event.purpose)) {
      const name = event.purpose
      const outcome = { endedAt: Infinity, hasFailed: false, isAnswered: false, isCommitted: false }
      const { to: server, port } = event
      const request = { name, client: machine, server, port, at, leader, ...outcome }
      requests.set(event.exchange, request)
      if (DISCOVERY_REQUESTS[name].operation === 'write')
        keys.set(request, lastSegmentOf(event.grpcPreview?.messages[0]?.key ?? event.path))
    } else if (event.kind === 'http.responded' || event.kind === 'http.failed') {
      const request = requests.get(event.exchange)
      if (request === undefined) continue
      request.endedAt = at
      request.hasFailed =
        event.kind === 'http.failed' ||
        event.status >= 500 ||
        event.grpcPreview?.error !== undefined
      request.isAnswered ||= !request.hasFailed
    }
  }
  return [...requests.values()]
}

const isDiscoveryPurpose = (purpose = ''): purpose is DiscoveryPurpose =>
  purpose in DISCOVERY_REQUESTS

/** Returns the requests of a run so far, without the repetitions that were fast-forwarded. */
export const listRequestsOfRun = (
  run: Pick<RunView, 'eventsOfKind'>,
): readonly DiscoveryRequest[] =>
  listDiscoveryRequests(run.eventsOfKind(DISCOVERY_REQUEST_KINDS, 'unrepeated'))
