import {
  type JournalOptions,
  journalEntries,
  renderJournal,
} from '../../../analysis/render/journal.ts'
import { unitsOf } from '../../../analysis/render/journal-units.ts'
import type { Run } from '../run.ts'

/** The journal of a machine after a run, as `journalctl` prints it there: lines without line ends. */
export function journalOf(run: Run, options: Omit<JournalOptions, 'startUs'>): readonly string[] {
  const { startUs } = run.scenario
  return renderJournal(journalEntries(run.trace, { startUs, ...options }))
}

/** Units that the journal of a machine has lines of, or lines about, sorted: `etcd.service`. */
export function journalUnitsOf({ trace, scenario }: Run, machine: string): readonly string[] {
  const { programs = new Map(), described = new Map() } = unitsOf(trace).get(machine) ?? {}
  const ofUnits = new Set([...programs.values()].flatMap((names) => [...names]))
  // What was started by hand counts as a unit of its name.
  const alone = journalEntries(trace, { startUs: scenario.startUs, machine })
    .filter(({ source }) => source !== 'systemd' && !ofUnits.has(source))
    .map(({ source }) => `${source}.service`)
  return [...new Set([...programs.keys(), ...described.values(), ...alone])].sort()
}
