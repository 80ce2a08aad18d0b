// The coverage points of clients: states that they often mishandle, such as an expired lease. `SearchTally` counts the runs
// that reach each one, so that the user can distinguish a property that holds from one that was
// never tested.

import { formatCount } from '../base/text/format-count.ts'
import { type Route, routeOf } from '../etcd/api/route.ts'
import type { Simulation } from '../harness/engine/simulation.ts'
import { getHeader } from '../sim/network/http.ts'
import { isEffective } from '../world/actions/effects.ts'
import { isDiscoveryHost } from '../world/host-roles.ts'
import type { TraceEvent } from '../world/trace-record.ts'
import { listCalls, type Profile } from './faults/profile.ts'
import type { SearchTally } from './tally.ts'

type Chunk = Extract<TraceEvent, { kind: 'client.chunk' }>

const LEASE_EXPIRED = 'a lease expired'
const WATCH_COMPACTED = 'a watch fell behind a compaction'
const STALE_READ = 'a read was stale'
const TOKEN_REJECTED = 'an auth token was rejected'
const RESPONSE_LOST = 'a response was lost'
const LEADER_CHANGED = 'a new leader was elected'

const hasLocalRead = (profile: Profile): boolean =>
  listCalls(profile, 'replication').some(({ name }) => /KV|keys/.test(name))

/** Returns the coverage points that matter to the clients of a profile. */
const listClientCoveragePoints = (profile: Profile): readonly string[] => [
  ...(listCalls(profile, 'renewal').length > 0 ? [LEASE_EXPIRED] : []),
  ...(listCalls(profile, 'history').length > 0 ? [WATCH_COMPACTED] : []),
  ...(hasLocalRead(profile) ? [STALE_READ] : []),
  ...(listCalls(profile, 'token').length > 0 ? [TOKEN_REJECTED] : []),
  ...(listCalls(profile).length > 0 ? [RESPONSE_LOST] : []),
  LEADER_CHANGED,
]

const KINDS = new Set(['lease.expired', 'store.expired', 'client.chunk', 'raft.became-leader'])

/** Returns the coverage points of a profile, and those of them that a run has reached. */
export function measureClientCoverage(simulation: Simulation, profile: Profile) {
  const reached = new Set<string>()
  let elections = 0
  for (const { machine, event } of simulation.eventsOfKind(KINDS)) {
    if (isDiscoveryHost(machine)) continue
    if (event.kind === 'raft.became-leader') elections += 1
    else if (event.kind !== 'client.chunk') reached.add(LEASE_EXPIRED)
    else for (const point of classifyChunk(event)) reached.add(point)
  }
  if (elections > 1) reached.add(LEADER_CHANGED)
  if (hasLocalRead(profile) && hasStaleRead(simulation)) reached.add(STALE_READ)
  for (const effect of simulation.world.effects.all) {
    const { action } = effect
    if (action.kind === 'tamper-response' && action.effect.kind === 'lost' && isEffective(effect))
      reached.add(RESPONSE_LOST)
  }
  const points = listClientCoveragePoints(profile)
  return { points, coverage: points.filter((name) => reached.has(name)) }
}

/** Returns a clause such as `a lease expired in 14 of 100 runs, a response was lost in 9`. */
export function formatCoverage({ coverage, runs }: SearchTally): string {
  const total = ` of ${formatCount(runs, 'run')}`
  return Object.entries(coverage)
    .map(([name, count], index) => `${name} in ${count}${index === 0 ? total : ''}`)
    .join(', ')
}

const READ_KINDS = new Set(['kv.changed', 'client.requested', 'client.chunk', 'client.responded'])

const showsRevision = (route: Route): boolean =>
  route.kind === 'keys'
    ? route.operation !== 'watch'
    : route.kind === 'rpc' && ['etcdserverpb.KV/Range', 'etcdserverpb.KV/Txn'].includes(route.rpc)

/**
 * Returns true if a response has a lower revision, or a lower v2 index, than the cluster had reached
 * when the request was sent.
 */
function hasStaleRead(simulation: Simulation): boolean {
  const latest = { revision: 0, index: 0 }
  const reads = new Map<string, typeof latest>()
  for (const { event } of simulation.eventsOfKind(READ_KINDS)) {
    if (event.kind === 'kv.changed') latest.revision = Math.max(latest.revision, event.revision)
    else if (event.kind === 'client.requested') {
      if (showsRevision(routeOf(event))) reads.set(event.id, { ...latest })
    } else if (event.kind === 'client.chunk') {
      const read = reads.get(event.id)
      if (read !== undefined && revisionOf(event) < read.revision) return true
    } else if (event.kind === 'client.responded') {
      const index = Number(getHeader(event.headers, 'X-Etcd-Index'))
      if (index < (reads.get(event.id)?.index ?? 0)) return true
      if (reads.has(event.id) && index > latest.index) latest.index = index
    }
  }
  return false
}

/** Returns NaN if the chunk has no response header. */
const revisionOf = ({ body, grpc }: Chunk): number =>
  Number(Object(grpc?.messages[0]?.header).revision ?? /"revision":"(\d+)"/.exec(body)?.[1])

/** A watch reports a rejected token in its `cancelReason`, and other calls as their error. */
function classifyChunk({ body, grpc }: Chunk): string[] {
  const cancelled = grpc?.messages.filter(({ canceled }) => canceled === true) ?? []
  const errors = [body, grpc?.error?.text, ...cancelled.map(({ cancelReason }) => cancelReason)]
  const isCompacted =
    cancelled.some(({ compactRevision }) => compactRevision) ||
    /"canceled":true,"compact_revision"/.test(body)
  return [
    ...(isCompacted ? [WATCH_COMPACTED] : []),
    ...(errors.some((text) => String(text).includes('invalid auth token')) ? [TOKEN_REJECTED] : []),
  ]
}
