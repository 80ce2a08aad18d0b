import { monotonicDelay, TRUE_CLOCK, wallClockAt } from '../../../sim/kernel/clock.ts'
import type { FaultInForce, Action, MachineChange } from '../action.ts'
import type { Core } from '../core.ts'
import type { Machine } from '../machines.ts'
import { crash, pause, powerOn, resume, shutDown, skewClock } from '../power.ts'
import { signalProcess, spawnProcess } from '../process-lifecycle.ts'
import { isForGood, keepsOff, keepsStill, repeal } from './active-faults.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** Takes the power from a machine, in good order or at once. */
export function cutPower(core: Core, does: Of<'stop' | 'crash'>, number: number): void {
  const machine = core.machineNamed(does.machine)
  const wasOff = machine.power === 'off'
  if (does.kind === 'stop') shutDown(core, machine)
  else crash(core, machine, does.disk)
  const isKeptOff = core.faults.some(
    (fault) => fault.number !== number && keepsOff(fault, does.machine),
  )
  // The end of this fault must not boot a machine that is off for another reason.
  if (wasOff && !isKeptOff) repeal(core, (fault) => fault.number === number)
}

/** Boots a machine again, unless another fault keeps it off. */
export function returnPower(core: Core, { machine: name }: Of<'stop' | 'crash'>): void {
  if (core.faults.some((fault) => keepsOff(fault, name))) return
  const machine = core.machineNamed(name)
  if (machine.power === 'off') powerOn(core, machine)
  // It is still shutting down.
  else machine.rebooting = true
}

/** Boots a machine that is off, with what is another on it from now on. */
export function boot(core: Core, machine: Machine, change: MachineChange | null = null): void {
  if (machine.power !== 'off') return
  machine.change = change
  powerOn(core, machine)
}

/** Stops a machine, and boots it when it is off, with what is another on it from then on. */
export function reboot(core: Core, machine: Machine, change: MachineChange | null = null): void {
  machine.change = change
  if (machine.power !== 'off') {
    machine.rebooting = true
    shutDown(core, machine)
  }
  // Without a running init it is off at once; otherwise it boots again when init has ended.
  if (isOff(machine)) {
    machine.rebooting = false
    powerOn(core, machine)
  }
}

const isOff = (machine: Machine): boolean => machine.power === 'off'

const isOn = (machine: Machine): boolean => machine.power === 'on'

/** Lets a machine stand still, if it is on. */
export function beginPause(core: Core, { machine: name }: Of<'pause'>, number: number): void {
  const machine = core.machineNamed(name)
  if (machine.power === 'off') repeal(core, (fault) => fault.number === number)
  else pause(core, machine)
}

/** Lets a machine go on, unless another fault keeps it still. */
export function endPause(core: Core, { machine }: Of<'pause'>): void {
  if (core.faults.some((fault) => keepsStill(fault, machine))) return
  resume(core, core.machineNamed(machine))
}

/** Sets a machine's clock for good, or changes it for as long as the fault is in force. */
export function beginSkew(core: Core, does: Of<'skew'>): void {
  const machine = core.machineNamed(does.machine)
  if (!isForGood(does)) {
    adjustClock(core, machine)
    return
  }
  repeal(core, (fault) => changesClock(fault, machine))
  skewClock(core, machine, does.byUs, does.driftPpm)
  machine.clockAsSet = machine.clock
}

/** Takes back what a fault has done to a machine's clock, its drift of all the time included. */
export function endSkew(core: Core, does: Of<'skew'>): void {
  adjustClock(core, core.machineNamed(does.machine))
}

type SkewInForce = FaultInForce & { readonly does: Of<'skew'> }

const changesClock = (fault: FaultInForce, { name }: Machine): fault is SkewInForce =>
  fault.does.kind === 'skew' && fault.does.machine === name

/** Lets a clock show what it was set to and all that faults add to it. */
function adjustClock(core: Core, machine: Machine): void {
  const { now } = core
  let { driftPpm } = machine.clockAsSet
  let wallClock = wallClockAt(machine.clockAsSet, now, 0)
  for (const { since, does } of core.faults.filter((fault) => changesClock(fault, machine))) {
    const span = now - since
    wallClock += does.byUs + monotonicDelay({ ...TRUE_CLOCK, driftPpm: does.driftPpm }, span) - span
    driftPpm += does.driftPpm
  }
  const possible = Math.max(-MAX_DRIFT_PPM, Math.min(MAX_DRIFT_PPM, driftPpm))
  skewClock(core, machine, wallClock - wallClockAt(machine.clock, now, 0), possible)
}

/** A clock that is wrong by more than a tenth is none. */
const MAX_DRIFT_PPM = 100_000

/** Starts a program without a unit. */
export function startProgram(core: Core, { machine: name, program, env, args }: Of<'start'>): void {
  const machine = core.machineNamed(name)
  if (machine.power === 'off') powerOn(core, machine)
  // A machine that boots has no system yet that could start anything.
  if (!isOn(machine)) return
  const options = { env: new Map(Object.entries(env)), args }
  spawnProcess(core, machine, { program, source: program, options, parent: 0 })
}

/** Signals all processes of a program on a machine. */
export function killProgram(core: Core, { machine, program, signal }: Of<'kill'>): void {
  const { number } = core.machineNamed(machine)
  for (const process of [...core.processes.values()]) {
    if (process.machine !== number || process.program !== program) continue
    signalProcess(core, process, signal)
  }
}
