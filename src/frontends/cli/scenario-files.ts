import { join } from 'node:path'
import { throwIssue } from '../../base/errors.ts'
import { suggestNames } from '../../base/text/suggest.ts'
import { truncate } from '../../base/text/truncate.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { LoadedScenario } from '../../harness/files/load-scenario.ts'
import { builtinPath, builtinScenarios, PACKAGE_FOLDER } from '../../harness/files/package.ts'
import { toPortablePath } from '../../harness/files/platform.ts'
import { TWO_WORLDS } from '../../harness/scenario/lessons.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Extensions } from '../../search/attempt.ts'
import { parseFuzzName } from '../../search/clusters/names.ts'
import { findByTitle } from './builtin-entries.ts'
import { pathKind } from './path-kind.ts'

/** A resolved scenario argument. */
export interface ResolvedFile {
  readonly path: string
  /** The name as the user typed it, with `/` separators. Can be passed to another command. */
  readonly displayName: string
}

/**
 * Loads a scenario file, or a placeholder for a name such as `fuzz:3.4`; see `loadScenarioSource`.
 * @param etcdVersion The version to simulate instead of the scenario's own.
 * @param onRead Receives the path of the file and of each that it includes, even if it is invalid.
 * @throws {SimError} all codes of `loadScenario`.
 */
export async function loadResolvedFile(
  { path, displayName }: ResolvedFile,
  etcdVersion?: EtcdVersion,
  onRead?: (path: string) => void,
): Promise<LoadedScenario> {
  const fuzzOptions = parseFuzzName(path)
  if (fuzzOptions !== undefined) {
    const { describeGenerated } = await import('../../search/generated.ts')
    const scenario = describeGenerated({
      ...fuzzOptions,
      etcdVersion: etcdVersion ?? fuzzOptions.etcdVersion,
    })
    return { scenario, variants: [scenario], warnings: [], includedFiles: new Map() }
  }
  const { loadScenarioWithWarnings } = await import('../../harness/files/load-scenario.ts')
  onRead?.(path)
  return loadScenarioWithWarnings(path, displayName, etcdVersion, onRead)
}

/** Returns the scenario to run with a seed, and with injected bugs or custom invariants. */
export type ScenarioSource = (seed: string, extensions?: Extensions) => Scenario

/**
 * Returns the `ScenarioSource` of a loaded scenario. A scenario file is the same for every seed,
 * whereas the fuzzer generates a different scenario for each seed.
 */
export async function loadScenarioSource(scenario: Scenario): Promise<ScenarioSource> {
  const { fuzz } = scenario
  if (fuzz === undefined) return () => scenario
  const { generateFuzzScenario } = await import('../../search/generated.ts')
  return (seed, extensions) => generateFuzzScenario(fuzz, seed, extensions)
}

export const builtinScenarioFiles = (): readonly ResolvedFile[] =>
  builtinScenarios().map((name) => ({ path: builtinPath(name), displayName: name }))

export const toResolvedFile = (path: string): ResolvedFile => ({
  path,
  displayName: toPortablePath(path),
})

/**
 * Resolves a command-line argument: a path, the name of a built-in scenario, `troubleshooting/NAME`,
 * or a fuzz scenario such as `fuzz:3.4`, which is generated and has no file.
 * @throws {SimError} CLI_NO_SCENARIO.
 */
export function resolveScenarioFile(arg: string): ResolvedFile {
  const isFuzz = parseFuzzName(arg) !== undefined
  if (isFuzz || pathKind(arg) !== 'missing') return toResolvedFile(arg)
  if (isTwoWorldsLesson(arg)) throwNotAScenario('This command')
  const builtins = builtinScenarios()
  if (builtins.includes(arg)) return { path: builtinPath(arg), displayName: arg }
  // Each injected bug has a built-in scenario that demonstrates it.
  const isBugScenario = /^bugs\/[a-z-]+$/.test(arg) && pathKind(builtinPath(arg)) === 'file'
  if (isBugScenario) return { path: builtinPath(arg), displayName: arg }
  const example = join(PACKAGE_FOLDER, 'docs', `${arg}.yaml`)
  if (/^troubleshooting\/[a-z0-9-]+$/.test(arg) && pathKind(example) === 'file')
    return { path: example, displayName: arg }
  if (/^scenarios\/?$/.test(arg)) throwMissingDirectory(arg)
  const name = arg.replace(/^scenarios\//, '').replace(/\.ya?ml$/, '')
  const known = [...builtins, TWO_WORLDS.name]
  const similar = suggestNames(name, known)
  const titled = name === '' || known.includes(name) ? undefined : findByTitle(name, known)
  const likely = [...new Set([titled ?? [], similar].flat())].map((candidate) => `"${candidate}"`)
  const suggestion =
    likely.length === 0
      ? 'Pass a file or the name of a built-in scenario'
      : `Did you mean ${likely.join(' or ')}`
  return throwIssue({
    code: 'CLI_NO_SCENARIO',
    message: `No file or built-in scenario is named "${truncate(arg, 200)}".`,
    hint: `${suggestion}${likely.length === 0 ? '.' : '?'} \`etcdsim list\` lists the built-in scenarios.`,
  })
}

/** Whether an argument names the lesson `two-worlds`. A file of that name takes precedence. */
export const isTwoWorldsLesson = (arg: string): boolean =>
  arg === TWO_WORLDS.name && pathKind(arg) === 'missing'

/**
 * Rejects a command or an option that cannot be used with the lesson `two-worlds`.
 * @throws {SimError} CLI_NO_SCENARIO.
 */
export function throwNotAScenario(subject: string): never {
  const { name, scenarios } = TWO_WORLDS
  return throwIssue({
    code: 'CLI_NO_SCENARIO',
    message: `${subject} needs a scenario, but "${name}" is a lesson that compares two runs, like ${scenarios.join(' and ')}.`,
    hint: `Name one of them, or take the lesson with \`etcdsim walk ${name}\`.`,
  })
}

function throwMissingDirectory(arg: string): never {
  return throwIssue({
    code: 'CLI_NO_FOLDER',
    message: `The directory "${arg}" does not exist.`,
    hint: 'Use --builtin to run the built-in scenarios.',
  })
}
