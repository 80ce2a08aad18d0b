import type { Micros } from '../../base/time.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import type { Command } from './commands.ts'
import type { Specifiers } from './specifiers.ts'
import type { UnitDefinition } from './unit.ts'

/** systemd of one machine, as plain data. Owned by init. */
export interface Systemd {
  /** Path to content, of everything on the machine that was not shipped with it. */
  readonly files: Map<string, string>
  /** Every unit that was named so far, in that order. */
  readonly units: Unit[]
}

/** systemd at work: its state, and the machine that it acts on. */
export interface Supervisor extends Systemd {
  readonly system: InitSystem
  readonly specifiers: Specifiers
  readonly kernelCommandLine: string
  /** Begins a program; gives its process. */
  launch(unit: UnitDefinition, command: Command): ProcessId
}

/**
 * What a program does next that init plays itself, since it writes files of the machine and asks for
 * jobs: it waits for a time or for a unit's job, or has ended.
 */
export type AgentStep =
  | { readonly kind: 'pause'; readonly inUs: Micros }
  | { readonly kind: 'job'; readonly unit: string }
  | { readonly kind: 'ended'; readonly code: number }

/** A unit that is loaded. */
export interface Unit {
  /** Replaced when systemd reads its units again. */
  definition: UnitDefinition
  state: 'inactive' | 'starting' | 'active' | 'stopping' | 'waiting-to-restart' | 'failed'
  /** 0 when none runs. */
  process: ProcessId
  /** Which of its commands runs, from 0. */
  command: number
  /** What is being done with it; null for nothing. */
  job: Job | null
  /** How its last job ended. */
  result: JobResult
  /** Why its last run failed, in systemd's word; empty when it did not. */
  failure: string
  restarts: number
  /** Starts since a moment, for the limit. */
  starts: { readonly count: number; readonly sinceUs: Micros }
}

/** A restart is a stop that is followed by a start. */
export interface Job {
  readonly kind: 'start' | 'stop' | 'restart'
  readonly isRunning: boolean
}

/** `dependency`: a unit that it requires did not start. */
export type JobResult = 'done' | 'failed' | 'dependency' | 'canceled'

/** True for a unit that another start would not change. */
export const isUp = ({ state }: Unit): boolean => state === 'active' || state === 'starting'

/** The unit of this name, if it was named before. */
export const findUnit = ({ units }: Systemd, name: string): Unit | undefined =>
  units.find(({ definition }) => definition.name === name)

/** Writes a line of systemd's own into the journal. */
export const log = ({ system }: Supervisor, text: string): void => system.logAs('systemd', text)
