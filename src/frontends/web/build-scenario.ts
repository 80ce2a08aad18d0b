import { type SimTime, seconds } from '../../base/time.ts'
import { generateFuzzScenario } from '../../harness/fuzz/generate.ts'
import { parseFuzzName } from '../../harness/fuzz/names.ts'
import { parseSavedRun, type SavedRun } from '../../harness/run/saved-run.ts'
import { decodeDocument, encodeDocument } from '../../harness/scenario/companion-files.ts'
import { parseScenario } from '../../harness/scenario/parse.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { serializeScenario } from '../../harness/scenario/serialize.ts'
import { parseShellCommand } from '../../harness/scenario/shell-command.ts'
import { mapTimes } from '../../harness/scenario/timing.ts'
import { findBugs } from '../../world/bugs/registry.ts'
import type { Action } from '../../world/runtime/action.ts'
import { toShellCommand } from './commands.ts'
import { SCENARIO_FILE } from './documents.ts'
import { type Fault, faultToAction, isMemberChange, WEEK_US } from './fault.ts'
import type { RunSpec, ScenarioLibrary } from './run-spec.ts'
import { formatSandboxScenario, sandboxOf } from './sandbox.ts'
import { completeMemberChange } from './sandbox-members.ts'

/** A run continues for at least this long after a fault, so that its effects are visible. */
const MIN_RUN_AFTER_FAULT_US = seconds(30)

/**
 * The most recently parsed trace. Every request from the page includes the text of the open trace,
 * which is slow to parse.
 */
let lastTrace: { readonly text: string; readonly saved: SavedRun } | undefined

/**
 * Returns the run in the spec's trace file, or undefined if it has none.
 *
 * @throws {SimError} all codes of `parseSavedRun`.
 */
export function readSavedRun({ trace, file, scenarioName }: RunSpec): SavedRun | undefined {
  if (trace === undefined) return undefined
  if (lastTrace?.text !== trace) {
    lastTrace = { text: trace, saved: parseSavedRun(trace, file ?? scenarioName) }
  }
  return lastTrace.saved
}

/** Returns the text of the scenario file. */
export function readScenarioText(spec: RunSpec, library: ScenarioLibrary): string {
  const { scenarioName, edits, trace } = spec
  const edited = edits[SCENARIO_FILE]
  if (edited !== undefined) return edited
  if (trace !== undefined) return readSavedRun(spec)?.replay.yaml ?? ''
  const sandbox = sandboxOf(spec)
  if (sandbox !== undefined) return formatSandboxScenario(sandbox)
  const generated = generateScenario(spec)
  if (generated !== undefined) return serializeScenario(generated).yaml
  return library.scenarios[scenarioName] ?? ''
}

function generateScenario({ scenarioName, seed = '1' }: RunSpec): Scenario | undefined {
  const options = parseFuzzName(scenarioName)
  return options === undefined ? undefined : generateFuzzScenario(options, seed)
}

/**
 * Parses or generates the scenario, and adds the user's seed, bugs and faults to it.
 *
 * @throws {SimError} BUG_UNKNOWN, and all codes of `parseScenario` and `parseShellCommand`.
 */
export function buildScenario(spec: RunSpec, library: ScenarioLibrary): Scenario {
  const { edits, bugs = [] } = spec
  findBugs(bugs)
  const base = (SCENARIO_FILE in edits ? undefined : generateScenario(spec)) ?? parse(spec, library)
  // Only the parsed scenario itself, not a copy, has a text that a fix can edit.
  if (spec.seed === undefined && bugs.length === 0) return withFaults(base, spec.faults)
  const seed = spec.seed ?? base.seed
  return withFaults({ ...base, seed, bugs: [...new Set([...base.bugs, ...bugs])] }, spec.faults)
}

function parse(spec: RunSpec, library: ScenarioLibrary): Scenario {
  const saved = readSavedRun(spec)
  const read = (path: string): string | undefined => {
    const bytes = saved?.replay.files.get(path)
    return spec.edits[path] ?? (bytes === undefined ? library.files[path] : decodeDocument(bytes))
  }
  const readBytes = (path: string): string | undefined => {
    const text = read(path)
    return text === undefined ? undefined : encodeDocument(text)
  }
  const file = spec.file ?? spec.scenarioName
  const scenario = parseScenario(readScenarioText(spec, library), { file, read, readBytes })
  // Restore the fuzz options of a saved fuzz run. Only in a fuzz run can a known upstream bug make
  // a failure expected.
  const fuzz = parseFuzzName(saved?.scenario.file ?? '')
  return fuzz === undefined ? scenario : { ...scenario, fuzz }
}

/**
 * Adds steps for the faults, so that the CLI can run the result and get the same fingerprint.
 * `skip-week` instead delays all later steps, boots and assertions by a week.
 */
function withFaults(scenario: Scenario, faults: readonly Fault[]): Scenario {
  if (faults.length === 0) return scenario
  // A run that has been changed is no longer the one that the fuzzer generated.
  const { fuzz: _, ...fixed } = scenario
  let result: Scenario = fixed
  for (const [position, fault] of faults.entries()) {
    const command = toShellCommand(fault, position, scenario.etcdVersion)
    const actions =
      command === undefined ? toActions(fault, result) : parseShellCommand(command, result)
    result =
      fault.action === 'skip-week'
        ? delayByWeek(result, fault.at)
        : withStep(result, fault.at + 1, actions)
    if (isMemberChange(fault)) result = completeMemberChange(result, fault, command?.id)
  }
  return result
}

function toActions(fault: Fault, { machines }: Scenario): readonly Action[] {
  const action = faultToAction(
    fault,
    machines.map(({ name }) => name),
  )
  if (action === undefined) return []
  // A replacement machine starts with an empty disk.
  return fault.action === 'replace' ? [{ kind: 'wipe', machine: fault.target }, action] : [action]
}

function withStep(scenario: Scenario, at: SimTime, actions: readonly Action[]): Scenario {
  const added = actions.length === 0 ? [] : [{ at, actions }]
  return {
    ...scenario,
    steps: [...scenario.steps, ...added].sort((a, b) => a.at - b.at),
    endsAt: Math.max(scenario.endsAt, at + MIN_RUN_AFTER_FAULT_US),
  }
}

function delayByWeek(scenario: Scenario, from: number): Scenario {
  const endsAt = Math.max(scenario.endsAt, from + 1 + MIN_RUN_AFTER_FAULT_US)
  return mapTimes({ ...scenario, endsAt }, (at) => (at > from ? at + WEEK_US : at))
}
