// The third rule of a search: it finds the machines that a step has left unable to recover. It reads
// one run, and compares nothing.

import { hasSucceeded } from '../../analysis/requests/outcome.ts'
import { portOf } from '../../base/address.ts'
import type { SimTime } from '../../base/time.ts'
import { clusterStatus } from '../../sim/host/cluster-status.ts'
import { compareLogs } from '../../sim/host/member-view.ts'
import type { Action } from '../../world/actions/action.ts'
import { changesDisk, isFault } from '../../world/actions/action-properties.ts'
import { disturbs, isDisturbedForever } from '../../world/actions/active-faults.ts'
import { addsMember, isMemberChange } from '../../world/actions/member-changes.ts'
import { clusterVoters, holdMajority, raftVoters } from '../../world/voters.ts'
import { listActiveMembers, recordsOf } from '../engine/run-view.ts'
import type { Simulation } from '../engine/simulation.ts'
import type { WaiverCause } from './exemption.ts'
import { AUDIT_US, type RecoveryCheck, runAudit } from './recovery.ts'

/** A machine of which recovery is not required. */
export interface Waiver {
  readonly machine: string
  readonly cause: WaiverCause
}

/** The etcdctl commands and HTTP paths that change a cluster's members or its data directories. */
const RECONFIGURATION =
  /^(member (add|remove|update|promote)|snapshot|downgrade)|\/(members?|admin)\b/

/** Returns the text of a request that changes the members or their data, and whether it has succeeded. */
export function readReconfiguration(simulation: Simulation, action: Action) {
  if (action.kind !== 'etcdctl' && action.kind !== 'request') return undefined
  const request = action.kind === 'etcdctl' ? action.args.join(' ') : action.url
  const outcome = RECONFIGURATION.test(request) && simulation.stepMonitor.outcomeOf(action.id)
  return outcome ? { request, isDone: hasSucceeded(outcome) } : undefined
}

/** Lists the machines, among these, that a step has left unable to work by now. */
export function listWaivers(simulation: Simulation, machines: readonly string[]): Waiver[] {
  const { leader } = clusterStatus(listActiveMembers(simulation))
  const { members, voters } = simulation.world.membership.current
  // The leader needs its clients, and a member its leader. A machine that has yet to join may know
  // only one of the voters.
  const listPeers = (machine: string) => {
    if (machine === leader?.machine) return ['operator']
    return leader && members.includes(machine) ? [leader.machine] : voters
  }
  const isCutOff = (machine: string) =>
    simulation.world.activeFaults.some(
      ({ action }) =>
        disturbs(action, machine, machine) ||
        listPeers(machine).some(
          (peer) => disturbs(action, machine, peer) && !disturbs(action, peer, peer),
        ),
    )
  // Only a step starts etcd where nothing has tried to yet, or on a machine without systemd.
  const problems = simulation.healthProblems() ?? []
  const awaitsStep = (name: string) =>
    problems.some(
      ({ machine, kind }) =>
        machine === name &&
        (kind === 'not-started' ||
          (kind === 'not-running' && !simulation.machine(name)?.programs.includes('init'))),
    )
  return [...new Set(machines)].flatMap((machine) => {
    if (simulation.machine(machine)?.power === 'off') return { machine, cause: 'off' }
    if (isCutOff(machine)) return { machine, cause: 'cut-off' }
    if (hasLeftListedPort(simulation, machine)) return { machine, cause: 'readdressed' }
    const cause = findLastingChange(simulation, machine, simulation.now)
    return cause || awaitsStep(machine) ? { machine, cause: cause ?? 'off' } : []
  })
}

/**
 * Returns true if a member no longer listens on the peer port at which it is listed. It can still follow
 * a leader over the streams that it opens itself, but cannot receive a snapshot.
 */
function hasLeftListedPort(simulation: Simulation, machine: string): boolean {
  const listed = listActiveMembers(simulation)
    .find((member) => member.machine === machine)
    ?.view.members.find((entry) => simulation.world.membership.machineOf(entry) === machine)
  if (listed === undefined) return false
  const wasListening = recordsOf(simulation, 'etcd.configured', machine).map(({ event }) =>
    event.peerListen.map(portOf).includes(portOf(listed.peerUrl)),
  )
  return wasListening.includes(true) && wasListening.at(-1) === false
}

const listUnhealthy = (simulation: Simulation): readonly string[] =>
  simulation.healthProblems()?.map(({ machine }) => machine) ?? []

/** Leaves out the machines of a generated fault that lasts for ever, because the user has asked for that. */
export const listUnhealthyWaivers = (simulation: Simulation): readonly Waiver[] =>
  listWaivers(simulation, listUnhealthy(simulation)).filter(
    ({ machine, cause }) =>
      !hasPermanentFault(simulation) ||
      (cause !== 'cut-off' && !isDisturbedForever(simulation.world.activeFaults, machine, machine)),
  )

