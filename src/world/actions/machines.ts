import { TRUE_CLOCK, toMonotonicDelay, wallClockAt } from '../../sim/kernel/clock.ts'
import type { Core } from '../core.ts'
import type { Machine } from '../machines.ts'
import {
  crashMachine,
  failRequest,
  pauseMachine,
  powerOn,
  powerOnWhenOff,
  resumeMachine,
  shutDown,
  skewClock,
} from '../power.ts'
import { listProcesses, signalProcess, spawnProcess } from '../processes/process-lifecycle.ts'
import type { Action, ActiveFault, MachineChange } from './action.ts'
import {
  deactivateFaults,
  isHealedBy,
  isMeantToLast,
  isPermanentFault,
  keepsPaused,
  keepsPoweredOff,
  recordEarlyEnd,
  removeFaults,
} from './active-faults.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** Powers a machine off, by a clean shutdown or a crash. */
export function cutPower(core: Core, action: Of<'stop' | 'crash'>, number: number): void {
  const machine = core.machineByName(action.machine)
  const wasOff = machine.power === 'off'
  if (action.kind === 'stop') shutDown(core, machine)
  else crashMachine(core, machine, action.disk)
  const isKeptOff = core.faults.some(
    (fault) => fault.number !== number && keepsPoweredOff(fault, action.machine),
  )
  // Healing this fault must not boot a machine that was off for another reason.
  if (wasOff && !isKeptOff && !isMeantToLast(action))
    deactivateFaults(core, (fault) => fault.number === number)
}

/** Boots a machine again, unless another fault keeps it powered off. */
export function restorePower(core: Core, { machine: name }: Of<'stop' | 'crash'>): void {
  if (isProlonged(core, (fault) => keepsPoweredOff(fault, name))) return
  powerOnWhenOff(core, core.machineByName(name))
}

/**
 * Returns true if other active faults prolong an outage that would otherwise end now. Also counts
 * that as an effect of each of those faults.
 */
function isProlonged(core: Core, continues: (fault: ActiveFault) => boolean): boolean {
  const others = core.faults.filter(continues)
  for (const { number } of others) core.effects.count(number)
  return others.length > 0
}

/** Boots a machine with an optional configuration change. Has no effect unless it is off or shutting down. */
export function bootMachine(
  core: Core,
  machine: Machine,
  change: MachineChange | null = null,
): void {
  if (machine.power !== 'off' && machine.shutdown === null) return
  machine.change = change
  powerOnWhenOff(core, machine)
}

/** Shuts a machine down, then boots it with an optional configuration change. */
export function rebootMachine(
  core: Core,
  machine: Machine,
  change: MachineChange | null = null,
): void {
  machine.change = change
  shutDown(core, machine)
  powerOnWhenOff(core, machine)
}

const isOn = (machine: Machine): boolean => machine.power === 'on'

/** Pauses a machine. If the machine is off, discards the fault. */
export function startPause(core: Core, { machine: name }: Of<'pause'>, number: number): void {
  const machine = core.machineByName(name)
  if (machine.power === 'off') deactivateFaults(core, (fault) => fault.number === number)
  else pauseMachine(core, machine)
}

/** Resumes a machine, unless another fault keeps it paused. */
export function endPause(core: Core, { machine }: Of<'pause'>): void {
  if (isProlonged(core, (fault) => keepsPaused(fault, machine))) return
  resumeMachine(core, core.machineByName(machine))
}

/** Applies a clock skew, either permanently or for as long as the fault is active. */
export function startSkew(core: Core, action: Of<'clock-skew'>, number: number): void {
  const machine = core.machineByName(action.machine)
  if (!isPermanentFault(action)) {
    adjustClock(core, machine)
    return
  }
  // The skew becomes part of the base clock. It is no active fault, but lasts until `resetClocks`.
  removeFaults(core, (fault) => changesClock(fault, machine))
  recordSkewEnds(core, (skew) => skew.number !== number && skew.action.machine === machine.name)
  skewClock(core, machine, action.byUs, action.driftPpm)
  machine.baseClock = machine.clock
}

/** Undoes a clock skew, including the drift accumulated while it was active. */
export function endSkew(core: Core, action: Of<'clock-skew'>): void {
  adjustClock(core, core.machineByName(action.machine))
}

/**
 * Undoes the clock skews that have neither a name nor a duration. Those are not in `core.faults`,
 * so healing the active faults does not end them.
 */
export function resetClocks(core: Core, heal: Of<'heal'>): void {
  recordSkewEnds(core, ({ action }) => isHealedBy(heal, action))
  const lasting = core.effects.all.flatMap(({ action, endedAt }) =>
    action.kind === 'clock-skew' && endedAt === null && isPermanentFault(action)
      ? action.machine
      : [],
  )
  for (const machine of core.machines) {
    if (machine.baseClock === TRUE_CLOCK || lasting.includes(machine.name)) continue
    machine.baseClock = TRUE_CLOCK
    adjustClock(core, machine)
  }
}

