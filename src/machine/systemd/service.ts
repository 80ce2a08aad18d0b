import { type Micros, NEVER } from '../../base/time.ts'
import type { Signal } from '../../sim/host/program.ts'
import { meetsConditions } from './afterburn.ts'
import { type CommandLine, expandCommand } from './commands.ts'
import type { UnitEvent } from './event.ts'
import { log, type Supervisor, type Unit } from './state.ts'

/** How a start goes: `running` until the program says that it is up, or has ended. */
export type JobProgress = 'done' | 'failed' | 'running'

/** Starts a unit, unless its conditions or its start limit are against it. */
export function startUnit(systemd: Supervisor, unit: Unit): JobProgress {
  const { description, kernelConditions, isQuiet, commands } = unit.definition
  if (hitsStartLimit(unit, systemd.system.monotonic())) {
    log(systemd, `${unit.definition.name}: Start request repeated too quickly.`)
    return failStart(systemd, unit, unit.failure || 'start-limit-hit')
  }
  if (!meetsConditions(kernelConditions, systemd.kernelCommandLine)) {
    log(systemd, `${description} was skipped because no trigger condition checks were met.`)
    return 'done'
  }
  if (commands.length === 0) {
    unit.state = 'active'
    return 'done'
  }
  if (!isQuiet) log(systemd, `Starting ${description}...`)
  unit.failure = ''
  unit.command = 0
  return runCommand(systemd, unit)
}

/** Source: systemd 252 (run), basic/ratelimit.c: a span begins with the first start after the last one. */
function hitsStartLimit(unit: Unit, now: Micros): boolean {
  const { burst, intervalUs } = unit.definition.startLimit
  const { count, sinceUs } = unit.starts
  const isNew = count === 0 || now - sinceUs > intervalUs
  unit.starts = isNew ? { count: 1, sinceUs: now } : { count: count + 1, sinceUs }
  return burst > 0 && intervalUs > 0 && unit.starts.count > burst
}

/** Everything that a start runs, in order. */
const startCommands = ({ preCommands, commands }: Unit['definition']): readonly CommandLine[] => [
  ...preCommands,
  ...commands,
]

function runCommand(systemd: Supervisor, unit: Unit): JobProgress {
  const { definition } = unit
  const { name, type, description, isQuiet, startTimeoutUs } = definition
  const isPreCommand = unit.command < definition.preCommands.length
  const line = startCommands(definition)[unit.command]
  const command = line && expandCommand(line, definition, systemd.files)
  if (command === undefined) {
    log(systemd, `${name}: Failed to load environment files: No such file or directory`)
    log(systemd, `${name}: Failed to run 'start' task: No such file or directory`)
    const progress = failStart(systemd, unit, 'resources')
    const delayUs = restartDelay(unit)
    if (delayUs !== null) scheduleRestart(systemd, unit, delayUs)
    return progress
  }
  unit.process = systemd.launch(
    isPreCommand ? { ...definition, name: '', type: 'oneshot' } : definition,
    command,
  )
  // What init plays itself is no process of the world.
  if (unit.process > 0 && !isPreCommand) {
    const event: UnitEvent = { kind: 'unit.started', unit: name, process: unit.process }
    systemd.system.emit(event)
  }
  if (type === 'notify' || type === 'oneshot' || isPreCommand) {
    unit.state = 'starting'
    const { units, system } = systemd
    if (startTimeoutUs < NEVER) system.setTimer('start-limit', units.indexOf(unit), startTimeoutUs)
    return 'running'
  }
  unit.state = 'active'
  if (!isQuiet) log(systemd, `Started ${description}.`)
  return 'done'
}

function failStart(systemd: Supervisor, unit: Unit, failure: string): 'failed' {
  unit.state = 'failed'
  unit.failure = failure
  log(systemd, `${unit.definition.name}: Failed with result '${failure}'.`)
  log(systemd, `Failed to start ${unit.definition.description}.`)
  return 'failed'
}

/** How long after the end of its run a unit is started again; null for never. */
function restartDelay({ definition, failure }: Unit): Micros | null {
  const { restart, restartSecUs } = definition
  return restart === 'always' || (restart === 'on-failure' && failure !== '') ? restartSecUs : null
}

