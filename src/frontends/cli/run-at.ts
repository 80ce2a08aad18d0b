import { throwIssue } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { shellQuotePath } from '../../base/text/shell-quote.ts'
import type { SimTime } from '../../base/time.ts'
import { Simulation } from '../../harness/engine/simulation.ts'
import { formatRunOptions } from '../../harness/run/run.ts'
import { findBugs } from '../../world/bugs/registry.ts'
import { openScenario } from './open-scenario.ts'
import { loadTraceFile, type RunOverrides } from './saved-trace.ts'
import type { Terminal } from './terminal.ts'

/** Options that select a run and a point in its virtual time. */
export interface RunUntilOptions extends RunOverrides {
  /** Default: the end of the scenario. */
  readonly at?: SimTime
}

/**
 * Runs a scenario up to and including the time `options.at`.
 * @throws {SimError} CLI_TIME_OUT_OF_RANGE; CLI_SCENARIO_REQUIRED for a trace file; the codes of
 *   `openScenario`.
 */
export async function runScenarioUntil(
  file: string,
  options: RunUntilOptions,
  terminal: Terminal,
): Promise<Simulation> {
  const { bug: bugs = [] } = options
  findBugs(bugs)
  rejectTraceFile(file)
  const scenario = await openScenario(file, terminal, options.seed, { bugs }, options.etcdVersion)
  const { at = scenario.endsAt } = options
  requireWithinRun('--at', at, scenario.name, scenario.endsAt)
  const simulation = Simulation.start(scenario, {
    seed: options.seed ?? scenario.seed,
    bugs,
  })
  simulation.runUntil(at)
  return simulation
}

export const formatSimulationTitle = ({ scenario, now, seed }: Simulation): string =>
  `${scenario.name} at ${formatDuration(now)}, seed ${seed}`

/** @throws {SimError} CLI_TIME_OUT_OF_RANGE if the time of an option is after the end of a run. */
export function requireWithinRun(option: string, at: SimTime, name: string, endsAt: SimTime): void {
  if (at <= endsAt) return
  throwIssue({
    code: 'CLI_TIME_OUT_OF_RANGE',
    message: `The scenario ${name} ends at ${formatDuration(endsAt)}, before ${formatDuration(at)}.`,
    hint: `Use an earlier time, such as \`${option} ${formatDuration(endsAt)}\`.`,
  })
}

function rejectTraceFile(file: string): void {
  const saved = loadTraceFile(file, {})
  if (saved === undefined) return
  const { scenario, seed, bugs } = saved
  throwIssue({
    code: 'CLI_SCENARIO_REQUIRED',
    message: `"${file}" is a trace file, which records events but not the state of each machine.`,
    hint:
      scenario.file === null
        ? `It names no scenario file. To see its machines, run \`etcdsim playground ${shellQuotePath(file)}\`.`
        : `Pass its scenario instead: ${scenario.file} with \`${formatRunOptions(scenario, seed, bugs)}\`.`,
  })
}
