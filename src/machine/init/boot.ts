import { seconds } from '../../base/time.ts'
import { unreachable } from '../../base/unreachable.ts'
import type { ProcessId, Program, ProgramInput, StartOptions } from '../../sim/host/program.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import { beginRun, type CloudinitRun, continueRun } from '../cloudinit/run.ts'
import type { UserDataSource } from '../cloudinit/user-data-source.ts'
import { runIgnition } from '../ignition/run.ts'
import { kernelCommandLine, METADATA_UNIT } from '../systemd/afterburn.ts'
import type { Command } from '../systemd/commands.ts'
import {
  handleExit,
  handleReady,
  handleRestart,
  handleTimeout,
  requestJob,
} from '../systemd/jobs.ts'
import { legacyDropIns } from '../systemd/shipped-units.ts'
import { type AgentStep, findUnit, type Supervisor, type Systemd } from '../systemd/state.ts'
import type { UnitDefinition } from '../systemd/unit.ts'
import { continueMetadata, type MetadataRun } from './metadata.ts'
import { startProgram } from './programs.ts'

/** What init of a machine is started with at each power-on. */
export interface InitOptions extends StartOptions {
  /** 32 lowercase hexadecimal digits, as those of `bootId`. */
  readonly machineId: string
  readonly bootId: string
  /** Who makes the machine of its user-data: coreos-cloudinit on every boot, or Ignition on the first. */
  readonly setUpBy: 'cloudinit' | 'ignition'
  /** Whether fleet is that of the images whose etcd is 0.4, until April 2015. */
  readonly hasOldFleet: boolean
  /** Those of one unit are asked together: the first of them that is there is taken. */
  readonly sources: readonly UserDataSource[]
}

/** The first process of a machine: systemd, and what sets the machine up. */
interface InitState extends Systemd {
  readonly options: InitOptions
  /** Programs that init plays itself; that of position n has the process -1 - n. */
  readonly agents: Agent[]
  /** Shutting down: the machine goes off once no unit runs. */
  isLeaving: boolean
}

interface Agent {
  readonly run: CloudinitRun | MetadataRun | IgnitionRun
  /** Null: it goes on at once. */
  waits: AgentStep | null
}

interface IgnitionRun {
  readonly kind: 'ignition'
  /** From 1. */
  attempt: number
}

/** systemd's DefaultTimeoutStopSec. */
const STOP_LIMIT = seconds(90)

/**
 * A machine from power-on until it is off. Ignition sets it up before its first start of units
 * (ignition/run.ts); coreos-cloudinit is itself a unit, at every boot (cloudinit/run.ts). systemd
 * starts what is enabled and what the user-data have it start (systemd/jobs.ts).
 */
export const INIT: Program<InitState, InitOptions, InitSystem> = {
  name: 'init',
  timers: ['restart', 'stop-limit', 'agent', 'start-limit'],
  handlesSignals: true,
  start(system, options) {
    const kept = system.disk.value('files') as { entries: readonly [string, string][] } | undefined
    const files = new Map(kept?.entries)
    if (options.hasOldFleet) {
      for (const [path, text] of legacyDropIns(system.wallClock())) files.set(path, text)
    }
    const state: InitState = { options, files, units: [], agents: [], isLeaving: false }
    const systemd = supervisorOf(state, system)
    if (options.setUpBy === 'ignition' && kept === undefined) {
      state.agents.push({ run: { kind: 'ignition', attempt: 0 }, waits: null })
    } else startUnits(options, systemd)
    continueAgents(state, systemd)
    return state
  },
  handle(state, input, system) {
    const systemd = supervisorOf(state, system)
    handleInput(state, input, systemd)
    if (!state.isLeaving) continueAgents(state, systemd)
    else if (state.units.every(({ process }) => process === 0)) system.exit(0)
  },
  clone: (state) => ({
    ...state,
    files: new Map(state.files),
    units: state.units.map((unit) => ({ ...unit })),
    agents: state.agents.map(({ run, waits }) => ({ run: { ...run }, waits })),
  }),
}

/** Kernels of the images that ran etcd 0.4 and etcd 3.4. */
const KERNELS = { cloudinit: '3.15.8+', ignition: '5.10.43-flatcar' } as const

