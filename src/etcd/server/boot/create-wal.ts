import { ms } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { RaftPlan, StartingStep } from './state.ts'

/** The timer between the last decision of a boot and the start of Raft. */
export const START_TIMER = 'raft-start'

/** Syncs of the disk before a member's server starts. Counted with etcd 3.4.23. */
const SYNCS_OF_START = 11
const SYNCS_OF_RESTART = 8
/** How long it takes besides to make the files and start Raft. Measured, fixtures/etcd-v2. */
const LEAST_START_US = ms(5)
const MAX_START_US = ms(40)

/** Begins to make the files that Raft needs. */
export function startStep(plan: RaftPlan, system: System): StartingStep {
  system.disk.sync()
  const syncsLeft = plan.kind === 'restart' ? SYNCS_OF_RESTART : SYNCS_OF_START
  return { kind: 'starting', plan, syncsLeft }
}

/** Takes an input meanwhile. */
export function afterInput(step: StartingStep, input: ProgramInput, system: System): StartingStep {
  if (input.kind !== 'written') return step
  const syncsLeft = step.syncsLeft - 1
  if (syncsLeft > 0) system.disk.sync()
  else
    system.setTimer(START_TIMER, 0, system.draw('raft-start-time', LEAST_START_US, MAX_START_US))
  return { kind: 'starting', plan: step.plan, syncsLeft }
}
