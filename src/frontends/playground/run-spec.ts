import type { EtcdVersion } from '../../base/version.ts'
import type { AddedStep } from './added-step.ts'

/** The built-in scenarios by name, and the files that they reference by path. */
export interface ScenarioLibrary {
  readonly scenarios: Readonly<Record<string, string>>
  readonly files: Readonly<Record<string, string>>
  /** The etcdsim package version. */
  readonly version: string
}

/** The options of `etcdsim run` that select a run of a scenario, or change its verdict. */
export interface RunOptions {
  /** Default: the scenario's seed. */
  readonly seed?: string
  /** Bugs to inject in addition to the scenario's. */
  readonly bugs?: readonly string[]
  /** Default: the scenario's version. */
  readonly etcdVersion?: EtcdVersion | undefined
  readonly strict?: boolean | undefined
  readonly failOnKnownBugs?: boolean | undefined
}

/** The texts from which a run is made. They may hold secrets, so no link has them. */
export interface RunFiles {
  /** The path of a custom scenario or trace. Absent for a built-in or generated scenario. */
  readonly file?: string
  /** The path of that file in its project; see `FileReader`. */
  readonly projectPath?: string
  /** The text of a trace file. */
  readonly trace?: string
  /** Set if `trace` is gzipped, and in base64. */
  readonly isCompressed?: true
  /** Contents of custom or edited files, keyed by `SCENARIO_FILE` or by the path of a referenced file. */
  readonly edits: Readonly<Record<string, string>>
  /** Set once the editor has changed one of them, so that `file` no longer gives this run. */
  readonly isEdited?: true
}

/** The inputs that determine a run and its verdict. */
export interface RunSpec extends RunOptions, RunFiles {
  /** Name of a built-in or generated scenario, or of a custom one that is in `edits` or `trace`. */
  readonly scenarioName: string
  /** The steps that the user has added, sorted by time. */
  readonly steps: readonly AddedStep[]
}

export function filesOf(spec: RunSpec): RunFiles {
  const { scenarioName, steps, seed, bugs, etcdVersion, strict, failOnKnownBugs, ...files } = spec
  return files
}

/** Whether a run has an option other than its seed. */
export const hasOptions = ({ bugs = [], etcdVersion, strict, failOnKnownBugs }: RunOptions) =>
  Boolean(bugs.length > 0 || etcdVersion || strict || failOnKnownBugs)

/** Whether the files alone determine a run. */
export const isAsWritten = (spec: RunSpec): boolean =>
  spec.steps.length === 0 && spec.seed === undefined && !hasOptions(spec)

/** Returns the name of a built-in or generated scenario, and '' for a user's file of any name. */
export const builtInNameOf = ({ scenarioName, file }: RunSpec): string =>
  file === undefined ? scenarioName : ''

/** Returns the spec with new texts from the editor. */
export const withEdits = (spec: RunSpec, edits: RunFiles['edits']): RunSpec => ({
  ...spec,
  edits: { ...spec.edits, ...edits },
  isEdited: true,
})
