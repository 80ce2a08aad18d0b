import type { TraceRecord } from '../../world/trace-record.ts'
import {
  type BuiltInInvariant,
  createViolation,
  markReported,
  normalizeCauses,
  type Violation,
} from './invariant.ts'
import {
  cloneDiscoveryHistories,
  DISCOVERY_HISTORY_KINDS,
  type DiscoveryHistories,
  getDiscoveryHistory,
  trackDiscovery,
} from './machine-history.ts'

interface InitialMember {
  readonly machine: string
  readonly name: string
  /**
   * The ID of the cluster that several members bootstrap together. Null if one machine bootstraps
   * alone, as in etcd 0.4.
   */
  readonly clusterId: string | null
  readonly seq: number
}

interface State {
  checked: number
  /** The first member to bootstrap under each token. */
  readonly initialMembers: Map<string, InitialMember>
  readonly histories: DiscoveryHistories
  /** Violations already reported, as `token machine`. */
  readonly reported: Set<string>
}

/**
 * A discovery token bootstraps at most one cluster. In etcd 0.4, one machine creates `_state`, and
 * no other may bootstrap. In later versions the initial members bootstrap together, so all of them must
 * arrive at the same cluster ID.
 *
 * Source: etcd 0.4.9, discovery/discovery.go: `_state` is created with `prevExist=false`; etcd
 * v3.4.23, etcdserver/api/membership/cluster.go, genID.
 */
export const oneBootstrapPerToken: BuiltInInvariant<State> = {
  name: 'one-bootstrap-per-token',
  label: 'one token bootstrapped twice',
  description: 'At most one cluster is bootstrapped with a given discovery token.',
  kinds: [...DISCOVERY_HISTORY_KINDS, 'cluster.created', 'cluster.bootstrapped'],
  unit: 'bootstraps',
  countChecked: ({ checked }) => checked,
  create: () => ({
    checked: 0,
    initialMembers: new Map(),
    histories: new Map(),
    reported: new Set(),
  }),
  clone: (state) => ({
    checked: state.checked,
    initialMembers: new Map(state.initialMembers),
    histories: cloneDiscoveryHistories(state.histories),
    reported: new Set(state.reported),
  }),
  onEvent,
}

function onEvent(state: State, recorded: TraceRecord): Violation | undefined {
  const { event, machine } = recorded
  trackDiscovery(state.histories, recorded)
  const isBootstrap =
    event.kind === 'cluster.created' ||
    event.kind === 'cluster.bootstrapped' ||
    event.kind === 'discovery.state-created'
  if (machine === null || !isBootstrap || event.token === null) return undefined
  const { token, name } = event
  const clusterId = event.kind === 'cluster.bootstrapped' ? event.clusterId : null
  if (event.kind !== 'discovery.state-created') state.checked += 1
  const first = state.initialMembers.get(token)
  if (first === undefined) {
    state.initialMembers.set(token, { machine, name, clusterId, seq: recorded.seq })
    if (event.kind !== 'cluster.created') return undefined
    return createViolation(recorded, {
      invariant: 'one-bootstrap-per-token',
      message: `${machine} bootstrapped a cluster with token ${token}, although it had not created _state.`,
      data: { machines: [machine] },
      causes: [...getDiscoveryHistory(state.histories, machine), recorded.seq],
    })
  }
  // A restarted member creates a lost `_state` again, but keeps its cluster.
  if (event.kind === 'discovery.state-created') return undefined
  const isFirst =
    clusterId === null
      ? first.machine === machine && first.name === name
      : first.clusterId === clusterId
  if (isFirst || !markReported(state.reported, `${token} ${machine}`)) return undefined
  return {
    invariant: 'one-bootstrap-per-token',
    message: `${machine} bootstrapped a cluster with token ${token}, which ${first.machine} had already used to bootstrap.`,
    data: { machines: [machine, first.machine] },
    at: recorded.t,
    seq: recorded.seq,
    causes: normalizeCauses(
      first.seq,
      ...getDiscoveryHistory(state.histories, machine),
      recorded.seq,
    ),
  }
}
