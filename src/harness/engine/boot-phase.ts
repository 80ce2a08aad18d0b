// The boot of a cluster elects a leader, lists the members and makes them healthy. A `by` without
// `since` is about the scenario's steps, so it must not be satisfied by what the boot has done.

import { NEVER, type SimTime } from '../../base/time.ts'
import { isHarmful } from '../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { changesMembers } from './reconfigurations.ts'
import type { RunView } from './run-view.ts'

export interface BootPhase {
  /** The time of the cluster's first election, or `NEVER`. */
  readonly electedAt: SimTime
  /** The time of the first fault or change of members after it, or `NEVER`. Earlier events do not count. */
  readonly disturbedAt: SimTime
}

export const BEFORE_ELECTION: BootPhase = { electedAt: NEVER, disturbedAt: NEVER }

/** Returns the phase after one more event, or the same object if the event is irrelevant. */
export function advanceBootPhase(phase: BootPhase, { t, machine, event }: TraceRecord): BootPhase {
  if (phase.electedAt === NEVER) {
    const isElection = event.kind === 'raft.became-leader' && !isDiscoveryHost(machine)
    return isElection ? { ...phase, electedAt: t } : phase
  }
  if (phase.disturbedAt !== NEVER || event.kind !== 'action.applied') return phase
  const disturbs = isHarmful(event.action) || changesMembers(event.action)
  return disturbs ? { ...phase, disturbedAt: t } : phase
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