type ActiveSkew = ActiveFault & { readonly action: Of<'clock-skew'> }

/** Records the end of the matching skews that have not ended, whether they are permanent or not. */
function recordSkewEnds(core: Core, matches: (skew: ActiveSkew) => boolean): void {
  for (const [index, { action, at, endedAt }] of core.effects.all.entries()) {
    if (action.kind !== 'clock-skew' || endedAt !== null) continue
    const skew = { number: index + 1, since: at, action }
    if (matches(skew)) recordEarlyEnd(core, skew)
  }
}

const changesClock = (fault: ActiveFault, { name }: Machine): fault is ActiveSkew =>
  fault.action.kind === 'clock-skew' && fault.action.machine === name

/** Recomputes a clock from its base setting and all active skew faults. */
function adjustClock(core: Core, machine: Machine): void {
  const { now } = core
  let { driftPpm } = machine.baseClock
  let wallClock = wallClockAt(machine.baseClock, now, 0)
  for (const { since, action } of core.faults.filter((fault) => changesClock(fault, machine))) {
    const elapsedUs = now - since
    wallClock +=
      action.byUs +
      toMonotonicDelay({ ...TRUE_CLOCK, driftPpm: action.driftPpm }, elapsedUs) -
      elapsedUs
    driftPpm += action.driftPpm
  }
  const clampedPpm = Math.max(-MAX_DRIFT_PPM, Math.min(MAX_DRIFT_PPM, driftPpm))
  skewClock(core, machine, wallClock - wallClockAt(machine.clock, now, 0), clampedPpm)
}

/** Drift is capped at 10%. */
const MAX_DRIFT_PPM = 100_000

/** Starts a program without a systemd unit. */
export function startProgram(core: Core, action: Of<'start'>): void {
  const { program, env, args, etcdVersion } = action
  const machine = core.machineByName(action.machine)
  // A later start with these settings is not that step.
  const { stepName: _, ...settings } = action
  machine.lastStart = settings
  if (machine.power === 'off') powerOn(core, machine)
  // A machine that is still booting cannot start programs.
  if (!isOn(machine)) return
  const options = { env: new Map(Object.entries(env)), args }
  spawnProcess(core, machine, { program, source: program, options, parent: 0, etcdVersion })
}

/** Starts the program of a machine's last `start` action again, unless it is running. */
export function respawnProgram(core: Core, action: Of<'respawn'>): void {
  const machine = core.machineByName(action.machine)
  const { lastStart } = machine
  if (lastStart === null || !isOn(machine)) return
  const isRunning = listProcesses(core, machine).some(
    ({ program }) => program === lastStart.program,
  )
  if (!isRunning) startProgram(core, lastStart)
}

/** The exit code that a shell reports after SIGKILL. */
export const KILLED_EXIT_CODE = 137

/** Sends a signal to every process of a program on a machine. */
export function killProgram(core: Core, { machine, program, signal }: Of<'kill'>): void {
  const { number } = core.machineByName(machine)
  for (const process of [...core.processes.values()]) {
    if (process.machine !== number || process.program !== program) continue
    if (signal === 'SIGKILL' && process.status !== 'ended')
      failRequest(core, process, KILLED_EXIT_CODE, 'Killed\n')
    signalProcess(core, process, signal)
  }
}

/**
 * Copies a directory, and removes the original for `move-dir`. A process that is using a moved
 * directory keeps its open files. Departure: that process's later writes do not reach the new
 * directory. See `moved-data-dir` in docs/fidelity.md.
 */
export function copyDirectory(core: Core, action: Of<'move-dir' | 'copy-dir'>): void {
  const machine = core.machineByName(action.machine)
  const isMove = action.kind === 'move-dir'
  for (const disk of machine.disks.values()) {
    for (const owner of isMove ? disk.findLockOwners(action.from) : []) {
      machine.deletedFiles.set(owner, disk.clone())
      disk.releaseProcess(owner)
    }
    disk.copyDirectory(action.from, action.to, isMove)
  }
  core.replays.forget(machine.name, action.to)
}

/** Installs a version of etcd, and restarts the machine's etcd processes on it. */
export function upgradeEtcd(core: Core, { machine: name, etcdVersion }: Of<'upgrade'>): void {
  const machine = core.machineByName(name)
  machine.etcdVersion = etcdVersion
  machine.isUpgraded = true
  if (machine.lastStart !== null) machine.lastStart = { ...machine.lastStart, etcdVersion }
  for (const process of [...core.processes.values()]) {
    if (
      process.machine !== machine.number ||
      process.program !== 'etcd' ||
      process.status === 'ended' ||
      process.etcdVersion === etcdVersion
    )
      continue
    if (process.parent === 0) {
      process.restartsOnExit = true
      signalProcess(core, process, 'SIGTERM')
    } else core.deliverInput(process.parent, { kind: 'restart-requested', process: process.id })
  }
}
