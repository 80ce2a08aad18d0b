import { eventRank, TIMER_EVENT } from '../../sim/kernel/event-priority.ts'
import { type Core, FAULT_TIMER_OWNER } from '../core.ts'
import type { ActiveFault, Fault } from './action.ts'

/** Queue rank of the timers that heal faults. Their serials are the fault numbers. */
const HEAL_TIMERS = eventRank(TIMER_EVENT, FAULT_TIMER_OWNER)

/** Marks a fault as active and, if it has a duration, arms the timer that heals it. */
export function activateFault(core: Core, action: Fault, number: number): void {
  core.faults = [...core.faults, { number, since: core.now, action }]
  const { durationUs } = action
  if (durationUs !== undefined) {
    core.deadlines.arm(HEAL_TIMERS, number, core.now + durationUs, core.cause)
  }
}

/**
 * Removes the matching faults and their timers, and returns them. The caller must undo their
 * effects.
 */
export function deactivateFaults(
  core: Core,
  predicate: (fault: ActiveFault) => boolean,
): readonly ActiveFault[] {
  const matching = core.faults.filter(predicate)
  if (matching.length === 0) return matching
  core.faults = core.faults.filter((fault) => !matching.includes(fault))
  for (const { number } of matching) core.deadlines.disarm(HEAL_TIMERS, number)
  return matching
}

/** Returns true if a fault has neither a duration nor an ID by which to heal it. */
export const isPermanentFault = ({ id, durationUs }: Fault): boolean =>
  id === undefined && durationUs === undefined

export const keepsPoweredOff = ({ action }: ActiveFault, machine: string): boolean =>
  (action.kind === 'stop' || action.kind === 'crash') && action.machine === machine

export const keepsPaused = ({ action }: ActiveFault, machine: string): boolean =>
  action.kind === 'pause' && action.machine === machine

/** Returns true for a pause of the machine, or of a program on it. */
export const isPauseOn = ({ action }: ActiveFault, machine: string): boolean =>
  (action.kind === 'pause' || action.kind === 'pause-program') && action.machine === machine
