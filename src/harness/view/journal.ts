import {
  type JournalOptions,
  journalEntries,
  renderJournal,
} from '../../analysis/render/journal.ts'
import { collectJournalUnits } from '../../analysis/render/journal-units.ts'
import type { Run } from '../run/run.ts'

/**
 * Renders a machine's journal as `journalctl` would print it after the run. Lines have no trailing
 * newline.
 */
export function renderRunJournal(
  run: Run,
  options: Omit<JournalOptions, 'startUs'>,
): readonly string[] {
  const { startUs } = run.scenario
  return renderJournal(journalEntries(run.trace, { startUs, ...options }))
}

/**
 * Returns the sorted names of the units that appear in a machine's journal, e.g. `etcd.service`.
 */
export function listJournalUnits({ trace, scenario }: Run, machine: string): readonly string[] {
  const { programs = new Map(), described = new Map() } =
    collectJournalUnits(trace).get(machine) ?? {}
  const unitPrograms = new Set([...programs.values()].flatMap((names) => [...names]))
  // A manually started program counts as a unit of the same name.
  const manualUnits = journalEntries(trace, { startUs: scenario.startUs, machine })
    .filter(({ source }) => source !== 'systemd' && !unitPrograms.has(source))
    .map(({ source }) => `${source}.service`)
  return [...new Set([...programs.keys(), ...described.values(), ...manualUnits])].sort()
}
