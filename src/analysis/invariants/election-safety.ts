import type { Recorded } from '../../world/trace/event.ts'
import {
  cloneFoundings,
  clusterOfLog,
  createFoundings,
  FOUNDING_KINDS,
  type Foundings,
  followFoundings,
} from './bootstrap-epochs.ts'
import { causesOf, type Invariant, type Violation } from './invariant.ts'
import { machineOfKey, memberKey, sayTwo } from './running-members.ts'

/** Leaderships remembered per lineage; the oldest are forgotten. */
const MAX_TERMS = 4096
/** Leaderships kept per member until its lineage is known. */
const MAX_PENDING = 16

interface Leadership {
  /** Key of the member. */
  readonly member: string
  readonly term: number
  readonly seq: number
}

interface State {
  /** By lineage, then by term. */
  readonly leaders: Map<string, Map<number, Leadership>>
  /** By member: won before it knew its lineage. */
  readonly pending: Map<string, Leadership[]>
  readonly foundings: Foundings
}

/**
 * Within one lineage, one term has one leader. A leader that is elected before it has learnt its
 * lineage is judged when it learns it.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * Election Safety.
 */
export const oneLeaderPerTerm: Invariant<State> = {
  name: 'election-safety',
  claim: 'No two members of a cluster lead in the same term.',
  kinds: [...FOUNDING_KINDS, 'cluster.created', 'cluster.id-learned'],
  create: () => ({ leaders: new Map(), pending: new Map(), foundings: createFoundings() }),
  clone: (state) => ({
    leaders: new Map([...state.leaders].map(([clusterId, terms]) => [clusterId, new Map(terms)])),
    pending: new Map([...state.pending].map(([member, won]) => [member, [...won]])),
    foundings: cloneFoundings(state.foundings),
  }),
  fold,
}

function fold(state: State, recorded: Recorded): Violation | undefined {
  const { event, seq } = recorded
  followFoundings(state.foundings, recorded)
  switch (event.kind) {
    case 'raft.became-leader': {
      const member = memberKey(recorded.machine ?? event.name, event.name)
      const leadership = { member, term: event.term, seq }
      if (event.clusterId !== '') {
        const cluster = clusterOfLog(state.foundings, member, event.clusterId)
        return judge(state, cluster, leadership, recorded)
      }
      const won = state.pending.get(member) ?? []
      state.pending.set(member, [...won.slice(1 - MAX_PENDING), leadership])
      return undefined
    }
    case 'cluster.created':
    case 'cluster.id-learned':
      return judgePending(
        state,
        memberKey(recorded.machine ?? event.name, event.name),
        event.clusterId,
        recorded,
      )
    default:
      return undefined
  }
}

function judgePending(
  state: State,
  member: string,
  clusterId: string,
  recorded: Recorded,
): Violation | undefined {
  const won = state.pending.get(member)
  if (won === undefined) return undefined
  state.pending.delete(member)
  let violation: Violation | undefined
  for (const leadership of won) violation ??= judge(state, clusterId, leadership, recorded)
  return violation
}

function judge(
  state: State,
  clusterId: string,
  leadership: Leadership,
  recorded: Recorded,
): Violation | undefined {
  const terms = state.leaders.get(clusterId) ?? new Map<number, Leadership>()
  state.leaders.set(clusterId, terms)
  const { member, term, seq } = leadership
  const other = terms.get(term)
  if (other === undefined) {
    terms.set(term, leadership)
    forgetOldest(terms)
    return undefined
  }
  if (other.member === member) return undefined
  return {
    invariant: 'election-safety',
    claim: `${sayTwo(other.member, member)} both became leader in term ${term} of cluster ${clusterId}.`,
    summary: `${sayTwo(other.member, member)} both became leader in term ${term}.`,
    data: { machines: [other.member, member].map(machineOfKey), term },
    at: recorded.t,
    seq: recorded.seq,
    causes: causesOf(other.seq, seq, recorded.seq),
  }
}

function forgetOldest(terms: Map<number, Leadership>): void {
  if (terms.size <= MAX_TERMS) return
  for (const term of terms.keys()) {
    terms.delete(term)
    return
  }
}
