import { type Issue, SimError } from '../../base/errors.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { findAssumptions } from '../../harness/scenario/errors/warnings.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Extensions } from '../../search/attempt.ts'
import { formatWarnings } from './error-handler.ts'
import type { InvalidFile } from './reporters/reporter.ts'
import {
  loadResolvedFile,
  loadScenarioSource,
  type ResolvedFile,
  resolveScenarioFile,
  resolveScenarioFiles,
} from './scenario-files.ts'
import type { Terminal } from './terminal.ts'

/**
 * Loads one scenario by path or built-in name.
 * @param terminal If given, its stderr receives the scenario's assumptions, and a warning if the
 *   scenario names an etcd patch release that is not simulated.
 * @param seed The seed that the scenario will run with. Default: its own.
 * @param extensions The bugs and invariants of the run. A generated scenario can depend on them.
 * @throws {SimError} CLI_NO_SCENARIO and all codes of `loadScenario`.
 */
export async function openScenario(
  arg: string,
  terminal?: Terminal,
  seed?: string,
  extensions: Extensions = {},
): Promise<Scenario> {
  const { scenario, warnings } = await loadResolvedFile(resolveScenarioFile(arg))
  const notices = warnings.filter(({ code }) => code === 'SCENARIO_OTHER_RELEASE')
  const shown = [...notices, ...findAssumptions(arg, scenario)]
  if (shown.length > 0) terminal?.err(formatWarnings(shown))
  return (await loadScenarioSource(scenario))(seed ?? scenario.seed, extensions)
}

/** The result of loading the scenarios named on the command line. */
export interface LoadedScenarios {
  readonly scenarios: readonly Scenario[]
  readonly invalidFiles: readonly InvalidFile[]
  readonly warnings: readonly Issue[]
  /** The paths of the valid scenarios and of the files that they include. */
  readonly paths: readonly string[]
}

/**
 * Loads the scenarios named by `args`, in order. A directory expands to its files, sorted by name.
 * An invalid file is recorded in the result and does not prevent the others from loading.
 * @param extraFiles Files to load after those named by `args`.
 * @param etcdVersion The version to simulate instead of each scenario's own.
 */
export async function openScenarios(
  args: readonly string[],
  extraFiles: readonly ResolvedFile[] = [],
  etcdVersion?: EtcdVersion,
): Promise<LoadedScenarios> {
  const scenarios: Scenario[] = []
  const invalidFiles: InvalidFile[] = []
  const warnings: Issue[] = []
  const paths: string[] = []
  const catchIssues = async <T>(
    file: string,
    open: () => T | Promise<T>,
  ): Promise<T | undefined> => {
    try {
      return await open()
    } catch (thrown) {
      if (!(thrown instanceof SimError)) throw thrown
      invalidFiles.push({ file, issues: thrown.issues })
      return undefined
    }
  }
  const open = async (found: ResolvedFile): Promise<void> => {
    const opened = await catchIssues(found.displayName, () => loadResolvedFile(found, etcdVersion))
    if (opened === undefined) return
    scenarios.push(opened.scenario)
    paths.push(found.path, ...opened.includedFiles.values())
    warnings.push(...opened.warnings, ...findAssumptions(found.displayName, opened.scenario))
  }
  for (const arg of args) {
    for (const found of (await catchIssues(arg, () => resolveScenarioFiles(arg))) ?? [])
      await open(found)
  }
  for (const found of extraFiles) await open(found)
  return { scenarios, invalidFiles, warnings, paths }
}
