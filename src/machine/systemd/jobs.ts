/**
 * A model of systemd's service manager, with the behaviour and journal messages of systemd 252.
 *
 * `loadUnit` merges a unit file and its drop-ins into a `UnitDefinition`. `requestJob` plans a
 * transaction of start, stop and restart jobs (dependencies.ts), and runs each job once its
 * ordering dependencies allow. service.ts starts and stops the processes and applies `Restart=`.
 *
 * The state (`Systemd`) is plain data owned by the machine's init program (`../init`), which calls
 * the `handle...` functions below when a process becomes ready or exits, or a timer fires. Only
 * services run anything; targets and other unit types just carry dependencies.
 */

import { assertDefined } from '../../base/assert.ts'
import { type Shown, shown } from '../../base/text/shown.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import { findCycle, isRequiredBy, planJobs, type Transaction, waitsFor } from './dependencies.ts'
import { type Exit, recordExit, startUnit, stopUnit } from './service.ts'
import { isUp, type Job, type JobResult, log, type Supervisor, type Unit } from './state.ts'

/**
 * Queues a job and the jobs that it pulls in, and runs those that are not blocked. `Unit.job` is
 * set until the job finishes; `Unit.result` then has its result.
 *
 * @returns systemd's error message if the request is rejected.
 */
export function requestJob(
  systemd: Supervisor,
  kind: Job['kind'],
  name: string,
): Shown | undefined {
  const transaction: Transaction = new Map()
  const problem = planJobs(systemd, transaction, kind, name)
  if (problem !== undefined) return problem.message
  for (const [unit, kinds] of transaction) queueJob(unit, kinds.at(-1) ?? kind)
  breakCycles(systemd, name)
  runJobs(systemd)
  return undefined
}

function queueJob(unit: Unit, kind: Job['kind']): void {
  const pending = unit.job?.kind
  const isRedundant = kind === 'start' ? isUp(unit) : kind === 'stop' && unit.state === 'inactive'
  if (pending === undefined && isRedundant) unit.result = 'done'
  else if (pending !== kind && !(pending === 'restart' && kind === 'start')) {
    unit.job = { kind, isRunning: false }
  }
}

/**
 * Deletes one job from each ordering cycle: never the requested one, and preferably one that no
 * other job requires.
 *
 * Departure: systemd rejects the request if every job in the cycle is required.
 * See `required-ordering-cycle` in docs/fidelity.md.
 */
function breakCycles(systemd: Supervisor, name: string): void {
  const { units } = systemd
  // Terminates because each iteration deletes a job.
  for (let cycle = findCycle(units); cycle.length > 0; cycle = findCycle(units)) {
    const others = cycle.filter(({ definition }) => definition.name !== name)
    const isOptional = (unit: Unit) =>
      !units.some((other) => other.job && isRequiredBy(unit, other))
    const victim = assertDefined(
      others.find(isOptional) ?? others[0],
      'a cycle has at least two jobs',
    )
    // systemd reports the cycle under the name of its last unit.
    const from = assertDefined(cycle.at(-1), 'a cycle has at least two jobs')
    for (const [position, unit] of cycle.entries()) {
      const found = position === 0 ? 'ordering cycle' : 'dependency'
      log(systemd, shown`${from.definition.name}: Found ${found} on ${unit.definition.name}/start`)
    }
    const { name: lost } = victim.definition
    const end = shown`deleted to break ordering cycle starting with ${from.definition.name}/start`
    log(systemd, shown`${lost}: Job ${lost}/start ${end}`)
    victim.job = null
    victim.result = 'canceled'
  }
}

/** Runs queued jobs until all that remain are running or blocked. */
function runJobs(systemd: Supervisor): void {
  const { units } = systemd
  for (;;) {
    const unit = units.find(
      (unit) => isRunnable(unit) && !units.some((other) => waitsFor(unit, other)),
    )
    if (unit === undefined || unit.job === null) return
    unit.job = { ...unit.job, isRunning: true }
    const progress = unit.job.kind === 'start' ? startUnit(systemd, unit) : stopUnit(systemd, unit)
    if (progress !== 'running') finishJob(systemd, unit, progress)
  }
}

/** A start job waits until the previous process has exited and `RestartSec=` has elapsed. */
function isRunnable({ job, state }: Unit): boolean {
  if (job === null || job.isRunning) return false
  return job.kind !== 'start' || (state !== 'stopping' && state !== 'waiting-to-restart')
}

/**
 * Completes the unit's job, if any. A failure also fails the start jobs of units that require it.
 */
function finishJob(systemd: Supervisor, unit: Unit, result: JobResult): void {
  const { job } = unit
  if (job === null) return
  unit.job = job.kind === 'restart' ? { kind: 'start', isRunning: false } : null
  unit.result = result
  if (result === 'done') return
  for (const other of systemd.units) {
    if (other.job?.kind !== 'start' || !isRequiredBy(unit, other)) continue
    const { name, description } = other.definition
    log(systemd, shown`Dependency failed for ${description}.`)
    log(systemd, shown`${name}: Job ${name}/start failed with result 'dependency'.`)
    finishJob(systemd, other, 'dependency')
  }
}

/** Handles the readiness notification (`READY=1`) of a `Type=notify` service. */
export function handleReady(systemd: Supervisor, process: ProcessId): void {
  const unit = systemd.units.find((unit) => unit.process === process)
  if (unit?.state !== 'starting' || unit.definition.type !== 'notify') return
  unit.state = 'active'
  systemd.system.clearTimer('start-timeout', systemd.units.indexOf(unit))
  log(systemd, shown`Started ${unit.definition.description}.`)
  finishJob(systemd, unit, 'done')
  runJobs(systemd)
}

/** Handles the exit of a unit's process, and runs the jobs that this unblocks. */
export function handleExit(systemd: Supervisor, process: ProcessId, exit: Exit): void {
  const unit = systemd.units.find((unit) => unit.process === process)
  if (unit === undefined) return
  const progress = recordExit(systemd, unit, exit)
  if (progress === 'running') return
  if (unit.job?.isRunning === true) finishJob(systemd, unit, progress)
  // Unlike `Requires=`, `BindsTo=` also propagates an exit that no job caused.
  const isUnexpected = unit.job === null && !isUp(unit)
  const { name } = unit.definition
  const bound = systemd.units.filter(({ definition }) => definition.bindsTo.includes(name))
  for (const { definition } of isUnexpected ? bound : []) {
    requestJob(systemd, 'stop', definition.name)
  }
  runJobs(systemd)
}

/** Handles the expiry of `TimeoutStartSec=` for the unit at `position` in `systemd.units`. */
export function handleTimeout(systemd: Supervisor, position: number): void {
  const unit = systemd.units[position]
  if (unit?.state !== 'starting') return
  const text = shown`${unit.definition.name}: start operation timed out. Terminating.`
  log(systemd, text)
  unit.failure = 'timeout'
  if (unit.process > 0) systemd.system.kill(unit.process, 'SIGTERM')
  else handleExit(systemd, unit.process, { code: null, signal: 'SIGTERM' })
}

/** Handles the expiry of `RestartSec=` for the unit at `position` in `systemd.units`. */
export function handleRestart(systemd: Supervisor, position: number): void {
  const unit = systemd.units[position]
  if (unit?.state !== 'waiting-to-restart') return
  const { name } = unit.definition
  unit.restarts += 1
  unit.state = 'inactive'
  log(systemd, shown`${name}: Scheduled restart job, restart counter is at ${unit.restarts}.`)
  requestJob(systemd, 'restart', name)
}
