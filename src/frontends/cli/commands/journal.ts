import type { JournalTime } from '../../../analysis/render/journal.ts'
import type { JournalFilter } from '../../../analysis/render/journal-match.ts'
import { throwIssue } from '../../../base/errors.ts'
import { findClosestName } from '../../../base/text/suggest.ts'
import { runScenario } from '../../../harness/run/run.ts'
import { discoveryHostNames } from '../../../harness/scenario/resolve/context.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { listJournalUnits, renderRunJournal } from '../../../harness/view/journal.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { joinIntoBlocks } from '../buffered-output.ts'
import { reportVerdict } from '../failure-report.ts'
import { openScenario } from '../open-scenario.ts'
import { loadTraceFile, type RunOverrides } from '../saved-trace.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

export interface JournalCommandOptions extends RunOverrides {
  /** Required if the scenario has more than one machine. */
  readonly machine?: string
  readonly unit?: readonly string[]
  readonly identifier?: readonly string[]
  readonly since?: JournalTime
  readonly until?: JournalTime
}

/**
 * Implements `etcdsim inspect journal`: prints a machine's journal at the end of a run, as `journalctl`
 * would.
 */
export async function journalCommand(
  file: string,
  matches: readonly string[],
  options: JournalCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { since, until, bug: bugs = [] } = options
  findBugs(bugs)
  const match = parseMatches(matches, options)
  const saved = loadTraceFile(file, options)
  const scenario =
    saved?.scenario ??
    (await openScenario(file, terminal, options.seed, { bugs }, options.etcdVersion))
  const machine = selectMachine(scenario, options.machine)
  // A journal has no verdict.
  const run =
    saved ??
    runScenario({ ...scenario, needs: undefined }, { seed: options.seed ?? scenario.seed, bugs })
  const lines = renderRunJournal(run, {
    machine,
    match,
    ...(since === undefined ? {} : { since }),
    ...(until === undefined ? {} : { until }),
  })
  for (const block of joinIntoBlocks(lines)) terminal.out(block)
  if (match.units.length > 0)
    terminal.err(formatUnknownUnits(match.units, listJournalUnits(run, machine)))
  return reportVerdict(run, terminal)
}

/** Warns about requested units that have no entries. The real `journalctl` is silent about them. */
function formatUnknownUnits(requested: readonly string[], known: readonly string[]): string {
  const unknown = requested.filter(
    (unit) => ![unit, `${unit}.service`].some((name) => known.includes(name)),
  )
  if (unknown.length === 0) return ''
  const units = known.length === 0 ? 'none' : known.join(', ')
  return `No entries for ${unknown.join(' or ')}. Units in this journal: ${units}.\n`
}

function selectMachine(scenario: Scenario, requested: string | undefined): string {
  const machines = scenario.machines.map((machine) => machine.name)
  const [only] = machines
  if (requested === undefined && machines.length === 1 && only !== undefined) return only
  if (requested === undefined) {
    return throwIssue({
      code: 'CLI_MACHINE_REQUIRED',
      message: `The scenario has ${machines.length} machines, so --machine is required.`,
      hint: `Select one, as in \`--machine ${only}\`.`,
    })
  }
  const hosts = [...machines, ...discoveryHostNames(scenario)]
  if (hosts.includes(requested)) return requested
  const closest = findClosestName(requested, hosts)
  return throwIssue({
    code: 'CLI_UNKNOWN_MACHINE',
    message: `Unknown machine "${requested}".`,
    hint: `${closest === undefined ? '' : `Did you mean "${closest}"? `}Use one of ${hosts.join(', ')}.`,
  })
}

const FIELDS = ['_EXE', '_COMM', '_PID', '_SYSTEMD_UNIT', 'SYSLOG_IDENTIFIER']

/**
 * Combines `journalctl`-style FIELD=VALUE arguments with the `--unit` and `--identifier` options.
 */
function parseMatches(args: readonly string[], options: JournalCommandOptions): JournalFilter {
  const valuesByField = new Map<string, string[]>(FIELDS.map((field) => [field, []]))
  for (const arg of args) {
    const equals = arg.indexOf('=')
    const values = valuesByField.get(arg.slice(0, Math.max(0, equals)))
    if (values === undefined || equals === arg.length - 1) throwInvalidMatch(arg)
    values.push(arg.slice(equals + 1))
  }
  const valuesFor = (field: string): readonly string[] => valuesByField.get(field) ?? []
  return {
    units: [...(options.unit ?? []), ...valuesFor('_SYSTEMD_UNIT')],
    identifiers: [
      ...(options.identifier ?? []),
      ...valuesFor('SYSLOG_IDENTIFIER'),
      ...valuesFor('_COMM'),
    ],
    executables: valuesFor('_EXE'),
    pids: valuesFor('_PID').map(Number),
  }
}

function throwInvalidMatch(arg: string): never {
  const field = arg.includes('=') ? arg.slice(0, arg.indexOf('=')) : arg
  const closest = findClosestName(field, FIELDS)
  return throwIssue({
    code: 'CLI_BAD_MATCH',
    message: `Invalid journal match "${arg}".`,
    hint:
      `${closest === undefined ? '' : `Did you mean "${closest}"? `}Use FIELD=VALUE, ` +
      `such as _EXE=/usr/bin/coreos-cloudinit. Supported fields: ${FIELDS.join(', ')}.`,
  })
}
