import type { TraceRecord } from '../../world/trace-record.ts'
import {
  type BuiltInInvariant,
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
import {
  cloneRunningMembers,
  createRunningMembers,
  isMemberStopped,
  machineOfKey,
  observeMember,
  PROCESS_LIFECYCLE_KINDS,
  type RunningMembers,
  trackProcesses,
} from './running-members.ts'

/** Maximum number of recent actions and healed faults listed among a violation's causes. */
const MAX_RECENT_ACTIONS = 16

interface Cluster {
  readonly token: string
  readonly bootstrappedBy: string
  /** Sequence numbers of the events that led to the bootstrap, ending with the bootstrap itself. */
  readonly bootstrapEvents: readonly number[]
  /** Keys of the cluster's running members. */
  readonly alive: Set<string>
}

interface State {
  checked: number
  /** By cluster ID, in bootstrap order. */
  readonly clusters: Map<string, Cluster>
  readonly histories: DiscoveryHistories
  readonly running: RunningMembers
  /** Sequence numbers of the latest actions on the network and machines. */
  readonly recentActions: number[]
  /** Pairs already reported, as two sorted cluster IDs. */
  readonly reported: Set<string>
}

/**
 * At most one live cluster exists per discovery token; two are a split brain.
 *
 * A cluster is live while any etcd process that bootstrapped it or learned its ID is running.
 * Paused and partitioned members count, because they still serve the clients that reach them. A
 * cluster can become live again after a restart.
 */
export const oneClusterPerToken: BuiltInInvariant<State> = {
  name: 'one-cluster-per-token',
  label: 'split-brain: two clusters, one token',
  description:
    'At most one running cluster was bootstrapped with a given discovery token (no split brain).',
  kinds: [
    ...DISCOVERY_HISTORY_KINDS,
    'cluster.created',
    'cluster.bootstrapped',
    'cluster.id-learned',
    ...PROCESS_LIFECYCLE_KINDS,
    'action.applied',
    'fault.healed',
  ],
  unit: 'member starts',
  countChecked: ({ checked }) => checked,
  create: () => ({
    checked: 0,
    clusters: new Map(),
    histories: new Map(),
    running: createRunningMembers(),
    recentActions: [],
    reported: new Set(),
  }),
  clone: (state) => ({
    checked: state.checked,
    clusters: new Map(
      [...state.clusters].map(([name, cluster]) => [
        name,
        { ...cluster, alive: new Set(cluster.alive) },
      ]),
    ),
    histories: cloneDiscoveryHistories(state.histories),
    running: cloneRunningMembers(state.running),
    recentActions: [...state.recentActions],
    reported: new Set(state.reported),
  }),
  onEvent,
}

function onEvent(state: State, recorded: TraceRecord): Violation | undefined {
  const { event, machine } = recorded
  trackDiscovery(state.histories, recorded)
  switch (event.kind) {
    case 'cluster.created':
    case 'cluster.bootstrapped':
      if (machine === null) return undefined
      if (event.token !== null)
        recordBootstrap(state, event.clusterId, event.token, machine, recorded.seq)
      return addRunningMember(
        state,
        event.clusterId,
        observeMember(state.running, machine, event.name),
        recorded,
      )
    case 'cluster.id-learned':
      if (machine === null) return undefined
      return addRunningMember(
        state,
        event.clusterId,
        observeMember(state.running, machine, event.name),
        recorded,
      )
    case 'action.applied':
    case 'fault.healed':
      recordAction(state, event.action.kind, recorded.seq)
      return undefined
    default: {
      const stopped = trackProcesses(state.running, recorded)
      if (stopped !== undefined) removeMembers(state, (member) => isMemberStopped(stopped, member))
      return undefined
    }
  }
}

function recordBootstrap(
  state: State,
  name: string,
  token: string,
  bootstrappedBy: string,
  seq: number,
): void {
  if (state.clusters.has(name)) return
  const bootstrapEvents = [...getDiscoveryHistory(state.histories, bootstrappedBy), seq]
  state.clusters.set(name, { token, bootstrappedBy, bootstrapEvents, alive: new Set() })
}

/**
 * Moves a running member into a cluster and checks for another live cluster with the same token.
 */
function addRunningMember(
  state: State,
  name: string,
  member: string,
  recorded: TraceRecord,
): Violation | undefined {
  removeMembers(state, (other) => other === member)
  const cluster = state.clusters.get(name)
  if (cluster === undefined) return undefined
  state.checked += 1
  cluster.alive.add(member)
  for (const [otherName, other] of state.clusters) {
    const isSplitBrain = otherName !== name && other.token === cluster.token && other.alive.size > 0
    if (isSplitBrain && markReported(state.reported, [name, otherName].sort().join(' '))) {
      return createSplitBrainViolation(state, [other, cluster], recorded)
    }
  }
  return undefined
}

function removeMembers(state: State, shouldRemove: (member: string) => boolean): void {
  for (const { alive } of state.clusters.values()) {
    for (const member of [...alive]) if (shouldRemove(member)) alive.delete(member)
  }
}

function createSplitBrainViolation(
  state: State,
  [a, b]: readonly [Cluster, Cluster],
  recorded: TraceRecord,
): Violation {
  const begin = Math.min(...a.bootstrapEvents, ...b.bootstrapEvents)
  return {
    invariant: 'one-cluster-per-token',
    message: `Split brain: two clusters are running with token ${a.token}, one bootstrapped by ${formatCluster(a)} and one by ${formatCluster(b)}.`,
    summary: `Split brain: two clusters are running with token ${a.token}, one bootstrapped by ${a.bootstrappedBy} and one by ${b.bootstrappedBy}.`,
    data: {
      machines: [
        ...new Set(
          [a, b].flatMap(({ bootstrappedBy, alive }) => [
            bootstrappedBy,
            ...[...alive].map(machineOfKey),
          ]),
        ),
      ],
    },
    at: recorded.t,
    seq: recorded.seq,
    causes: normalizeCauses(
      ...a.bootstrapEvents,
      ...b.bootstrapEvents,
      ...state.recentActions.filter((seq) => seq > begin),
      recorded.seq,
    ),
  }
}

function formatCluster(cluster: Cluster): string {
  const machines = new Set([...cluster.alive].map(machineOfKey))
  return `${cluster.bootstrappedBy} (running on ${[...machines].join(', ')})`
}

/** Skips client requests, which change neither the network nor machines. */
function recordAction(state: State, kind: string, seq: number): void {
  if (kind === 'request') return
  if (state.recentActions.length === MAX_RECENT_ACTIONS) state.recentActions.shift()
  state.recentActions.push(seq)
}
