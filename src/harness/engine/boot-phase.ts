// The boot of a cluster elects a leader, lists the members and makes them healthy. A `by` without
// `since` is about the scenario's steps, so it must not be satisfied by what the boot has done.

import { NEVER, type SimTime } from '../../base/time.ts'
import { isHarmful } from '../../world/actions/action-properties.ts'
import type { MachineConfig } from '../../world/config.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { changesMembers } from './member-requests.ts'
import type { RunView } from './run-view.ts'

export interface BootPhase {
  /** The machines that boot by themselves. */
  readonly initial: readonly string[]
  /** The time of the cluster's first election, or `NEVER`. */
  readonly electedAt: SimTime
  /** The time at which a step first booted a spare after that election, or `NEVER`. */
  readonly spareBootedAt: SimTime
  /** The time of the first fault or change of members after that election, or `NEVER`. */
  readonly disturbedAt: SimTime
}

export const startBootPhase = (machines: readonly MachineConfig[]): BootPhase => ({
  initial: machines.flatMap(({ name, bootAt }) => (bootAt === null ? [] : name)),
  electedAt: NEVER,
  spareBootedAt: NEVER,
  disturbedAt: NEVER,
})

/** Returns the phase after one more event, or the same object if the event is irrelevant. */
export function advanceBootPhase(phase: BootPhase, { t, machine, event }: TraceRecord): BootPhase {
  if (phase.electedAt === NEVER) {
    const isElection = event.kind === 'raft.became-leader' && !isDiscoveryHost(machine)
    return isElection ? { ...phase, electedAt: t } : phase
  }
  if (phase.disturbedAt !== NEVER || event.kind !== 'action.applied') return phase
  const { action } = event
  if (isHarmful(action) || changesMembers(action)) return { ...phase, disturbedAt: t }
  const startsSpare =
    (action.kind === 'start' && isEtcd(action.program)) ||
    (action.kind === 'boot' && !phase.initial.includes(action.machine))
  return startsSpare && phase.spareBootedAt === NEVER ? { ...phase, spareBootedAt: t } : phase
}

/** Returns the time of the first step after the election, or `NEVER`. One with `when` counts once it acts. */
export function findFirstStep({ electedAt }: BootPhase, run: RunView): SimTime {
  const timed = run.stepMonitor.index.steps.flatMap(({ at, actions }) =>
    actions.some(({ kind }) => kind === 'trigger') ? [] : at,
  )
  const triggered = run.world.firedTriggers.flatMap(({ dueAt }) => dueAt ?? [])
  return [...timed, ...triggered].reduce(
    (first, at) => (at >= electedAt ? Math.min(first, at) : first),
    NEVER,
  )
}
