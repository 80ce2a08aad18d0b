import { createHash } from 'node:crypto'
import { appendFileSync, readFileSync, truncateSync } from 'node:fs'
import { throwIssue } from '../../../base/errors.ts'
import { parseJsonObject } from '../../../base/json.ts'
import { UNNAMED_RELEASE } from '../../../base/release.ts'
import { packageVersion } from '../../../harness/files/package.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { RunReport } from '../reporters/run-report.ts'
import type { SeedRange } from '../seed-range.ts'
import { appendToFile, isStream, type OutputFile, writeOrThrow } from '../write-file.ts'
import { type ExtensionOptions, listModuleFiles } from './extensions.ts'
import type { Batch, PlannedRun, RunPlan, Shard } from './plan.ts'
import type { SearchSettings } from './run-task.ts'

/** The line in a resume file that records a finished run. */
export interface RunRecord extends RunReport {
  /** A hash of all the inputs that determine the result, except the seed and the fault's number. */
  readonly input: string
}

/**
 * The line that a job writes before its first run, so that `merge-reports` can detect missing runs.
 */
export interface PlanRecord {
  /** Identifies the job. It is the same for all shards. */
  readonly job: string
  /** The release of etcdsim that ran it. */
  readonly release: string
  readonly shard: Shard
  /** The runs of the whole job, not only of this shard. */
  readonly batches: readonly PlannedBatch[]
  /** The scenario files that could not be loaded. */
  readonly invalidFiles: readonly string[]
  /**
   * The IDs of earlier jobs in this resume file that are out of date: they had invalid files, or
   * the input of one of their scenarios has changed since.
   */
  readonly replaces: readonly string[]
}

export interface PlannedBatch {
  readonly file: string
  readonly bugs: readonly string[]
  /** See `RunRecord.input`. */
  readonly input: string
  readonly seeds: SeedRange | string
  /** See `Batch.faults`. */
  readonly faults?: SeedRange | undefined
}

export interface ResumeOptions {
  readonly bugs: readonly string[]
  readonly extensions?: ExtensionOptions
  readonly checkDeterminism: boolean
  readonly search: SearchSettings | undefined
}

/**
 * The `--resume` file: a line of JSON for each job and each finished run. A recorded run is skipped
 * unless its input has changed. A killed process leaves at most one partial line.
 */
export class ResumeFile {
  private readonly path: string
  private readonly options: ResumeOptions
  private readonly content: ResumeContent
  private readonly inputs = new WeakMap<Scenario, string>()

  /** @throws {SimError} CLI_CANNOT_WRITE, CLI_NOT_A_RESUME_FILE. */
  constructor(path: string, options: ResumeOptions) {
    this.path = path
    this.options = options
    this.content = parseResumeFile(openForAppend(path))
  }

  /** Appends a `PlanRecord` that lists all the runs of the job. */
  addPlan(plan: RunPlan, invalidFiles: readonly string[]): void {
    const batches = plan.unsharded.map((batch) => this.toPlannedBatch(batch))
    const job = hash([batches, invalidFiles])
    const isOutdated = (earlier: PlanRecord): boolean =>
      earlier.invalidFiles.length > 0 || earlier.batches.some((old) => hasChanged(old, batches))
    const replaces = this.content.plans.filter(
      (earlier) => earlier.job !== job && isOutdated(earlier),
    )
    const record: PlanRecord = {
      job,
      release: packageVersion(),
      shard: plan.shard,
      batches,
      invalidFiles,
      replaces: replaces.map((earlier) => earlier.job),
    }
    this.append(record)
  }

  /** Returns a warning for each other release that has written to the file, as lines. */
  describeOtherReleases(): string {
    const current = packageVersion()
    return listReleases(this.content.plans)
      .filter((release) => release !== current)
      .map(
        (release) =>
          `warning: "${this.path}" has results of etcdsim ${release}, which ${current} does not reuse. Those runs are repeated.\n`,
      )
      .join('')
  }

  /** Returns the recorded report of a run, or undefined if it has not run with this input. */
  find(run: PlannedRun): RunReport | undefined {
    return this.content.runs.get(runKey(this.inputOf(run.scenario), run))
  }

  /** Appends a report synchronously. */
  add({ scenario }: PlannedRun, report: RunReport): void {
    this.append({ ...report, input: this.inputOf(scenario) })
  }

  private append(record: PlanRecord | RunRecord): void {
    appendToFile(toResumeOutput(this.path), `${JSON.stringify(record)}\n`)
  }

  private toPlannedBatch({ scenario, seeds, faults }: Batch): PlannedBatch {
    const { bugs } = this.options
    return {
      file: scenario.file ?? scenario.name,
      bugs,
      input: this.inputOf(scenario),
      seeds,
      faults,
    }
  }

