import { sep } from 'node:path'
import { type Issue, SimError } from '../../base/errors.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { formatEtcdsimCommand } from '../../harness/files/launch.ts'
import { toRealPath } from '../../harness/files/real-path.ts'
import { requireNeeds, type Supplied } from '../../harness/run/needs.ts'
import { findAssumptions } from '../../harness/scenario/errors/warnings.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Extensions } from '../../search/attempt.ts'
import { formatWarnings, type SkippedFile } from './error-handler.ts'
import { pathKind } from './path-kind.ts'
import type { InvalidFile } from './reporters/reporter.ts'
import {
  loadResolvedFile,
  loadScenarioSource,
  type ResolvedFile,
  resolveScenarioFile,
  toResolvedFile,
} from './scenario-files.ts'
import type { Terminal } from './terminal.ts'

/**
 * Loads one scenario by path or built-in name. Of a list of versions, it chooses the first.
 * @param terminal If given, its stderr receives the scenario's assumptions, and a warning if the
 *   scenario names an etcd patch release that is not simulated. The files that are read become inputs.
 * @param seed The seed that the scenario will run with. Default: its own.
 * @param extensions The bugs and invariants of the run. A generated scenario can depend on them.
 * @param etcdVersion The version to simulate instead of the scenario's own.
 * @throws {SimError} CLI_NO_SCENARIO and all codes of `loadScenario`.
 */
export async function openScenario(
  arg: string,
  terminal?: Terminal,
  seed?: string,
  extensions: Extensions = {},
  etcdVersion?: EtcdVersion,
): Promise<Scenario> {
  const { variants, warnings } = await loadResolvedFile(
    resolveScenarioFile(arg),
    etcdVersion,
    terminal?.files.addInput,
  )
  const [scenario] = variants
  if (variants.length > 1)
    terminal?.err(
      `This is etcd ${scenario.etcdVersion}, the first version that the scenario lists. Choose another with --etcd-version.\n`,
    )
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
  /** What directories contain that might be a scenario, but is neither loaded nor included. */
  readonly skipped: readonly SkippedFile[]
  /** The paths of the scenarios, of the files that they include and of the skipped files. */
  readonly paths: readonly string[]
}

/**
 * Loads the scenarios named by `args`, in order. A directory expands to its files, sorted by name.
 * A file with a list of versions gives a scenario for each, and a file that is only a base gives none.
 * An invalid file is recorded in the result and does not prevent the others from loading.
 * @param extraFiles Files to load after those named by `args`.
 * @param etcdVersion The version to simulate instead of each scenario's own.
 * @param extensions Those of the runs. A file that `needs` more is invalid.
 */
export async function openScenarios(
  args: readonly string[],
  extraFiles: readonly ResolvedFile[] = [],
  etcdVersion?: EtcdVersion,
  extensions: Supplied = {},
): Promise<LoadedScenarios> {
  const scenarios: Scenario[] = []
  const invalidFiles: InvalidFile[] = []
  const warnings: Issue[] = []
  const paths: string[] = []
  const included: string[] = []
  const leftOut: SkippedFile[] = []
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
    const opened = await catchIssues(found.displayName, async () => {
      const read: string[] = []
      const loaded = await loadResolvedFile(found, etcdVersion, (path) => read.push(path)).finally(
        () => {
          paths.push(...read)
          // The first path is that of the scenario itself.
          included.push(...read.slice(1))
        },
      )
      requireNeeds(loaded.scenario, { program: formatEtcdsimCommand(), ...extensions })
      return loaded
    })
    if (opened === undefined) return
    scenarios.push(...opened.variants.map(withVersionInName))
    const assumptions = opened.variants.flatMap((one) => findAssumptions(found.displayName, one))
    warnings.push(
      ...opened.warnings,
      ...new Map(assumptions.map((one) => [one.message, one])).values(),
    )
  }
  const openDirectory = async (directory: string): Promise<void> => {
    const { requireAllowed, searchDirectory } = await import('./scenario-directory.ts')
    const found = searchDirectory(directory)
    leftOut.push(...found.skipped)
    for (const file of found.paths.map(toResolvedFile))
      await catchIssues(file.displayName, () => {
        requireAllowed(directory, file.path)
        return open(file)
      })
  }
  for (const arg of args)
    await catchIssues(arg, () =>
      pathKind(arg) === 'directory' ? openDirectory(arg) : open(resolveScenarioFile(arg)),
    )
  for (const found of extraFiles) await open(found)
  const skipped = leftOut.filter(({ path }) => !isUsed(toRealPath(path), paths))
  paths.push(...skipped.map(({ path }) => path))
  const { isOnlyBase } = await import('../../harness/files/load-scenario.ts')
  const invalid = invalidFiles.filter(({ file, issues }) => !isOnlyBase(file, issues, included))
  return { scenarios, invalidFiles: invalid, warnings, skipped, paths }
}

const withVersionInName = (scenario: Scenario): Scenario =>
  scenario.listedVersions
    ? { ...scenario, name: `${scenario.name}@${scenario.etcdVersion}` }
    : scenario

/** Whether a file is included by a scenario, or a directory is there for the files that are. */
const isUsed = (realPath: string, read: readonly string[]): boolean =>
  read.includes(realPath) ||
  (realPath.endsWith(`${sep}user-data`) && read.some((path) => path.startsWith(realPath + sep)))
