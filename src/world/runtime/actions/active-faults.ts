import { rankOf, TIMER } from '../../../sim/kernel/event-priority.ts'
import type { Fault, FaultInForce } from '../action.ts'
import { type Core, OUTSIDE } from '../core.ts'

/** Deadlines of faults; their serials are the faults' numbers. */
const ENDS = rankOf(TIMER, OUTSIDE)

/** Puts a fault in force, and sees to its end if it has one. */
export function enforce(core: Core, does: Fault): FaultInForce {
  core.faultsBegun += 1
  const fault = { number: core.faultsBegun, since: core.now, does }
  core.faults = [...core.faults, fault]
  const { lastsUs } = does
  if (lastsUs !== undefined) {
    core.deadlines.arm(ENDS, fault.number, core.now + lastsUs, core.cause)
  }
  return fault
}

/** Takes faults out of force, each with its end; what they have done is for the caller to undo. */
export function repeal(
  core: Core,
  violationExpected: (fault: FaultInForce) => boolean,
): readonly FaultInForce[] {
  const meant = core.faults.filter(violationExpected)
  if (meant.length === 0) return meant
  core.faults = core.faults.filter((fault) => !meant.includes(fault))
  for (const { number } of meant) core.deadlines.disarm(ENDS, number)
  return meant
}

/** Whether a fault has neither an end nor a name by which it could be healed. */
export const isForGood = ({ id, lastsUs }: Fault): boolean =>
  id === undefined && lastsUs === undefined

/** Whether a fault keeps a machine without power. */
export const keepsOff = ({ does }: FaultInForce, machine: string): boolean =>
  (does.kind === 'stop' || does.kind === 'crash') && does.machine === machine

/** Whether a fault keeps a machine's processes still. */
export const keepsStill = ({ does }: FaultInForce, machine: string): boolean =>
  does.kind === 'pause' && does.machine === machine