  /**
   * Returns the hash for `RunRecord.input`. It covers included files, because a loaded scenario
   * contains their content.
   */
  private inputOf(scenario: Scenario): string {
    const { bugs, checkDeterminism, search, extensions = {} } = this.options
    const { module, failOnKnownBugs, strict } = extensions
    const input =
      this.inputs.get(scenario) ??
      hash([
        packageVersion(),
        scenario,
        bugs,
        checkDeterminism,
        search,
        failOnKnownBugs,
        strict,
        listModuleFiles(module).map((file) => readFileSync(file, 'utf8')),
      ])
    this.inputs.set(scenario, input)
    return input
  }
}

export const listReleases = (plans: readonly PlanRecord[]): readonly string[] => [
  ...new Set(plans.map(({ release }) => release)),
]

const hash = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16)

/** A file with a list of versions has a batch for each. */
function hasChanged(old: PlannedBatch, batches: readonly PlannedBatch[]): boolean {
  const same = batches.filter(
    ({ file, bugs }) => old.file === file && old.bugs.join() === bugs.join(),
  )
  return same.length > 0 && same.every(({ input }) => input !== old.input)
}

const runKey = (input: string, { seed, fault = 0 }: Pick<RunReport, 'seed' | 'fault'>): string =>
  `${input} ${fault} ${seed}`

/** Creates the file if necessary, drops a partial last line, and returns the complete lines. */
function openForAppend(path: string): string {
  return writeOrThrow(toResumeOutput(path), () => {
    if (isStream(path)) throwNotAResumeFile(path)
    appendFileSync(path, '')
    const bytes = readFileSync(path)
    if (!isResumeFile(bytes.toString('utf8', 0, PLAN_PREFIX.length))) throwNotAResumeFile(path)
    const end = bytes.lastIndexOf('\n') + 1
    if (end < bytes.length) truncateSync(path, end)
    return bytes.toString('utf8', 0, end)
  })
}

export const toResumeOutput = (path: string): OutputFile => ({
  path,
  example: '--resume out/part-1.ndjson',
  createsDirectory: true,
})

/** Every resume file starts with a `PlanRecord`. */
const PLAN_PREFIX = '{"job":"'

/** Returns true if the text starts as a resume file does, even if it ends within the first line. */
const isResumeFile = (text: string): boolean =>
  PLAN_PREFIX.startsWith(text.slice(0, PLAN_PREFIX.length))

/** @throws {SimError} CLI_TRUNCATED_RESULTS if the text is a resume file that ends within a line. */
export function requireCompleteLines(text: string, file: string): void {
  if (text === '' || text.endsWith('\n') || !isResumeFile(text)) return
  throwIssue({
    code: 'CLI_TRUNCATED_RESULTS',
    file,
    line: text.split('\n').length,
    message: 'The file ends in the middle of a line.',
    hint: 'Copy it again, repeat the command that wrote it with the same --resume file, or pass --allow-incomplete.',
  })
}

function throwNotAResumeFile(path: string): never {
  return throwIssue({
    code: 'CLI_NOT_A_RESUME_FILE',
    file: path,
    message: 'This file was not written by `--resume` of this version of etcdsim.',
    hint: 'Choose another name, or remove the file.',
  })
}

export interface ResumeContent {
  /** The recorded plans, except those that a later job has replaced. */
  readonly plans: readonly PlanRecord[]
  /** The recorded runs, by `runKey`. */
  readonly runs: ReadonlyMap<string, RunRecord>
  /** The numbers of the lines that hold no complete record. */
  readonly damagedLines: readonly number[]
}

/** Parses the contents of a resume file, skipping partial lines. */
export function parseResumeFile(text: string): ResumeContent {
  let plans: readonly PlanRecord[] = []
  const runs = new Map<string, RunRecord>()
  const damagedLines: number[] = []
  for (const [index, line] of text.split('\n').entries()) {
    const record = parseRecord(line)
    if (record === undefined && line !== '') damagedLines.push(index + 1)
    if (record === undefined) continue
    if ('job' in record)
      plans = [...plans.filter(({ job }) => !record.replaces.includes(job)), record]
    else runs.set(runKey(record.input, record), record)
  }
  return { plans, runs, damagedLines }
}

function parseRecord(line: string): PlanRecord | RunRecord | undefined {
  const record: Partial<PlanRecord & RunRecord> = parseJsonObject(line) ?? {}
  if (typeof record.job === 'string' && Array.isArray(record.batches))
    return { release: UNNAMED_RELEASE, ...record } as PlanRecord
  return typeof record.input === 'string' && typeof record.verdict === 'string'
    ? (record as RunRecord)
    : undefined
}
