import { INVARIANTS } from '../../analysis/invariants/registry.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { type Issue, SimError } from '../../base/errors.ts'
import { hours, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { v3MembersPrefix } from '../../etcd/discovery/v3-registry.ts'
import { withoutChecks } from '../../harness/run/recording.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import { createRunPlayback } from '../../harness/run/view/playback.ts'
import { lintDocument } from '../../harness/scenario/lint-document.ts'
import { parseScenario } from '../../harness/scenario/parse.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { parseShellCommand, SHELL_COMMAND_LABEL } from '../../harness/scenario/shell-command.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { Action } from '../../world/runtime/action.ts'
import { isV3Registry } from '../../world/runtime/config.ts'
import { collectCommands, parseCommandFault, withJournalRows } from './commands.ts'
import { SCENARIO_FILE } from './documents.ts'
import { type Fault, faultToAction, WEEK_US } from './fault.ts'

/** The built-in scenarios by name, and the files that they reference by path. */
export interface ScenarioLibrary {
  readonly scenarios: Readonly<Record<string, string>>
  readonly files: Readonly<Record<string, string>>
  /** The etcdsim package version. */
  readonly version: string
}

/** The inputs that determine a run. */
export interface RunSpec {
  /** Name of a built-in scenario, or of a custom one whose text is in `edits`. */
  readonly scenarioName: string
  /** Default: the scenario's seed. */
  readonly seed?: string
  /** Sorted by time. */
  readonly faults: readonly Fault[]
  /** Contents of edited files, keyed by `SCENARIO_FILE` or by the path of a referenced file. */
  readonly edits: Readonly<Record<string, string>>
}

/** A completed run, or the errors that prevented it from starting. */
export type PlayResult =
  | { readonly kind: 'run'; readonly run: PlaygroundRun }
  | { readonly kind: 'invalid'; readonly issues: readonly Issue[] }

/** A run's playback and the metadata that the UI shows with it. */
export interface PlaygroundRun {
  readonly title: string
  /** The narration's description and takeaway. Each is empty if absent. */
  readonly description: string
  readonly takeaway: string
  readonly etcdVersion: EtcdVersion
  readonly seed: string
  readonly fingerprint: string
  /** Abbreviated discovery URL without `https://`, or null if the scenario has none. */
  readonly service: string | null
  /**
   * Directory key of the discovery registry and the index of its first write. Null if it is never
   * written.
   */
  readonly directory: { readonly key: string; readonly index: number } | null
  /** The key prefix of the registrations if the scenario uses v3 discovery, otherwise null. */
  readonly v3Prefix: string | null
  /** Wall-clock time at the start of the run, in microseconds since the Unix epoch. */
  readonly startUs: number
  readonly machines: readonly { readonly name: string; readonly ip: string }[]
  readonly playback: Playback
  /** Whether the run hit the event limit before the end of the scenario. */
  readonly isTruncated: boolean
  /** Sequence number of the response to the user's last command, or null if there is none. */
  readonly lastResponseSeq: number | null
  readonly checks: readonly { readonly name: string; readonly description: string }[]
  /** The scenario file, followed by the user-data files. */
  readonly documents: readonly EditableFile[]
}

/** A file that can be edited in the Config tab, and the machines that boot with it. */
export interface EditableFile {
  readonly file: string
  readonly text: string
  readonly machines: readonly string[]
}

/** A run continues for at least this long after a fault, so that its effects are visible. */
const MIN_RUN_AFTER_FAULT_US = seconds(30)

const textOf = ({ scenarioName, edits }: RunSpec, { scenarios }: ScenarioLibrary): string =>
  edits[SCENARIO_FILE] ?? scenarios[scenarioName] ?? ''

/**
 * Parses the scenario and adds the user's faults as steps.
 *
 * @throws {SimError} all codes of `parseScenario` and `parseShellCommand`.
 */
export function buildScenario(spec: RunSpec, library: ScenarioLibrary): Scenario {
  const read = (path: string): string | undefined => spec.edits[path] ?? library.files[path]
  const parsed = parseScenario(textOf(spec, library), { file: spec.scenarioName, read })
  // Drop the expectations, which only hold for the unmodified scenario.
  return withFaults(withoutChecks({ ...parsed, seed: spec.seed ?? parsed.seed }), spec.faults)
}

/** Runs a scenario with the user's faults. Invalid input is returned as issues, not thrown. */
export function play(spec: RunSpec, library: ScenarioLibrary): PlayResult {
  try {
    return { kind: 'run', run: toPlaygroundRun(simulate(spec, library), spec, library) }
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    const fileOf = ({ file }: Issue): string =>
      file === SHELL_COMMAND_LABEL ? SHELL_COMMAND_LABEL : SCENARIO_FILE
    const issues = thrown.issues.map((issue) => ({ ...issue, file: fileOf(issue) }))
    return { kind: 'invalid', issues }
  }
}

/**
 * Runs the scenario and returns the finished simulation.
 *
 * @throws {SimError} all codes of `buildScenario`.
 */
export function simulate(spec: RunSpec, library: ScenarioLibrary): Simulation {
  const simulation = Simulation.start(buildScenario(spec, library))
  runToEnd(simulation, spec)
  return simulation
}

/**
 * Idle periods are fast-forwarded, but a week of failed elections is not, so runs have an event
 * limit.
 */
const [SLICE_US, MAX_EVENTS] = [hours(1), 30_000]

/**
 * Runs until the scenario ends or the event limit is reached. Each fault after the last `skip-week`
 * raises the limit by `MAX_EVENTS`.
 */
export function runToEnd(simulation: Simulation, { faults }: RunSpec): StopReason {
  const { endsAt } = simulation.scenario
  const maxEvents =
    MAX_EVENTS * (faults.length - faults.findLastIndex(({ action }) => action === 'skip-week'))
  let end = simulation.runUntil(Math.min(endsAt, SLICE_US))
  while (simulation.now < endsAt && simulation.trace.length < maxEvents) {
    end = simulation.runUntil(Math.min(endsAt, simulation.now + SLICE_US))
  }
  return end
}

/**
 * Adds one step per fault, so that the CLI can run the result and get the same fingerprint.
 * `skip-week` instead delays all later steps and boots by a week.
 */
function withFaults(scenario: Scenario, faults: readonly Fault[]): Scenario {
  const names = scenario.machines.map(({ name }) => name)
  let result = scenario
  for (const [position, fault] of faults.entries()) {
    const at = fault.at + 1
    const found = faultToAction(fault, names)
    const action =
      fault.action === 'command'
        ? parseShellCommand(parseCommandFault(fault, position), scenario)
        : found && [...wipeActions(fault), found]
    if (action === undefined) result = delayByWeek(result, fault.at)
    else {
      const steps = [...result.steps, { at, actions: action }].sort((a, b) => a.at - b.at)
      result = { ...result, steps, endsAt: Math.max(result.endsAt, at + MIN_RUN_AFTER_FAULT_US) }
    }
  }
  return result
}

/** A replacement machine starts with an empty disk. */
const wipeActions = ({ action, target }: Fault): readonly Action[] =>
  action === 'replace' ? [{ kind: 'wipe', machine: target }] : []

function delayByWeek(scenario: Scenario, from: number): Scenario {
  const later = (at: number): number => (at > from ? at + WEEK_US : at)
  return {
    ...scenario,
    steps: scenario.steps.map((step) => ({ ...step, at: later(step.at) })),
    machines: scenario.machines.map((machine) => ({
      ...machine,
      bootAt: machine.bootAt === null ? null : later(machine.bootAt),
    })),
    endsAt: Math.max(scenario.endsAt, from + MIN_RUN_AFTER_FAULT_US) + WEEK_US,
  }
}

function toPlaygroundRun(
  simulation: Simulation,
  spec: RunSpec,
  library: ScenarioLibrary,
): PlaygroundRun {
  const { faults, edits } = spec
  // Commands do not invalidate the narration, but all other faults do.
  const change = faults.find(({ action }) => action !== 'command')
  // The narration does not apply if the user-data was edited and the scenario was not.
  const hasEditedUserData =
    !(SCENARIO_FILE in edits) &&
    Object.entries(edits).some(([file, text]) => text !== library.files[file])
  const { rows, responseSeqs } = collectCommands(simulation, faults)
  const playback = createRunPlayback(simulation, {
    responses: responseSeqs,
    changedAt: hasEditedUserData ? 0 : change === undefined ? null : change.at + 1,
    pauses: faults.filter(({ action }) => action === 'skip-week').map(({ at }) => at),
  })
  const { scenario, fingerprint, seed } = simulation
  const { title, etcdVersion, machines, token, discovery, narration } = scenario
  return {
    title,
    description: narration.description,
    takeaway: hasEditedUserData ? '' : narration.takeaway,
    etcdVersion,
    seed,
    fingerprint,
    service:
      token === null
        ? null
        : `${discovery?.names[0] ?? discovery?.ip ?? 'token'}/${token.slice(0, 8)}…`,
    directory: findRegistryDirectory(simulation),
    v3Prefix: token !== null && isV3Registry(discovery) ? v3MembersPrefix(token) : null,
    startUs: scenario.startUs,
    machines: machines.map(({ name, privateIpv4, publicIpv4 }) => ({
      name,
      ip: privateIpv4 ?? publicIpv4 ?? '',
    })),
    playback: withJournalRows(playback, rows),
    isTruncated: simulation.now < scenario.endsAt,
    lastResponseSeq: responseSeqs.at(-1) ?? null,
    checks: INVARIANTS.map(({ name, description }) => ({ name, description })),
    documents: [
      { file: SCENARIO_FILE, text: textOf(spec, library), machines: [] },
      ...collectUserData(scenario),
    ],
  }
}

function findRegistryDirectory(simulation: Simulation): PlaygroundRun['directory'] {
  const key = simulation.registry()?.directory
  if (key === undefined) return null
  for (const { event } of simulation.eventsOfKind(new Set(['store.changed']))) {
    if (event.kind === 'store.changed' && event.key.startsWith(key))
      return { key, index: event.index }
  }
  return null
}

function collectUserData({ machines }: Scenario): readonly EditableFile[] {
  const documents = new Map<string, EditableFile>()
  for (const { name, userData, userDataFile } of machines) {
    if (userData === null || userDataFile === null) continue
    const known = documents.get(userDataFile)
    documents.set(userDataFile, {
      file: userDataFile,
      text: userData,
      machines: [...(known?.machines ?? []), name],
    })
  }
  return [...documents.values()]
}

/** Returns the issues that `etcdsim validate` reports for a file, in line order. */
export function lintFile(file: string, text: string, library: ScenarioLibrary): readonly Issue[] {
  const read = (path: string): string | undefined => library.files[path]
  return lintDocument(file, text, { read })
}