function scheduleRestart({ units, system }: Supervisor, unit: Unit, inUs: Micros): void {
  unit.state = 'waiting-to-restart'
  if (inUs < NEVER) system.setTimer('restart', units.indexOf(unit), inUs)
}

/** Asks a unit's process to end; `running` until it has. */
export function stopUnit({ system }: Supervisor, unit: Unit): JobProgress {
  // An agent goes on only as long as its unit knows of it.
  if (unit.process <= 0) {
    unit.process = 0
    unit.state = 'inactive'
    return 'done'
  }
  if (unit.state !== 'stopping') system.kill(unit.process, 'SIGTERM')
  unit.state = 'stopping'
  return 'running'
}

/** How a process ended: by its code or by a signal. */
export interface Exit {
  readonly code: number | null
  readonly signal: Signal | null
}

/**
 * Notes that a unit's process has ended; gives how its start or stop went, if one was under way.
 *
 * Source: systemd 252 (run), core/service.c.
 */
export function recordExit(systemd: Supervisor, unit: Unit, exit: Exit): JobProgress {
  const { definition, state, process } = unit
  const { name, description, type, remainsAfterExit, isQuiet } = definition
  const isPreCommand = unit.command < definition.preCommands.length
  const runsToCompletion = type === 'oneshot' || isPreCommand
  const lines = startCommands(definition)
  const ignoresStatus = state === 'stopping' || lines[unit.command]?.mayFail === true
  const isClean = exit.code === 0 || (!runsToCompletion && CLEAN_SIGNALS.has(exit.signal))
  const failure = isClean ? '' : exit.signal === null ? 'exit-code' : 'signal'
  systemd.system.clearTimer('start-limit', systemd.units.indexOf(unit))
  unit.process = 0
  const role = isPreCommand ? 'Control' : 'Main'
  if (!ignoresStatus && !isClean)
    log(systemd, `${name}: ${role} process exited, ${formatExit(exit)}`)
  // It stands there already when the unit took too long.
  unit.failure = ignoresStatus ? '' : unit.failure || failure
  if (unit.failure !== '') log(systemd, `${name}: Failed with result '${unit.failure}'.`)
  const hasCompleted = state === 'starting' && runsToCompletion && unit.failure === ''
  if (hasCompleted && unit.command + 1 < lines.length) {
    unit.command += 1
    return runCommand(systemd, unit)
  }
  unit.state =
    unit.failure !== '' ? 'failed' : hasCompleted && remainsAfterExit ? 'active' : 'inactive'
  const restartInUs = state === 'stopping' || hasCompleted ? null : restartDelay(unit)
  const event: UnitEvent = { kind: 'unit.exited', unit: name, ...exit, restartInUs }
  if (process > 0) systemd.system.emit(event)
  if (hasCompleted && !isQuiet) log(systemd, `Finished ${description}.`)
  if (state === 'starting' && !hasCompleted) log(systemd, `Failed to start ${description}.`)
  if (restartInUs !== null) scheduleRestart(systemd, unit, restartInUs)
  return state === 'starting' && !hasCompleted ? 'failed' : 'done'
}

/** Ends that systemd takes for no failure. Source: systemd 252, systemd.service(5), exit status. */
const CLEAN_SIGNALS: ReadonlySet<Signal | null> = new Set<Signal>(['SIGTERM', 'SIGINT'])
const SIGNAL_NUMBERS = { SIGTERM: 15, SIGINT: 2, SIGKILL: 9 } as const
/** Of those codes that programs here end with. */
const CODE_NAMES: ReadonlyMap<number | null, string> = new Map([
  [1, 'FAILURE'],
  [2, 'INVALIDARGUMENT'],
  [203, 'EXEC'],
])

function formatExit({ code, signal }: Exit): string {
  if (signal !== null) return `code=killed, status=${SIGNAL_NUMBERS[signal]}/${signal.slice(3)}`
  return `code=exited, status=${code}/${CODE_NAMES.get(code) ?? 'n/a'}`
}
