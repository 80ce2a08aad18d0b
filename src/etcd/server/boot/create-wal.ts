import { ms } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { RaftPlan, StartingStep } from './state.ts'

/** Timer for the delay between the last start-up fsync and the start of Raft. */
export const RAFT_START_TIMER = 'raft-start'

/** Number of fsyncs before the server starts, as counted with etcd 3.4.23. */
const FSYNCS_ON_FIRST_START = 11
const FSYNCS_ON_RESTART = 8
/** Time to create the files and start Raft, excluding fsyncs. Measured in fixtures/etcd-v2. */
const MIN_START_US = ms(5)
const MAX_START_US = ms(40)

/** Starts the sequence of fsyncs that creates or reopens the WAL and related files. */
export function createStartingStep(plan: RaftPlan, system: System): StartingStep {
  system.disk.sync()
  const syncsLeft = plan.kind === 'restart' ? FSYNCS_ON_RESTART : FSYNCS_ON_FIRST_START
  return { kind: 'starting', plan, syncsLeft }
}

/** On each completed fsync, starts the next one. After the last, schedules the start of Raft. */
export function advanceStartingStep(
  step: StartingStep,
  input: ProgramInput,
  system: System,
): StartingStep {
  if (input.kind !== 'synced') return step
  const syncsLeft = step.syncsLeft - 1
  if (syncsLeft > 0) system.disk.sync()
  else
    system.setTimer(
      RAFT_START_TIMER,
      0,
      system.randomInt('raft-start-time', MIN_START_US, MAX_START_US),
    )
  return { kind: 'starting', plan: step.plan, syncsLeft }
}
