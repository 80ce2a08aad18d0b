import type { TraceRecord } from '../../world/trace-record.ts'
import {
  type BootstrapEpochs,
  cloneEpochs,
  clusterOfLog,
  createEpochs,
  EPOCH_KINDS,
  trackEpochs,
} from './bootstrap-epochs.ts'
import { type BuiltInInvariant, normalizeCauses, type Violation } from './invariant.ts'
import { formatMemberPair, machineOfKey, memberKey } from './running-members.ts'

/** Maximum number of terms retained per cluster. The oldest are evicted. */
const MAX_TERMS = 4096
/** Maximum number of election wins buffered per member until its cluster ID is known. */
const MAX_PENDING = 16

interface Leadership {
  /** See `memberKey`. */
  readonly member: string
  readonly term: number
  readonly seq: number
}

interface State {
  checked: number
  /** By cluster ID, then by term. */
  readonly leaders: Map<string, Map<number, Leadership>>
  /** By member: elections won before it knew its cluster ID. */
  readonly pending: Map<string, Leadership[]>
  readonly epochs: BootstrapEpochs
}

/**
 * A cluster has at most one leader per term. A leader elected before it knows its cluster ID is
 * checked once it learns the ID.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * Election Safety.
 */
export const electionSafety: BuiltInInvariant<State> = {
  name: 'election-safety',
  label: ({ term }) => `two leaders in term ${term}`,
  description: 'At most one leader is elected in a given term.',
  kinds: [...EPOCH_KINDS, 'cluster.created', 'cluster.id-learned'],
  unit: 'elections',
  countChecked: ({ checked }) => checked,
  create: () => ({ checked: 0, leaders: new Map(), pending: new Map(), epochs: createEpochs() }),
  clone: (state) => ({
    checked: state.checked,
    leaders: new Map([...state.leaders].map(([clusterId, terms]) => [clusterId, new Map(terms)])),
    pending: new Map([...state.pending].map(([member, won]) => [member, [...won]])),
    epochs: cloneEpochs(state.epochs),
  }),
  onEvent,
}

function onEvent(state: State, recorded: TraceRecord): Violation | undefined {
  const { event, seq } = recorded
  trackEpochs(state.epochs, recorded)
  switch (event.kind) {
    case 'raft.became-leader': {
      const member = memberKey(recorded.machine ?? event.name, event.name)
      const leadership = { member, term: event.term, seq }
      if (event.clusterId !== '') {
        const cluster = clusterOfLog(state.epochs, member, event.clusterId)
        return checkLeader(state, cluster, leadership, recorded)
      }
      const won = state.pending.get(member) ?? []
      state.pending.set(member, [...won.slice(1 - MAX_PENDING), leadership])
      return undefined
    }
    case 'cluster.created':
    case 'cluster.id-learned':
      return checkPending(
        state,
        memberKey(recorded.machine ?? event.name, event.name),
        event.clusterId,
        recorded,
      )
    case 'machine.wiped':
      // Forget a wiped member's pending election win, because the member may next join a different
      // cluster.
      for (const member of state.pending.keys()) {
        if (machineOfKey(member) === recorded.machine) state.pending.delete(member)
      }
      return undefined
    default:
      return undefined
  }
}

function checkPending(
  state: State,
  member: string,
  clusterId: string,
  recorded: TraceRecord,
): Violation | undefined {
  const won = state.pending.get(member)
  if (won === undefined) return undefined
  state.pending.delete(member)
  let violation: Violation | undefined
  for (const leadership of won) violation ??= checkLeader(state, clusterId, leadership, recorded)
  return violation
}

function checkLeader(
  state: State,
  clusterId: string,
  leadership: Leadership,
  recorded: TraceRecord,
): Violation | undefined {
  state.checked += 1
  const terms = state.leaders.get(clusterId) ?? new Map<number, Leadership>()
  state.leaders.set(clusterId, terms)
  const { member, term, seq } = leadership
  const other = terms.get(term)
  if (other === undefined) {
    terms.set(term, leadership)
    evictOldest(terms)
    return undefined
  }
  if (other.member === member) return undefined
  return {
    invariant: 'election-safety',
    message: `${formatMemberPair(other.member, member)} both became leader in term ${term} of cluster ${clusterId}.`,
    summary: `${formatMemberPair(other.member, member)} both became leader in term ${term}.`,
    data: { machines: [other.member, member].map(machineOfKey), term },
    at: recorded.t,
    seq: recorded.seq,
    causes: normalizeCauses(other.seq, seq, recorded.seq),
  }
}

function evictOldest(terms: Map<number, Leadership>): void {
  if (terms.size <= MAX_TERMS) return
  for (const term of terms.keys()) {
    terms.delete(term)
    return
  }
}