const hasPermanentFault = (simulation: Simulation): boolean =>
  simulation.world.activeFaults.some(({ action }) => action.lastsForever)

/**
 * Returns the waivers that account for an audit that has not finished: the other machines lack the
 * leader or a majority, or pass an audit of their own. Empty if the failure stands.
 */
export function waiveRecovery(simulation: Simulation, check: RecoveryCheck): readonly Waiver[] {
  const { current } = simulation.world.membership
  const { members, voters, voterIds } = current
  const required = [...new Set([...check.serving, ...voters])]
  const waivers = listWaivers(simulation, [...required, ...listUnhealthy(simulation)])
  // A step may have added a voter at an address that no machine has.
  if (voterIds.length > voters.length)
    waivers.push({ machine: 'a voter without a machine', cause: 'off' })
  if (waivers.length === 0) return []
  const causeOf = (name = '') => waivers.find(({ machine }) => machine === name)?.cause
  const { leader } = clusterStatus(listActiveMembers(simulation))
  const working = voters.filter((name) => !causeOf(name))
  // Discovery needs every initial member, and not only a majority.
  const isUnregistered = ({ machine }: Waiver) =>
    recordsOf(simulation, 'discovery.registered', machine).length === 0
  const isIncomplete =
    current.clusterId === null && simulation.scenario.discovery && waivers.some(isUnregistered)
  if (isIncomplete || causeOf(leader?.machine) || !canElect(simulation, working)) return waivers
  const to = required.filter(
    (name) => !causeOf(name) && (voters.includes(name) || !members.includes(name)),
  )
  const { 'min-members': _, ...fields } = Object(check.audit?.audit)
  const audit = { audit: { ...fields, to } }
  return runAudit(simulation.fork(), audit, AUDIT_US, 'audit-of-others') ? waivers : []
}

/**
 * Returns true if Raft promises a leader to these machines. They need a majority of the cluster's
 * voters. Only a member with the newest log is sure of their votes, and it counts its own Raft voters.
 */
function canElect(simulation: Simulation, machines: readonly string[]): boolean {
  const { connectivity, membership } = simulation.world
  const group = connectivity.findLargestGroup(machines)
  if (!holdMajority(group, clusterVoters(membership.current))) return false
  const views = listActiveMembers(simulation).flatMap(({ machine, view }) =>
    group.includes(machine) && view.lastIndex > 0 ? view : [],
  )
  const newest = views.filter((view) => views.every((other) => compareLogs(view, other) >= 0))
  return (
    newest.length === 0 || newest.some((view) => holdMajority(group, raftVoters(view, membership)))
  )
}

/** Returns how the steps up to some time have changed a machine, if it has not worked as a member since. */
export function findLastingChange(
  simulation: Simulation,
  machine: string,
  at: SimTime,
): WaiverCause | undefined {
  const applied = recordsOf(simulation, 'action.applied').filter(({ t }) => t <= at)
  const isReconfigured = applied.some(
    ({ event: { action } }) =>
      (isMemberChange(action) && !isFault(action)) || readReconfiguration(simulation, action),
  )
  const { members = [], clusterId } = simulation.world.membership.at(at) ?? {}
  const isStandby = simulation
    .members()
    .some((one) => one.machine === machine && one.view.role === 'standby')
  // The last member of etcd 0.4 can remove itself, and then no member is left to report the new list.
  if (isReconfigured && (isStandby || !members.includes(machine))) return 'removed'
  const workedAt = findLastJoin(simulation, machine, clusterId, at)
  const causes = applied.flatMap(({ seq, event: { action } }) =>
    seq > workedAt && 'machine' in action && action.machine === machine
      ? (classifyChange(action) ?? [])
      : [],
  )
  const hasFailedJoin = recordsOf(simulation, 'member-change.failed', machine).some(
    ({ seq, t, event }) => addsMember(event.action) && seq > workedAt && t <= at,
  )
  return causes[0] ?? (hasFailedJoin ? 'removed' : undefined)
}

function classifyChange(action: Action): WaiverCause | undefined {
  if (changesDisk(action)) return 'wiped'
  return 'change' in action && action.change ? 'readdressed' : undefined
}

/**
 * Returns the `seq` of the event at which a machine last found a leader of the cluster, from which it
 * then applied an entry. 0 if it never has.
 */
function findLastJoin(
  simulation: Simulation,
  machine: string,
  clusterId: string | null | undefined,
  at: SimTime,
): number {
  const applied = recordsOf(simulation, 'raft.applied', machine).filter(
    ({ t, event }) => t <= at && event.clusterId === clusterId,
  )
  const starts = recordsOf(simulation, 'etcd.started', machine)
  const found = recordsOf(simulation, 'raft.leader-changed', machine).findLast(({ seq }) => {
    const end = starts.find((start) => start.seq > seq)?.seq ?? Infinity
    return applied.some((one) => one.seq > seq && one.seq < end)
  })
  return found?.seq ?? 0
}