function supervisorOf(state: InitState, system: InitSystem): Supervisor {
  const { files, units, options } = state
  const { machineId, bootId, setUpBy, sources } = options
  return {
    files,
    units,
    system,
    specifiers: { machineId, bootId, hostname: system.machine, kernel: KERNELS[setUpBy] },
    kernelCommandLine: kernelCommandLine(sources[0]?.type ?? ''),
    launch: (unit, command) => launch(state, unit, command, system),
  }
}

/** Starts what is enabled, and coreos-cloudinit for each kind of datasource: nothing orders the two. */
function startUnits({ setUpBy, sources }: InitOptions, systemd: Supervisor): void {
  requestJob(systemd, 'start', 'multi-user.target')
  if (setUpBy === 'ignition') return
  // By name, since systemd leaves the order open.
  const units = [...new Set(sources.map(({ unit }) => unit))].sort()
  for (const unit of units) requestJob(systemd, 'start', unit)
}

/**
 * Begins a unit's command: as an agent what concerns the machine itself, all else as a process of the
 * world.
 */
function launch(
  { agents, files, options }: InitState,
  unit: UnitDefinition,
  command: Command,
  system: InitSystem,
): ProcessId {
  const { sources } = options
  const { name, type } = unit
  const known = agents.findIndex(({ run }) => run.kind !== 'ignition' && run.unit === name)
  const position = known === -1 ? agents.length : known
  const asked = sources.filter((source) => source.unit === name)
  if (name === METADATA_UNIT) {
    const run = { kind: 'metadata', unit: name, program: command.program, attempt: 1 } as const
    agents[position] = { run, waits: null }
  } else if (asked.length > 0) {
    agents[position] = { run: beginRun(name, position, asked, files), waits: null }
  } else return startProgram(command, { unit, type, files }, system)
  return -1 - position
}

/** Lets every agent go on that waits for nothing more, until all of them wait or have ended. */
function continueAgents(state: InitState, systemd: Supervisor): void {
  const { agents, units, options } = state
  const isFree = ({ run, waits }: Agent, position: number): boolean => {
    const isAlive =
      run.kind === 'ignition' || units.some(({ process }) => process === -1 - position)
    if (waits?.kind !== 'job') return isAlive && waits === null
    return isAlive && findUnit(systemd, waits.unit)?.job === null
  }
  // Each round brings one of them further.
  for (;;) {
    const position = agents.findIndex(isFree)
    const agent = agents[position]
    if (agent === undefined) return
    const step = continueRunOf(agent.run, options, systemd)
    agent.waits = step
    if (step.kind === 'pause') systemd.system.setTimer('agent', position, step.inUs)
    if (step.kind !== 'ended') continue
    const { code } = step
    if (agent.run.kind !== 'ignition') handleExit(systemd, -1 - position, { code, signal: null })
    else if (code === 0) startUnits(options, systemd)
  }
}

function continueRunOf(
  run: Agent['run'],
  { sources }: InitOptions,
  systemd: Supervisor,
): AgentStep {
  switch (run.kind) {
    case 'cloudinit':
      return continueRun(run, systemd)
    case 'metadata':
      return continueMetadata(run, sources[0], systemd)
    case 'ignition':
      run.attempt += 1
      return runIgnition(sources[0], run.attempt, systemd)
    default:
      return unreachable(run)
  }
}

function handleInput(state: InitState, input: ProgramInput, systemd: Supervisor): void {
  const { system, units } = systemd
  if (input.kind === 'ready') handleReady(systemd, input.process)
  else if (input.kind === 'exited') {
    const { process, code, signal } = input
    handleExit(systemd, process, { code, signal })
  } else if (input.kind === 'signal' && !state.isLeaving) {
    state.isLeaving = true
    for (const { definition } of units) requestJob(systemd, 'stop', definition.name)
    system.setTimer('stop-limit', 0, STOP_LIMIT)
  } else if (input.kind === 'timer' && input.timer === 'stop-limit') {
    for (const { process } of units) if (process > 0) system.kill(process, 'SIGKILL')
  } else if (input.kind === 'timer' && !state.isLeaving) {
    const agent = state.agents[input.key]
    if (input.timer === 'restart') handleRestart(systemd, input.key)
    else if (input.timer === 'start-limit') handleTimeout(systemd, input.key)
    else if (agent !== undefined) agent.waits = null
  }
}
