import { isEtcdExecutable } from '../../base/version.ts'
import { type JournalUnits, unitOfSystemdLine } from './journal-units.ts'

/** `journalctl` filters. A line must match at least one entry of every non-empty list. */
export interface JournalFilter {
  /** `-u` values, e.g. "etcd" or "etcd.service". */
  readonly units: readonly string[]
  /** `-t` values, e.g. "coreos-cloudinit". */
  readonly identifiers: readonly string[]
  /** `_EXE=` values. */
  readonly executables: readonly string[]
  /** `_PID=` values. */
  readonly pids: readonly number[]
}

/** The fields of a journal line that filters are applied to. */
export interface JournalLineView {
  readonly source: string
  readonly pid: number
  readonly text: string
  /** The units of the line's machine, or undefined if it has none. */
  readonly units: JournalUnits | undefined
}

const SYSTEMD = '/usr/lib/systemd/systemd'

export function matchesJournalFilter(match: JournalFilter, view: JournalLineView): boolean {
  return (
    anyOf(match.units, (unit) => isOfUnit(fullName(unit), view)) &&
    anyOf(match.identifiers, (identifier) => identifier === view.source) &&
    anyOf(match.executables, (path) => path === executableOf(view.source)) &&
    anyOf(match.pids, (pid) => pid === view.pid)
  )
}

function anyOf<T>(wanted: readonly T[], matches: (value: T) => boolean): boolean {
  return wanted.length === 0 || wanted.some(matches)
}

/** Returns the path of the executable that logs under a syslog identifier. */
const executableOf = (source: string): string =>
  source === 'systemd' ? SYSTEMD : `/usr/bin/${source}`

const fullName = (unit: string): string =>
  /\.(?:service|target|timer|socket|mount|device|path|slice|scope)$/.test(unit)
    ? unit
    : `${unit}.service`

/**
 * Matches a unit's own output and systemd's messages about it. Output of a manually started program
 * is attributed to the unit of the same name.
 */
function isOfUnit(unit: string, { source, text, units }: JournalLineView): boolean {
  if (source === 'systemd') return units !== undefined && unitOfSystemdLine(units, text) === unit
  const programs = units?.programs.get(unit)
  if (programs === undefined) return unit === `${source}.service`
  return programs.has(isEtcdExecutable(source) ? 'etcd' : source)
}
