// Finds the machines that a step has left unable to recover. It reads one run, and compares nothing.

import { hasSucceeded } from '../analysis/requests/outcome.ts'
import type { SimTime } from '../base/time.ts'
import { listActiveMembers, recordsOf } from '../harness/run/run-view.ts'
import type { Simulation } from '../harness/run/simulation.ts'
import { clusterStatus } from '../sim/host/cluster-status.ts'
import type { Action } from '../world/actions/action.ts'
import { hasProperty } from '../world/actions/action-properties.ts'
import { disturbs, keepsPoweredOff } from '../world/actions/active-faults.ts'
import type { WaiverCause } from './exemption.ts'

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
  const outcome = RECONFIGURATION.test(request) && simulation.outcomeOf(action.id)
  return outcome ? { request, isDone: hasSucceeded(outcome) } : undefined
}

/** Lists the machines, among these, that a step has left unable to work by now. */
export function listWaivers(simulation: Simulation, machines: readonly string[]): Waiver[] {
  const { leader } = clusterStatus(listActiveMembers(simulation))
  const peers = leader ? [leader.machine] : simulation.membership.current.voters
  const lasting = simulation.activeFaults.filter(({ action }) => action.durationUs === undefined)
  // Nothing but a step starts etcd on a machine without systemd.
  const isBare = (name: string) =>
    simulation.scenario.machines.some((one) => one.name === name && one.bare)
  const awaitingStart = simulation
    .healthProblems()
    ?.filter(
      ({ kind, machine }) => kind === 'not-started' || (kind === 'not-running' && isBare(machine)),
    )
  const findCause = (machine: string): WaiverCause | undefined => {
    const willBoot = simulation.activeFaults.some(
      (fault) => keepsPoweredOff(fault, machine) && !lasting.includes(fault),
    )
    if (simulation.machine(machine)?.power === 'off' && !willBoot) return 'off'
    const isCutOff = lasting.some(
      ({ action }) =>
        disturbs(action, machine, machine) ||
        peers.some((peer) => disturbs(action, machine, peer) && !disturbs(action, peer, peer)),
    )
    if (isCutOff) return 'cut-off'
    const isAwaited = awaitingStart?.some((one) => one.machine === machine)
    return findLastingChange(simulation, machine, simulation.now) ?? (isAwaited ? 'off' : undefined)
  }
  return [...new Set(machines)].flatMap((machine) => {
    const cause = findCause(machine)
    return cause === undefined ? [] : { machine, cause }
  })
}

/** Returns how the steps up to some time have changed a machine, if it has not worked as a member since. */
export function findLastingChange(
  simulation: Simulation,
  machine: string,
  at: SimTime,
): WaiverCause | undefined {
  const applied = recordsOf(simulation, 'action.applied').filter(({ t }) => t <= at)
  const isReconfigured = applied.some(
    ({ event: { action } }) => action.kind === 'join' || readReconfiguration(simulation, action),
  )
  const { members = [], clusterId } = simulation.membership.at(at) ?? {}
  const isStandby = simulation
    .members()
    .some((one) => one.machine === machine && one.view.role === 'standby')
  // The last member of etcd 0.4 can remove itself, and then no member is left to report the new list.
  if (isReconfigured && (isStandby || !members.includes(machine))) return 'removed'
  const workedAt = findLastJoin(simulation, machine, clusterId, at)
  const causes = applied.flatMap(({ seq, event: { action } }) =>
    seq > workedAt && 'machine' in action && action.machine === machine
      ? (classifyChange(
          action,
          applied.map(({ event }) => event.action),
        ) ?? [])
      : [],
  )
  const hasFailedJoin = recordsOf(simulation, 'join.failed', machine).some(
    ({ seq, t }) => seq > workedAt && t <= at,
  )
  return causes[0] ?? (hasFailedJoin ? 'removed' : undefined)
}

function classifyChange(action: Action, all: readonly Action[]): WaiverCause | undefined {
  if (action.kind === 'wipe' || hasProperty(action, 'edits-disk')) return 'wiped'
  if (action.kind === 'crash' && action.disk === 'wiped') return 'wiped'
  if (action.kind === 'upgrade' || ('change' in action && action.change)) return 'readdressed'
  // A replacement adds its member again, unless the cluster has moved on to another version.
  const isOutdated = action.kind === 'replace-member' && all.some(({ kind }) => kind === 'upgrade')
  return isOutdated ? 'wiped' : undefined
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

/**
 * Returns false if the waived machines include the leader, or leave no majority.
 * @param expected The machines that should be voters, although they may not have joined yet.
 */
export function canOthersWork(
  simulation: Simulation,
  waivers: readonly Waiver[],
  expected: readonly string[],
): boolean {
  const causeOf = (name: string) => waivers.find(({ machine }) => machine === name)?.cause
  const { current, voterIds } = simulation.membership
  const { leader } = clusterStatus(listActiveMembers(simulation))
  const joining = expected.filter(
    (name) => !current.members.includes(name) && causeOf(name) === 'cut-off',
  )
  const others = current.voters.filter((name) => causeOf(name) === undefined)
  const size = (voterIds.length || current.voters.length) + joining.length
  return 2 * others.length > size && !(leader && causeOf(leader.machine))
}
