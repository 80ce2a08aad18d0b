import { formatSyslog } from '../../base/date.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import { adjustClock, type MachineClock, TRUE_CLOCK, wallClockAt } from '../../sim/kernel/clock.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { type JournalFilter, type JournalLineView, matchesJournalFilter } from './journal-match.ts'
import { collectJournalUnits } from './journal-units.ts'

/** A `--since` or `--until` bound, in virtual time or by the machine's wall clock. */
export type JournalTime =
  | { readonly kind: 'run'; readonly at: SimTime }
  /** Microseconds since the Unix epoch. */
  | { readonly kind: 'date'; readonly us: Micros }

export interface JournalOptions {
  /** Wall-clock time at the start of the run, in microseconds since the Unix epoch. */
  readonly startUs: Micros
  /** Default: all machines. */
  readonly machine?: string
  /** Default: all lines. */
  readonly match?: JournalFilter
  /** Inclusive lower bound. */
  readonly since?: JournalTime
  /** Inclusive upper bound. */
  readonly until?: JournalTime
}

export interface JournalEntry {
  readonly seq: number
  readonly machine: string
  readonly source: string
  /** The machine's boot number, from 1; 0 for a host that is always on. */
  readonly boot: number
  /** `Aug 10 14:00:05 m1 etcd[412]: text`, with the timestamp from the machine's own clock. */
  readonly line: string
}

/** Per-machine state while scanning the trace. */
interface ScanState {
  clock: MachineClock
  boot: number
  /** Index of the first entry after the machine's last disk wipe. */
  begin: number
}

/**
 * Returns the machines' journal lines in trace order, formatted as by `journalctl`. Wiping a disk
 * erases that machine's journal.
 *
 * Departure: journald syncs to disk only every five minutes; here a crash loses no lines.
 */
export function journalEntries(
  events: Iterable<TraceRecord>,
  options: JournalOptions,
): readonly JournalEntry[] {
  const all = [...events]
  const units = collectJournalUnits(all)
  const states = new Map<string, ScanState>()
  const entries: JournalEntry[] = []
  for (const recorded of all) {
    const { seq, t, machine, event } = recorded
    if (machine === null) continue
    const state = states.get(machine) ?? { clock: TRUE_CLOCK, boot: 0, begin: 0 }
    states.set(machine, state)
    updateScanState(state, recorded, entries.length)
    if (event.kind !== 'journal.line') continue
    if (options.machine !== undefined && options.machine !== machine) continue
    const wall = wallClockAt(state.clock, t, options.startUs)
    const { source, pid, text } = event
    const view: JournalLineView = { source, pid, text, units: units.get(machine) }
    if (!isWithin(options, t, wall)) continue
    if (options.match !== undefined && !matchesJournalFilter(options.match, view)) continue
    const line = `${formatSyslog(wall)} ${machine} ${source}[${pid}]: ${text}`
    entries.push({ seq, machine, source, boot: state.boot, line })
  }
  return entries.filter(
    ({ machine }, position) => position >= (states.get(machine)?.begin ?? position),
  )
}

function updateScanState(state: ScanState, { t, event }: TraceRecord, count: number): void {
  if (event.kind === 'clock.skewed') {
    state.clock = adjustClock(state.clock, t, event.byUs, event.driftPpm)
  } else if (event.kind === 'machine.powered-on') {
    state.boot = event.boot
  } else if (
    event.kind === 'machine.wiped' ||
    (event.kind === 'machine.crashed' && event.disk === 'wiped')
  ) {
    state.begin = count
  }
}

function isWithin({ since, until }: JournalOptions, t: SimTime, wall: Micros): boolean {
  const isLate = until !== undefined && (until.kind === 'run' ? t > until.at : wall > until.us)
  const isEarly = since !== undefined && (since.kind === 'run' ? t < since.at : wall < since.us)
  return !isLate && !isEarly
}

/**
 * Renders a journal as `journalctl` does, with `-- Reboot --` between boots and `-- No entries --`
 * if it is empty.
 *
 * Source: systemd 252, src/shared/logs-show.c, show_journal.
 */
export function renderJournal(entries: readonly JournalEntry[]): readonly string[] {
  if (entries.length === 0) return ['-- No entries --']
  return entries.flatMap(({ boot, line }, position) => {
    const before = entries[position - 1]
    const isNew = before !== undefined && before.boot !== boot
    // Continuation lines are aligned with the start of the message.
    const [first = '', ...others] = line.split('\n')
    const indent = ' '.repeat(Math.max(0, first.indexOf(']: ') + 3))
    const shown = [first, ...others.map((text) => indent + text)]
    return isNew ? ['-- Reboot --', ...shown] : shown
  })
}
