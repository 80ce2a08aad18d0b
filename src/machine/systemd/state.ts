import type { Shown } from '../../base/text/shown.ts'
import type { Micros } from '../../base/time.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import type { Command } from './commands.ts'
import type { Specifiers } from './specifiers.ts'
import type { UnitDefinition } from './unit.ts'

/** The state of one machine's service manager, as plain data. */
export interface Systemd {
  /** Contents by path of the files that are not part of the OS image. */
  readonly files: Map<string, string>
  /** Loaded units, in order of first reference. Timers identify a unit by its index here. */
  readonly units: Unit[]
}

/** The state, together with access to the machine that it manages. */
export interface Supervisor extends Systemd {
  readonly system: InitSystem
  readonly specifiers: Specifiers
  readonly kernelCommandLine: string
  /** Starts a program and returns its process ID, which is negative for an agent. */
  launch(unit: UnitDefinition, command: Command, isPreCommand: boolean): ProcessId
  /** Returns true if a command is known not to fork, so that `Type=forking` waits until its timeout. */
  staysInForeground(unit: UnitDefinition, command: Command): boolean
  /** Applies a unit's `ExecStop=`, or the end of its processes and then its `ExecStopPost=`. */
  cleanUp(unit: UnitDefinition, stage: 'stop' | 'post'): void
}

/**
 * The next step of an *agent*: a program such as coreos-cloudinit that runs inside init because it
 * writes the machine's files and requests jobs. It sleeps, waits for a unit's job, or exits.
 */
export type AgentStep =
  | { readonly kind: 'pause'; readonly inUs: Micros }
  | { readonly kind: 'job'; readonly unit: string }
  | { readonly kind: 'ended'; readonly code: number }

/** Why a run of a unit failed, as systemd names it. `resources` is a command that could not be set up. */
export type UnitFailure = 'exit-code' | 'signal' | 'timeout' | 'resources' | 'start-limit-hit'

export interface Unit {
  /** Replaced by `daemon-reload`. */
  definition: UnitDefinition
  state: 'inactive' | 'starting' | 'active' | 'stopping' | 'waiting-to-restart' | 'failed'
  /** 0 if no process is running. */
  process: ProcessId
  /** Index of the current command, counting `ExecStartPre=` and then `ExecStart=`. */
  command: number
  /** The queued or running job. */
  job: Job | null
  /** The result of the last job. */
  result: JobResult
  /** systemd's result for the last run; null on success. */
  failure: UnitFailure | null
  restarts: number
  /** The current window of the start rate limit. */
  starts: { readonly count: number; readonly sinceUs: Micros }
}

/** A restart job stops the unit and then becomes a start job. */
export interface Job {
  readonly kind: 'start' | 'stop' | 'restart'
  readonly isRunning: boolean
}

/** `dependency` means that a required unit failed to start. */
export type JobResult = 'done' | 'failed' | 'dependency' | 'canceled'

export const isUp = ({ state }: Unit): boolean => state === 'active' || state === 'starting'

/** Searches only the units that are already loaded. */
export const findUnit = ({ units }: Systemd, name: string): Unit | undefined =>
  units.find(({ definition }) => definition.name === name)

/** Writes a journal line with systemd as its source. */
export const log = ({ system }: Supervisor, text: Shown): void => system.logAs('systemd', text)
