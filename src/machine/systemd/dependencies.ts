import { type Shown, showName, shown } from '../../base/text/shown.ts'
import { imageOf } from '../image/image.ts'
import { idleUnit } from '../image/stock-units.ts'
import { findUnit, isUp, type Job, log, type Supervisor, type Unit } from './state.ts'
import { type LoadError, loadUnit } from './unit.ts'

/** The jobs that one request pulls in, in the order found. A unit's last job is the one queued. */
export type Transaction = Map<Unit, readonly Job['kind'][]>

/** Why a request is rejected, and systemd's message. */
interface Rejection {
  readonly kind: 'invalid-name' | 'not-found' | 'masked' | 'bad-setting'
  readonly message: Shown
}

/**
 * Adds a job and the jobs that it pulls in to a transaction. A start also starts the unit's
 * `Requires=`, `BindsTo=` and `Wants=`, and stops its `Conflicts=`. A stop or restart propagates to
 * the units that require this one.
 *
 * @returns The rejection if the unit, or one that it requires, is missing or invalid.
 *
 * Source: systemd 252, systemd.unit(5).
 */
export function planJobs(
  systemd: Supervisor,
  transaction: Transaction,
  kind: Job['kind'],
  name: string,
): Rejection | undefined {
  if (!/.\.[a-z]+$/.test(name))
    return { kind: 'invalid-name', message: shown`Unit name ${showName(name)} is not valid.` }
  const unit = findUnit(systemd, name) ?? readUnit(systemd, name)
  if (unit === undefined)
    return { kind: 'not-found', message: shown`Unit ${showName(name)} not found.` }
  const { loadError, requires, wants } = unit.definition
  if (loadError !== null && kind !== 'stop') return toRejection(unit.definition.name, loadError)
  const planned = transaction.get(unit) ?? []
  // A planned restart already includes a start.
  if (planned.includes(kind) || (kind === 'start' && planned.at(-1) === 'restart')) return undefined
  transaction.set(unit, [...planned, kind])
  const involved = systemd.units.filter((other) => isUp(other) || transaction.has(other))
  for (const other of involved) {
    const { name: another } = other.definition
    if (kind !== 'start' && isRequiredBy(unit, other)) planJobs(systemd, transaction, kind, another)
    if (kind !== 'stop' && areInConflict(unit, other))
      planJobs(systemd, transaction, 'stop', another)
  }
  if (kind === 'stop') return undefined
  for (const other of requires) {
    const problem = planJobs(systemd, transaction, 'start', other)
    if (problem === undefined) continue
    if (imageOf(systemd.files).dropsIncompleteJobs) {
      transaction.delete(unit)
      // Departure: systemd logs this only at the level debug.
      log(systemd, shown`${showName(name)}: Cannot add dependency job: ${problem.message}`)
    }
    return problem
  }
  for (const other of wants) {
    const problem = planJobs(systemd, transaction, 'start', other)
    // systemd logs nothing for a wanted unit that is missing or masked.
    if (problem?.kind !== 'bad-setting') continue
    log(systemd, shown`${showName(other)}: Cannot add dependency job, ignoring: ${problem.message}`)
  }
  return undefined
}

const toRejection = (name: string, { kind, message }: LoadError): Rejection =>
  kind === 'masked'
    ? { kind, message }
    : { kind: 'bad-setting', message: shown`Unit ${showName(name)} has a bad unit file setting.` }

const areInConflict = ({ definition: one }: Unit, { definition: other }: Unit): boolean =>
  one.conflicts.includes(other.name) || other.conflicts.includes(one.name)

/** Returns true if `other` lists `unit` in `Requires=` or `BindsTo=`. */
export const isRequiredBy = (unit: Unit, other: Unit): boolean =>
  other.definition.requires.includes(unit.definition.name)

/**
 * Loads a unit on its first reference. Returns undefined if it does not exist. A service that the
 * scenario accepts counts as part of the image.
 */
function readUnit(systemd: Supervisor, name: string): Unit | undefined {
  const { files, specifiers, system } = systemd
  const definition =
    loadUnit(name, files, specifiers) ??
    (system.allowsSkipped(name)
      ? loadUnit(name, new Map([...files, idleUnit(name)]), specifiers)
      : undefined)
  if (definition === undefined) return undefined
  const unit: Unit = {
    definition,
    state: 'inactive',
    process: 0,
    command: 0,
    job: null,
    result: 'done',
    failure: null,
    restarts: 0,
    starts: { count: 0, sinceUs: 0 },
  }
  systemd.units.push(unit)
  logWarnings(systemd, unit)
  return unit
}

/** `systemctl daemon-reload`: running processes continue, and the next start uses the new files. */
export function reloadUnits(systemd: Supervisor): void {
  for (const unit of systemd.units) {
    const definition = loadUnit(unit.definition.name, systemd.files, systemd.specifiers)
    if (definition === undefined) continue
    unit.definition = definition
    logWarnings(systemd, unit)
  }
}

function logWarnings(systemd: Supervisor, { definition }: Unit): void {
  const { name, warnings, loadError } = definition
  for (const warning of warnings) log(systemd, warning)
  if (loadError && loadError.kind !== 'masked') log(systemd, shown`${name}: ${loadError.message}`)
}

/**
 * Returns true if `After=` or `Before=` makes the job of `unit` wait for the job of `other`. Stops
 * run in the reverse order of starts, and before any start.
 *
 * Source: systemd 252, systemd.unit(5), "Before=, After=".
 */
export function waitsFor(unit: Unit, other: Unit): boolean {
  if (unit === other || unit.job === null || other.job === null) return false
  if (isAfter(unit, other)) return unit.job.kind === 'start'
  return isAfter(other, unit) && other.job.kind !== 'start'
}

function isAfter({ definition: one }: Unit, { definition: other }: Unit): boolean {
  if (one.after.includes(other.name) || other.before.includes(one.name)) return true
  // A target is implicitly ordered after the units it wants, unless they are ordered after it.
  return (
    one.name.endsWith('.target') &&
    one.wants.includes(other.name) &&
    !other.after.includes(one.name)
  )
}

/**
 * Returns an ordering cycle, in which each unit's job waits for the next; empty if there is none.
 */
export function findCycle(units: readonly Unit[]): readonly Unit[] {
  const free = new Set<Unit>()
  const search = (path: readonly Unit[], unit: Unit): readonly Unit[] => {
    if (path.includes(unit)) return path.slice(path.indexOf(unit))
    if (free.has(unit)) return []
    for (const other of units.filter((other) => waitsFor(unit, other))) {
      const cycle = search([...path, unit], other)
      if (cycle.length > 0) return cycle
    }
    free.add(unit)
    return []
  }
  for (const unit of units) {
    const cycle = search([], unit)
    if (cycle.length > 0) return cycle
  }
  return []
}
