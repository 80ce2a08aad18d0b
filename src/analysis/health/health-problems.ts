// The definition of a healthy cluster: the intended members form one cluster with one leader, and
// each can commit a write.
//
// `findHealthProblems` decides this from the current state and sends nothing, so the `healthy`
// expectation can call it after every event.

import { hostOf } from '../../base/address.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { type ClusterStatus, clusterStatus } from '../../sim/host/cluster-status.ts'
import type { ListedMember, MemberView } from '../../sim/host/member-view.ts'
import type { Endpoint } from '../../sim/network/http.ts'
import type { Reachability } from '../../sim/network/reachability.ts'
import { parseRequestTarget } from '../../sim/network/request-url.ts'
import type { RunningMember } from '../../world/view.ts'

/** Why a machine is not a working member of its cluster. */
export interface HealthProblem {
  /**
   * - `stopped`: a step or a generated fault stopped or paused the member.
   * - `not-running`: etcd exited, or did not start.
   * - `not-started`: it is in the member list, but nothing has tried to start it.
   * - `no-leader`, `lagging`: it follows no leader, or does not keep up with the leader.
   * - `cut-off`: the network drops its traffic to or from the leader.
   * - `alarm`: it refuses writes because of a NOSPACE or CORRUPT alarm.
   * - `separate-cluster`: it is in another cluster than the rest.
   * - `learner`: it has not been promoted.
   * - `proxy`: it is in the member list, but runs as a proxy.
   */
  readonly kind:
    | 'stopped'
    | 'not-running'
    | 'not-started'
    | 'no-leader'
    | 'lagging'
    | 'cut-off'
    | 'alarm'
    | 'separate-cluster'
    | 'learner'
    | 'proxy'
  /** The machine, or the host in the peer URL of a member that has no machine. */
  readonly machine: string
}

/** A cluster to examine, and what the caller knows about its machines. */
export interface IntendedCluster {
  /** The machines that are meant to be the cluster's members. */
  readonly machines: readonly string[]
  /** The etcd processes that run on those machines and are not paused. */
  readonly members: readonly RunningMember[]
  /** Predicts the outcome of a dial from a machine. */
  readonly reachability: (from: string, target: Endpoint) => Reachability
  /** Returns whether an entry of the member list belongs to some machine. */
  readonly hasMachine: (listed: ListedMember) => boolean
  /** Returns why a machine has no process in `members`. */
  readonly explainAbsence: (machine: string) => HealthProblem['kind']
}

/** Returns the problems that make a cluster unhealthy, or an empty list if it is healthy. */
export function findHealthProblems(cluster: IntendedCluster): readonly HealthProblem[] {
  const { machines, members } = cluster
  const status = clusterStatus(members)
  const own = machines.flatMap((machine) => {
    const running = members.filter((member) => member.machine === machine)
    const kinds =
      running.length === 0
        ? [cluster.explainAbsence(machine)]
        : running.map((member) => classifyMember(cluster, member, status))
    return kinds.flatMap((kind) => (kind === undefined ? [] : [{ kind, machine }]))
  })
  const strangers = status.missing
    .filter(({ name }) => !members.some(({ view }) => view.name === name))
    .filter((listed) => !cluster.hasMachine(listed))
    .map(({ peerUrl }): HealthProblem => ({ kind: 'not-started', machine: hostOf(peerUrl) }))
  return [...own, ...strangers]
}

/** Returns why a running member cannot commit a write, or undefined if it can. */
function classifyMember(
  cluster: IntendedCluster,
  member: RunningMember,
  { leader, following }: ClusterStatus<RunningMember>,
): HealthProblem['kind'] | undefined {
  const { view } = member
  if (view.role === 'proxy') return 'proxy'
  if (leader === undefined || view.leader === '') return 'no-leader'
  const isOtherLeader = view.role === 'leader' && member !== leader
  if (view.clusterId !== null && view.clusterId !== leader.view.clusterId) return 'separate-cluster'
  if (isOtherLeader && view.members.length === 1) return 'separate-cluster'
  if (!following.includes(member)) return 'lagging'
  if (view.isLearner) return 'learner'
  const entry = view.members.find(({ name, clientUrl }) => name === view.name && clientUrl !== '')
  // A member serves clients only once it has applied the entry that publishes its client URL.
  if (entry === undefined) return 'lagging'
  if (isCutOff(cluster, leader.machine, entry)) return 'cut-off'
  return view.hasAlarm === true ? 'alarm' : undefined
}

/**
 * Returns true if the network drops the leader's traffic to a member. The member notices a
 * partition only after an election timeout, but is unable to commit as soon as the partition
 * begins. A firewall rule alone does not count, because it leaves established connections open.
 */
function isCutOff(
  { reachability }: Pick<IntendedCluster, 'reachability'>,
  leader: string,
  entry: ListedMember,
): boolean {
  const target = parseRequestTarget(entry.peerUrl)
  const outcome = target && reachability(leader, target.endpoint)
  return outcome?.kind === 'silent' && ['partition', 'host-silent'].includes(outcome.reason)
}

/**
 * Returns true for a standby or proxy, which is not expected to be a member. A proxy whose machine
 * is in the member list is expected to be one.
 */
export const isOutsideCluster = (role: MemberView['role'], isListed: boolean): boolean =>
  role === 'standby' || (role === 'proxy' && !isListed)

const PROBLEM_TEXTS: Readonly<Record<HealthProblem['kind'], (names: string) => string>> = {
  stopped: (names) => `etcd is down or paused on ${names}`,
  'not-running': (names) => `etcd is not running on ${names}`,
  'not-started': (names) => `etcd was never started on ${names}`,
  'no-leader': (names) => `there is no leader on ${names}`,
  lagging: (names) => `new writes do not reach ${names}`,
  'cut-off': (names) => `the network separates ${names} from the leader`,
  alarm: (names) => `an alarm blocks writes on ${names}`,
  'separate-cluster': (names) => `a separate cluster runs on ${names}`,
  learner: (names) => `the learner on ${names} does not vote or serve writes`,
  proxy: (names) => `a proxy runs on ${names} instead of the member that the cluster expects`,
}

/** Formats health problems as clauses. Machines with the same problem share a clause. */
export const formatProblems = (problems: readonly HealthProblem[]): string =>
  [...new Set(problems.map(({ kind }) => kind))]
    .map((kind) => {
      const own = problems.filter((problem) => problem.kind === kind)
      return PROBLEM_TEXTS[kind](formatNameList(own.map(({ machine }) => machine)))
    })
    .join('; ')
