import type { MachineEvent } from '../../machine/init/event.ts'
import type { ProcessId, Signal } from '../../sim/host/program.ts'
import { PROCESS, rankOf, TIMER } from '../../sim/kernel/event-priority.ts'
import { processEnded } from '../../sim/network/teardown.ts'
import type { Core } from './core.ts'
import { INIT_PID, type Machine } from './machines.ts'
import type { Process } from './processes.ts'

/** Most ended processes a machine remembers. */
const EXITS_KEPT = 64

/** What a new process is. */
export interface Spawned {
  readonly program: string
  readonly source: string
  readonly options: unknown
  readonly parent: ProcessId
  /** Microseconds until it runs; drawn when absent. */
  readonly delayUs?: number
}

/** Makes a process; it starts after its start time. */
export function spawnProcess(core: Core, machine: Machine, spawned: Spawned): ProcessId {
  const id = core.nextProcess
  core.nextProcess += 1
  const process: Process = {
    id,
    machine: machine.number,
    parent: spawned.parent,
    program: spawned.program,
    source: spawned.source,
    pid: spawned.program === 'init' ? INIT_PID : machine.nextPid,
    options: spawned.options,
    status: 'starting',
    state: undefined,
    code: null,
    signal: null,
  }
  if (spawned.program !== 'init') machine.nextPid += 1
  core.processes.set(id, process)
  const delay = spawned.delayUs ?? drawStartTime(core, machine, spawned.program)
  core.queueProcess(id, core.now + delay, 'start')
  return id
}

function drawStartTime(core: Core, machine: Machine, program: string): number {
  const { from, to } = core.worldConfig.network.startTime
  const key = core.programs.find(program, machine.edition)?.key ?? program
  return core.chance.between(core.chance.stream(`start-time ${key} ${machine.name}`), from, to)
}

/** The process has been loaded: its program begins. */
export function beginProcess(core: Core, id: ProcessId): void {
  const process = core.processes.get(id)
  if (process === undefined || process.status !== 'starting') return
  const event: MachineEvent = { kind: 'process.started', process: id, program: process.program }
  core.tell(process.machine, event)
  const { row, system } = core.faceOf(process)
  const state = row.program.start(system as never, process.options)
  // A program may end itself while it starts.
  if (core.processes.get(id)?.status !== 'starting') return
  process.state = state
  process.status = 'running'
}

/** Ends a process at once: its timers, ports and connections go; its parent learns of it next. */
export function endProcess(
  core: Core,
  process: Process,
  end: { readonly code: number | null; readonly signal: Signal | null },
): void {
  if (process.status === 'ended') return
  const machine = core.machine(process.machine)
  const isServer = machine.listeners.some((listener) => listener.process === process.id)
  stopExisting(core, process, end)
  const { id, program } = process
  const { code, signal } = end
  machine.exits.push({ program, process: id, code, signal, at: core.now })
  if (machine.exits.length > EXITS_KEPT) machine.exits.shift()
  const event: MachineEvent = { kind: 'process.exited', process: id, program, code, signal }
  core.tell(process.machine, event)
  machine.disks.get(process.program)?.leave(process.id)
  processEnded(core.network, core, process.id, isServer)
  core.queueProcess(process.id, core.now, 'end')
}

/** Takes a process out of the world without an event: its machine lost its power. */
export function stopExisting(
  core: Core,
  process: Process,
  end: { readonly code: number | null; readonly signal: Signal | null },
): void {
  process.status = 'ended'
  process.code = end.code
  process.signal = end.signal
  process.state = undefined
  core.deadlines.drop(rankOf(TIMER, process.id))
  const machine = core.machine(process.machine)
  machine.deletedFiles.delete(process.id)
  machine.listeners = machine.listeners.filter((listener) => listener.process !== process.id)
}

/** The end of a process reaches its parent. */
export function reportEnd(core: Core, id: ProcessId): Process | undefined {
  const process = core.processes.get(id)
  if (process === undefined) return undefined
  core.forget(process)
  const { code, signal } = process
  core.handInput(process.parent, { kind: 'exited', process: id, code, signal })
  return process
}

/** Serials of process events that hand over a signal. */
export const SIGTERM = 2
export const SIGINT = 3

/**
 * Sends a signal; a program that does not handle it ends by it. On a paused machine all but SIGKILL
 * waits until it goes on.
 */
export function signalProcess(core: Core, process: Process, signal: Signal): void {
  if (process.status === 'ended') return
  const machine = core.machine(process.machine)
  if (machine.paused && signal !== 'SIGKILL') {
    const serial = signal === 'SIGTERM' ? SIGTERM : SIGINT
    machine.deferred.push({ rank: rankOf(PROCESS, process.id), serial, packet: null })
    return
  }
  const { program } = core.faceOf(process).row
  const isHandled = signal !== 'SIGKILL' && program.handlesSignals === true
  if (isHandled && process.status === 'running')
    core.handInput(process.id, { kind: 'signal', signal })
  else endProcess(core, process, { code: null, signal })
}
