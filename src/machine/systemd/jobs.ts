import { present } from '../../base/assert.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import { findCycle, isRequiredBy, planJobs, type Transaction, waitsFor } from './dependencies.ts'
import { type Exit, recordExit, startUnit, stopUnit } from './service.ts'
import { isUp, type Job, type JobResult, log, type Supervisor, type Unit } from './state.ts'

/**
 * Asks for a unit to be started, stopped or restarted, with all that this does to others, and sets to
 * work what waits for nothing. The unit has the job until it has ended, and then its result.
 *
 * @returns Why systemd refuses, in its own words; undefined when it does not.
 *
 * Source: systemd 252 (run), core/manager.c, manager_add_job.
 */
export function requestJob(
  systemd: Supervisor,
  kind: Job['kind'],
  name: string,
): string | undefined {
  const transaction: Transaction = new Map()
  const problem = planJobs(systemd, transaction, kind, name)
  if (problem !== undefined) return problem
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
 * Gives up jobs that wait for one another in a circle, one of each: not the one that was asked for, and
 * rather one that nothing requires.
 *
 * Departure: where all are required, systemd refuses the request.
 */
function breakCycles(systemd: Supervisor, name: string): void {
  const { units } = systemd
  // Each round takes a job away.
  for (let cycle = findCycle(units); cycle.length > 0; cycle = findCycle(units)) {
    const others = cycle.filter(({ definition }) => definition.name !== name)
    const isOptional = (unit: Unit) =>
      !units.some((other) => other.job && isRequiredBy(unit, other))
    const victim = present(others.find(isOptional) ?? others[0], 'a circle has two jobs')
    // From the last one on, which waits for the first.
    const from = present(cycle.at(-1), 'a circle has two jobs')
    for (const [position, unit] of cycle.entries()) {
      const found = position === 0 ? 'ordering cycle' : 'dependency'
      log(systemd, `${from.definition.name}: Found ${found} on ${unit.definition.name}/start`)
    }
    const { name: lost } = victim.definition
    const end = `deleted to break ordering cycle starting with ${from.definition.name}/start`
    log(systemd, `${lost}: Job ${lost}/start ${end}`)
    victim.job = null
    victim.result = 'canceled'
  }
}

/** Sets every job to work that waits for no other, again whenever one has ended. */
function runJobs(systemd: Supervisor): void {
  const { units } = systemd
  // Each round sets a waiting job to work, or is the last; a restart comes twice.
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

/** A start waits for the end of the process before, and of the pause before the next one. */
function isRunnable({ job, state }: Unit): boolean {
  if (job === null || job.isRunning) return false
  return job.kind !== 'start' || (state !== 'stopping' && state !== 'waiting-to-restart')
}

/** Ends the job that is under way, if one is; those that require a unit that did not start fail with it. */
function finishJob(systemd: Supervisor, unit: Unit, result: JobResult): void {
  const { job } = unit
  if (job === null) return
  unit.job = job.kind === 'restart' ? { kind: 'start', isRunning: false } : null
  unit.result = result
  if (result === 'done') return
  for (const other of systemd.units) {
    if (other.job?.kind !== 'start' || !isRequiredBy(unit, other)) continue
    const { name, description } = other.definition
    log(systemd, `Dependency failed for ${description}.`)
    log(systemd, `${name}: Job ${name}/start failed with result 'dependency'.`)
    finishJob(systemd, other, 'dependency')
  }
}

/** A unit's process says that it is up. */
export function handleReady(systemd: Supervisor, process: ProcessId): void {
  const unit = systemd.units.find((unit) => unit.process === process)
  if (unit?.state !== 'starting' || unit.definition.type !== 'notify') return
  unit.state = 'active'
  systemd.system.clearTimer('start-limit', systemd.units.indexOf(unit))
  log(systemd, `Started ${unit.definition.description}.`)
  finishJob(systemd, unit, 'done')
  runJobs(systemd)
}

/** A unit's process has ended: the unit goes on with its next command, starts again later, or is over. */
export function handleExit(systemd: Supervisor, process: ProcessId, exit: Exit): void {
  const unit = systemd.units.find((unit) => unit.process === process)
  if (unit === undefined) return
  const progress = recordExit(systemd, unit, exit)
  if (progress === 'running') return
  if (unit.job?.isRunning === true) finishJob(systemd, unit, progress)
  // `BindsTo=`: an end that no job has asked for ends others, too.
  const isUnexpected = unit.job === null && !isUp(unit)
  const { name } = unit.definition
  const bound = systemd.units.filter(({ definition }) => definition.bindsTo.includes(name))
  for (const { definition } of isUnexpected ? bound : []) {
    requestJob(systemd, 'stop', definition.name)
  }
  runJobs(systemd)
}

/** The time is over in which a unit had to be up. */
export function handleTimeout(systemd: Supervisor, position: number): void {
  const unit = systemd.units[position]
  if (unit?.state !== 'starting') return
  const text = `${unit.definition.name}: start operation timed out. Terminating.`
  log(systemd, text)
  unit.failure = 'timeout'
  if (unit.process > 0) systemd.system.kill(unit.process, 'SIGTERM')
  else handleExit(systemd, unit.process, { code: null, signal: 'SIGTERM' })
}

/** The pause before a restart is over. */
export function handleRestart(systemd: Supervisor, position: number): void {
  const unit = systemd.units[position]
  if (unit?.state !== 'waiting-to-restart') return
  const { name } = unit.definition
  unit.restarts += 1
  unit.state = 'inactive'
  log(systemd, `${name}: Scheduled restart job, restart counter is at ${unit.restarts}.`)
  requestJob(systemd, 'restart', name)
}
