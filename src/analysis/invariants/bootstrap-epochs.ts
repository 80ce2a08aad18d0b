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
  readonly lineages: Map<string, string>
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
  lineages: new Map(),
  leading: new Map(),
  isRepeated: false,
})

/** A copy that goes on by itself. */
export const cloneFoundings = (foundings: Foundings): Foundings => ({
  counts: new Map(foundings.counts),
  origins: new Map(foundings.origins),
  companies: new Map(foundings.companies),
  lineages: new Map(foundings.lineages),
  leading: new Map(foundings.leading),
  isRepeated: foundings.isRepeated,
})

/** Takes an event into account; other kinds change nothing. */
export function followFoundings(foundings: Foundings, { machine, event }: Heard): void {
  const { counts, origins, companies, lineages, leading } = foundings
  if (!('name' in event)) return
  const member = memberKey(machine ?? event.name, event.name)
  switch (event.kind) {
    case 'cluster.bootstrapped': {
      const { lineage } = event
      const isAlone = event.members.length === 1
      const before = isAlone ? (counts.get(`${lineage} alone`) ?? 0) : 0
      const count = Math.max(before, counts.get(`${lineage} ${member}`) ?? 0) + 1
      counts.set(`${lineage} ${member}`, count)
      if (isAlone) counts.set(`${lineage} alone`, count)
      origins.set(member, count)
      companies.set(member, count)
      lineages.set(member, lineage)
      if (count > 1) foundings.isRepeated = true
      return
    }
    case 'raft.became-leader':
      leading.set(event.lineage, companies.get(member) ?? leading.get(event.lineage) ?? 1)
      return
    case 'raft.leader-changed': {
      const company = leading.get(lineages.get(member) ?? '')
      if (event.to !== '' && company !== undefined) companies.set(member, company)
      return
    }
    default:
  }
}

/** Names the cluster that a member's log comes from: the lineage itself where it was founded once. */
export function clusterOfLog(foundings: Foundings, member: string, lineage: string): string {
  return foundings.isRepeated ? named(lineage, foundings.origins.get(member)) : lineage
}

/** Names the cluster that a member belongs to now: the one that its leader comes from. */
export function clusterOfLeader(foundings: Foundings, member: string, lineage: string): string {
  return foundings.isRepeated ? named(lineage, foundings.companies.get(member)) : lineage
}

const named = (lineage: string, founding = 1): string =>
  founding === 1 ? lineage : `${lineage}, founding ${founding}`
