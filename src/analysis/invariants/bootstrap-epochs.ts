import type { TraceEvent } from '../../world/trace/event.ts'
import type { Heard } from './invariant.ts'
import { memberKey } from './running-members.ts'

/**
 * Which founding of a cluster its members go back to.
 *
 * Members of etcd 3.4 that have lost their disks can found their cluster once more, and it has the same id: two
 * clusters in one name. So have all who found a cluster for themselves alone by the same settings, such as none at
 * all. What holds within a cluster does not hold between them.
 */
export interface Foundings {
  /** By lineage and member: how often the member has founded it; `alone`: how often anybody did for itself. */
  readonly counts: Map<string, number>
  /** By member: the founding that its log goes back to. */
  readonly origins: Map<string, number>
  /** By member: the founding that its leader went back to when it last found one. */
  readonly companies: Map<string, number>
  /** By member. */
  readonly clusterIds: Map<string, string>
  /** By lineage: the company of its last leader. */
  readonly leading: Map<string, number>
  /** Whether a lineage was founded more than once: until then every question has one answer. */
  isRepeated: boolean
}

/** The kinds of event that `followFoundings` wants to see. */
export const FOUNDING_KINDS = [
  'cluster.bootstrapped',
  'raft.became-leader',
  'raft.leader-changed',
] as const satisfies readonly TraceEvent['kind'][]

/** No cluster yet. */
export const createFoundings = (): Foundings => ({
  counts: new Map(),
  origins: new Map(),
  companies: new Map(),
  clusterIds: new Map(),
  leading: new Map(),
  isRepeated: false,
})

/** A copy that goes on by itself. */
export const cloneFoundings = (foundings: Foundings): Foundings => ({
  counts: new Map(foundings.counts),
  origins: new Map(foundings.origins),
  companies: new Map(foundings.companies),
  clusterIds: new Map(foundings.clusterIds),
  leading: new Map(foundings.leading),
  isRepeated: foundings.isRepeated,
})

/** Takes an event into account; other kinds change nothing. */
export function followFoundings(foundings: Foundings, { machine, event }: Heard): void {
  const { counts, origins, companies, clusterIds, leading } = foundings
  if (!('name' in event)) return
  const member = memberKey(machine ?? event.name, event.name)
  switch (event.kind) {
    case 'cluster.bootstrapped': {
      const { clusterId } = event
      const isAlone = event.members.length === 1
      const before = isAlone ? (counts.get(`${clusterId} alone`) ?? 0) : 0
      const count = Math.max(before, counts.get(`${clusterId} ${member}`) ?? 0) + 1
      counts.set(`${clusterId} ${member}`, count)
      if (isAlone) counts.set(`${clusterId} alone`, count)
      origins.set(member, count)
      companies.set(member, count)
      clusterIds.set(member, clusterId)
      if (count > 1) foundings.isRepeated = true
      return
    }
    case 'raft.became-leader':
      leading.set(event.clusterId, companies.get(member) ?? leading.get(event.clusterId) ?? 1)
      return
    case 'raft.leader-changed': {
      const company = leading.get(clusterIds.get(member) ?? '')
      if (event.to !== '' && company !== undefined) companies.set(member, company)
      return
    }
    default:
  }
}

/** Names the cluster that a member's log comes from: the lineage itself where it was founded once. */
export function clusterOfLog(foundings: Foundings, member: string, clusterId: string): string {
  return foundings.isRepeated ? named(clusterId, foundings.origins.get(member)) : clusterId
}

/** Names the cluster that a member belongs to now: the one that its leader comes from. */
export function clusterOfLeader(foundings: Foundings, member: string, clusterId: string): string {
  return foundings.isRepeated ? named(clusterId, foundings.companies.get(member)) : clusterId
}

const named = (clusterId: string, founding = 1): string =>
  founding === 1 ? clusterId : `${clusterId}, founding ${founding}`
