import type { TraceEvent } from '../../world/trace-record.ts'
import type { CheckerEvent } from './invariant.ts'
import { machineOfKey, memberKey } from './running-members.ts'

/**
 * Distinguishes clusters that share a cluster ID by numbering their bootstraps (epochs).
 *
 * etcd 3.4 members that lost their data directories can bootstrap again and get the same cluster
 * ID. So do single-member clusters with identical settings, such as the defaults. Raft's guarantees
 * hold within one epoch, not across epochs.
 */
export interface BootstrapEpochs {
  /**
   * Bootstrap count by `clusterId member`. The key `clusterId alone` counts single-member
   * bootstraps, and the plain `clusterId` has the highest count.
   */
  readonly counts: Map<string, number>
  /** By member: the epoch in which its log began. */
  readonly logEpochs: Map<string, number>
  /** By member: the epoch of the last leader that it followed. */
  readonly leaderEpochs: Map<string, number>
  /** By member: the cluster that it bootstrapped, unless it has been wiped since. */
  readonly clusterIds: Map<string, string>
  /** By cluster ID: the epoch of its latest leader. */
  readonly clusterEpochs: Map<string, number>
  /** The member that was elected last. */
  lastElected: string
  /** The machines whose etcd last started with `--force-new-cluster`. */
  readonly forced: Set<string | null>
  /** True once any cluster ID has been bootstrapped twice. Until then every epoch is 1. */
  isRepeated: boolean
}

/** The event kinds that `trackEpochs` needs. */
export const EPOCH_KINDS = [
  'etcd.configured',
  'cluster.bootstrapped',
  'raft.became-leader',
  'raft.leader-changed',
  'machine.wiped',
  'disk.wiped',
  'machine.crashed',
] as const satisfies readonly TraceEvent['kind'][]

export const createEpochs = (): BootstrapEpochs => ({
  counts: new Map(),
  logEpochs: new Map(),
  leaderEpochs: new Map(),
  clusterIds: new Map(),
  clusterEpochs: new Map(),
  lastElected: '',
  forced: new Set(),
  isRepeated: false,
})

export const cloneEpochs = (epochs: BootstrapEpochs): BootstrapEpochs => ({
  counts: new Map(epochs.counts),
  logEpochs: new Map(epochs.logEpochs),
  leaderEpochs: new Map(epochs.leaderEpochs),
  clusterIds: new Map(epochs.clusterIds),
  clusterEpochs: new Map(epochs.clusterEpochs),
  lastElected: epochs.lastElected,
  forced: new Set(epochs.forced),
  isRepeated: epochs.isRepeated,
})

/** Updates the epochs with an event. Ignores unrelated kinds. */
export function trackEpochs(epochs: BootstrapEpochs, { machine, event }: CheckerEvent): void {
  const { counts, logEpochs, leaderEpochs, clusterIds, clusterEpochs, forced } = epochs
  if (
    event.kind === 'machine.wiped' ||
    (event.kind === 'disk.wiped' && event.file === 'wal') ||
    (event.kind === 'machine.crashed' && event.disk === 'wiped')
  ) {
    for (const key of clusterIds.keys()) if (machineOfKey(key) === machine) clusterIds.delete(key)
  }
  if (!('name' in event)) return
  const member = memberKey(machine ?? event.name, event.name)
  switch (event.kind) {
    case 'etcd.configured':
      if (event.traits.includes('force-new-cluster')) forced.add(machine)
      else forced.delete(machine)
      return
    case 'cluster.bootstrapped': {
      const { clusterId } = event
      const isAlone = event.memberIds.length === 1
      // A member that joined has no count of its own, although its log belongs to an epoch.
      const joined = clusterIds.has(member) ? 0 : (logEpochs.get(member) ?? 0)
      const before = isAlone ? Math.max(joined, counts.get(`${clusterId} alone`) ?? 0) : 0
      const highest = counts.get(clusterId) ?? 0
      // A forced start begins a new epoch, even on a member that has taken no part in the last one.
      const own = forced.has(machine) ? highest : (counts.get(`${clusterId} ${member}`) ?? 0)
      const count = Math.max(before, own) + 1
      counts.set(clusterId, Math.max(highest, count))
      counts.set(`${clusterId} ${member}`, count)
      if (isAlone) counts.set(`${clusterId} alone`, count)
      logEpochs.set(member, count)
      leaderEpochs.set(member, count)
      clusterIds.set(member, clusterId)
      if (count > 1) epochs.isRepeated = true
      return
    }
    case 'raft.became-leader':
      epochs.lastElected = member
      clusterEpochs.set(
        event.clusterId,
        leaderEpochs.get(member) ?? clusterEpochs.get(event.clusterId) ?? 1,
      )
      return
    case 'raft.leader-changed': {
      // A member that has joined instead of bootstrapping has the log of its leader. If it has
      // restarted with an empty log, it cannot name that leader yet.
      const isUnnamed = event.peerId === '' && event.previousLeaderId === ''
      const leader = isUnnamed ? epochs.lastElected : memberKey(event.peerMachine, event.peerName)
      const inherited = logEpochs.get(leader)
      if (inherited !== undefined && !clusterIds.has(member)) {
        logEpochs.set(member, inherited)
        leaderEpochs.set(member, inherited)
      }
      const epoch = clusterEpochs.get(clusterIds.get(member) ?? '')
      if (event.peerId !== '' && epoch !== undefined) leaderEpochs.set(member, epoch)
      return
    }
    default:
  }
}

/** Returns the cluster ID qualified by the epoch of the member's log. Epoch 1 is the plain ID. */
export function clusterOfLog(epochs: BootstrapEpochs, member: string, clusterId: string): string {
  return epochs.isRepeated ? qualifyClusterId(clusterId, epochs.logEpochs.get(member)) : clusterId
}

/**
 * Returns the cluster ID qualified by the epoch of the member's leader. Epoch 1 is the plain ID.
 */
export function clusterOfLeader(
  epochs: BootstrapEpochs,
  member: string,
  clusterId: string,
): string {
  return epochs.isRepeated
    ? qualifyClusterId(clusterId, epochs.leaderEpochs.get(member))
    : clusterId
}

const qualifyClusterId = (clusterId: string, epoch = 1): string =>
  epoch === 1 ? clusterId : `${clusterId}, bootstrap ${epoch}`
