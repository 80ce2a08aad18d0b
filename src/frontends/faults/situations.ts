// The situations that break clients. A search counts the runs that reach each, with `SearchTally`,
// so that its user can distinguish a property that holds from one that was never tested.

import { formatCount } from '../../base/text/format-count.ts'
import type { SearchTally } from '../../harness/explore/search.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { isEffective } from '../../world/runtime/effects.ts'
import { isDiscoveryHost } from '../../world/runtime/host-roles.ts'
import type { TraceEvent } from '../../world/runtime/trace-record.ts'
import type { Profile } from './profile.ts'

const LEASE_EXPIRED = 'a lease expired'
const WATCH_COMPACTED = 'a watch fell behind a compaction'
const TOKEN_REJECTED = 'an auth token was rejected'
const RESPONSE_LOST = 'a response was lost'
const LEADER_CHANGED = 'a new leader was elected'

/** Returns the situations that matter to the clients of a profile. */
export const listSituations = ({ leases, watches, logins, calls }: Profile): readonly string[] => [
  ...(leases.length > 0 ? [LEASE_EXPIRED] : []),
  ...(watches.length > 0 ? [WATCH_COMPACTED] : []),
  ...(logins.length > 0 ? [TOKEN_REJECTED] : []),
  ...(calls.length > 0 ? [RESPONSE_LOST] : []),
  LEADER_CHANGED,
]

const KINDS = new Set(['lease.expired', 'store.expired', 'client.chunk', 'raft.became-leader'])

/** Returns those of the situations of a profile that a run has reached. */
export function collectSituations(simulation: Simulation, profile: Profile): readonly string[] {
  const reached = new Set<string>()
  let elections = 0
  for (const { machine, event } of simulation.eventsOfKind(KINDS)) {
    if (isDiscoveryHost(machine)) continue
    if (event.kind === 'raft.became-leader') elections += 1
    else if (event.kind !== 'client.chunk') reached.add(LEASE_EXPIRED)
    else for (const situation of classifyChunk(event)) reached.add(situation)
  }
  if (elections > 1) reached.add(LEADER_CHANGED)
  for (const effect of simulation.effects.all) {
    const { action } = effect
    if (action.kind === 'tamper-response' && action.effect.kind === 'lost' && isEffective(effect))
      reached.add(RESPONSE_LOST)
  }
  return listSituations(profile).filter((name) => reached.has(name))
}

/** Returns a clause such as `a lease expired in 14 of 100 runs, a response was lost in 9`. */
export function formatSituations({ situations, runs }: SearchTally): string {
  const total = ` of ${formatCount(runs, 'run')}`
  return Object.entries(situations)
    .map(([name, count], index) => `${name} in ${count}${index === 0 ? total : ''}`)
    .join(', ')
}

/** A watch reports a rejected token in its `cancelReason`, and other calls as their error. */
function classifyChunk({ body, grpc }: Extract<TraceEvent, { kind: 'client.chunk' }>): string[] {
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
