import type { AddedStep } from './added-step.ts'

/** The built-in scenarios by name, and the files that they reference by path. */
export interface ScenarioLibrary {
  readonly scenarios: Readonly<Record<string, string>>
  readonly files: Readonly<Record<string, string>>
  /** The etcdsim package version. */
  readonly version: string
}

/** The inputs that determine a run. */
export interface RunSpec {
  /** Name of a built-in or generated scenario, or of a custom one that is in `edits` or `trace`. */
  readonly scenarioName: string
  /** The path of a custom scenario or trace, for messages. Default: `scenarioName`. */
  readonly file?: string
  /** The text of a trace file. */
  readonly trace?: string
  /** Bugs to inject in addition to the scenario's. */
  readonly bugs?: readonly string[]
  /** Default: the scenario's seed. */
  readonly seed?: string
  /** The steps that the user has added, sorted by time. */
  readonly steps: readonly AddedStep[]
  /** Contents of edited files, keyed by `SCENARIO_FILE` or by the path of a referenced file. */
  readonly edits: Readonly<Record<string, string>>
}
