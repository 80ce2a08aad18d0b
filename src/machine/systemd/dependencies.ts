import { findUnit, isUp, type Job, log, type Supervisor, type Unit } from './state.ts'
import { loadUnit } from './unit.ts'

/** The jobs that one request comes to, in the order in which they were found; the last of a unit counts. */
export type Transaction = Map<Unit, readonly Job['kind'][]>

/**
 * Plans a job of a unit with all that it does to others: a start takes along what the unit requires
 * (`Requires=`, `BindsTo=`) and wants (`Wants=`), and stops what it conflicts with (`Conflicts=`); a
 * stop takes along what requires the unit, and a restart restarts it.
 *
 * @returns Why systemd refuses, in its own words: the unit, or one that it requires, is not there or no good.
 *
 * Source: systemd 252 (run), core/transaction.c, transaction_add_job_and_dependencies.
 */
export function planJobs(
  systemd: Supervisor,
  transaction: Transaction,
  kind: Job['kind'],
  name: string,
): string | undefined {
  if (!/.\.[a-z]+$/.test(name)) return `Unit name ${name} is not valid.`
  const unit = findUnit(systemd, name) ?? readUnit(systemd, name)
  if (unit === undefined) return `Unit ${name} not found.`
  const { loadError, requires, wants } = unit.definition
  if (loadError !== null && kind !== 'stop') return formatLoadError(unit)
  const planned = transaction.get(unit) ?? []
  // A restart is a start, too.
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
    if (problem !== undefined) return problem
  }
  for (const other of wants) {
    const problem = planJobs(systemd, transaction, 'start', other) ?? ''
    // That there is none, or that it is masked, is passed over in silence.
    if (!problem.endsWith('setting.')) continue
    log(systemd, `${other}: Cannot add dependency job, ignoring: ${problem}`)
  }
  return undefined
}

const formatLoadError = ({ definition: { name, loadError } }: Unit): string =>
  loadError?.endsWith('masked.') === true ? loadError : `Unit ${name} has a bad unit file setting.`

const areInConflict = ({ definition: one }: Unit, { definition: other }: Unit): boolean =>
  one.conflicts.includes(other.name) || other.conflicts.includes(one.name)

/** Whether another unit cannot do without this one. */
export const isRequiredBy = (unit: Unit, other: Unit): boolean =>
  other.definition.requires.includes(unit.definition.name)

/** Loads a unit that is named for the first time; undefined when there is none. */
function readUnit(systemd: Supervisor, name: string): Unit | undefined {
  const definition = loadUnit(name, systemd.files, systemd.specifiers)
  if (definition === undefined) return undefined
  const unit: Unit = {
    definition,
    state: 'inactive',
    process: 0,
    command: 0,
    job: null,
    result: 'done',
    failure: '',
    restarts: 0,
    starts: { count: 0, sinceUs: 0 },
  }
  systemd.units.push(unit)
  logWarnings(systemd, unit)
  return unit
}

/**
 * Reads all units again, as `systemctl daemon-reload` does: what runs goes on, the next start is by the
 * new text.
 */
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
  if (loadError?.endsWith('Refusing.') === true) log(systemd, `${name}: ${loadError}`)
}

/**
 * Whether the job of a unit waits for that of another, by `After=` and `Before=`: starts go in this
 * order, stops in the other one, and a stop goes before a start.
 *
 * Source: systemd 252 (run), core/job.c, job_compare.
 */
export function waitsFor(unit: Unit, other: Unit): boolean {
  if (unit === other || unit.job === null || other.job === null) return false
  if (isAfter(unit, other)) return unit.job.kind === 'start'
  return isAfter(other, unit) && other.job.kind !== 'start'
}

function isAfter({ definition: one }: Unit, { definition: other }: Unit): boolean {
  if (one.after.includes(other.name) || other.before.includes(one.name)) return true
  // A target is reached when all that it wants has been started, but for what waits for the target.
  return (
    one.name.endsWith('.target') &&
    one.wants.includes(other.name) &&
    !other.after.includes(one.name)
  )
}

/** Units whose jobs wait for one another in a circle, each for the next; empty when there are none. */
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
