// Implements `run --shrink`, which `fuzz` always enables. Shrinking starts when the reports are
// complete, takes one run of each kind of failure, and has one time limit for all of them, so that
// its cost does not depend on the number of failed runs. It writes to stderr, because its result
// depends on the speed of the computer and stdout may be a report.

import { dirname, join } from 'node:path'
import { SimError } from '../../../base/errors.ts'
import { InterruptedError } from '../../../base/interruption.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { parseScenario } from '../../../harness/scenario/parse.ts'
import type { SerializedScenario } from '../../../harness/scenario/serialize/serialize.ts'
import type { ScenarioDocument } from '../../../search/document.ts'
import { shrinkScenario } from '../../../search/shrink/scenario.ts'
import { DEFAULT_SHRINK_TIME_US } from '../../../search/shrink/shrink.ts'
import { IncludedFiles } from '../../files/load-scenario.ts'
import { quotePath, toPortablePath } from '../../files/platform.ts'
import { loadDiagnoserIfAsserted } from '../load-diagnosis.ts'
import { failureKey, formatRunName } from '../reporters/run-report.ts'
import { resolveScenarioFile } from '../scenario-files.ts'
import type { Terminal } from '../terminal.ts'
import { writeWithDirectory } from '../write-file.ts'
import { formatExtensionArgs, loadExtensions } from './extensions.ts'
import type { RunPlan } from './plan.ts'
import { LOG_INTERVAL_MS } from './progress-logger.ts'
import type { FinishedRun } from './report-results.ts'
import { isSearched, type RunSettings } from './run-task.ts'
import { Subjects } from './subjects.ts'
import { toFileName } from './trace-folder.ts'

export interface ShrinkOptions {
  /** Time limit for all failures together, in microseconds of real time. */
  readonly shrinkTime?: number
  /** The directory in which each shrunk scenario gets a subdirectory. */
  readonly output?: string
  readonly jobs?: number
}

/**
 * The maximum number of distinct failures to shrink. With more, each would get too small a share of
 * the time limit.
 */
const MAX_FAILURES = 3

/** Collects the distinct failures of a job, and shrinks the first few. */
export class FailureShrinker {
  private readonly plan: RunPlan
  private readonly settings: RunSettings
  private readonly options: ShrinkOptions
  private readonly terminal: Terminal
  /** The first run of each failure, by `failureKey`. */
  private readonly failures = new Map<string, FinishedRun>()

  constructor(plan: RunPlan, settings: RunSettings, options: ShrinkOptions, terminal: Terminal) {
    this.plan = plan
    this.settings = settings
    this.options = options
    this.terminal = terminal
  }

  add(finished: FinishedRun): void {
    const { verdict, failures } = finished.report
    // Expected failures, such as known upstream bugs, are shrunk only if the job is that single
    // run: the user then evidently wants it shrunk.
    const isChosen = this.plan.count === 1 && failures.length > 0
    if (verdict !== 'failed' && !isChosen) return
    // A warning is about what a run lacks, so removing more of the run explains nothing.
    if (failures[0]?.kind === 'warning') return
    const key = failureKey(finished.report)
    if (!this.failures.has(key)) this.failures.set(key, finished)
  }

  /**
   * Shrinks and saves the failures. Once `signal` has aborted, they are saved as they are. A failure
   * that cannot be shrunk is mentioned, and is not an error.
   * @throws {SimError} CLI_CANNOT_WRITE.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { terminal, failures, settings } = this
    const { shrinkTime = DEFAULT_SHRINK_TIME_US, output = '.etcdsim' } = this.options
    const chosen = [...failures.values()].slice(0, MAX_FAILURES)
    if (chosen.length === 0 || shrinkTime === 0) return
    const subject =
      failures.size === 1
        ? 'the failure'
        : `${chosen.length} of ${failures.size} different failures`
    terminal.err(
      signal.aborted
        ? `Saving ${subject}.\n`
        : `Shrinking ${subject} for up to ${formatDuration(shrinkTime)}.\n`,
    )
    const deadline = Date.now() + shrinkTime / 1000
    const folders = new Set<string>()
    for (const [index, failure] of chosen.entries()) {
      const maxTimeUs = (1000 * Math.max(0, deadline - Date.now())) / (chosen.length - index)
      const shrunk = await this.shrinkOne(failure, { maxTimeUs, signal })
      if (shrunk === undefined) continue
      // Scenarios in different directories can have the same name.
      const name = toFileName(failure.report)
      const folder = folders.has(name) ? `${name}-${index + 1}` : name
      folders.add(folder)
      const path = toPortablePath(join(output, folder, 'shrunk.yaml'))
      const example = '--output out'
      writeWithDirectory({ path, example }, shrunk.yaml)
      for (const [file, bytes] of shrunk.files)
        writeWithDirectory(
          { path: join(dirname(path), file), example },
          Buffer.from(bytes, 'latin1'),
        )
      const limit = signal.aborted ? 'interrupted' : 'time limit reached'
      const state = shrunk.isMinimal ? 'minimal' : `${limit}, may not be minimal`
      const args = [quotePath(path), ...formatExtensionArgs(settings.extensions)]
      terminal.err(`${path}: ${shrunk.size}; ${state} (${shrunk.attempts} attempts).\n`)
      terminal.err(`  Reproduce: ${terminal.name} run ${args.join(' ')}\n`)
    }
  }

  private async shrinkOne(
    { run, report }: FinishedRun,
    limits: { maxTimeUs: number; signal: AbortSignal },
  ) {
    const { settings } = this
    const { err, status, isErrTerminal } = this.terminal
    const { scenario, seed } = run
    const label = `${report.file}, ${formatRunName(report)}`
    let loggedAt = Date.now()
    const onProgress = (progress: string): void => {
      status(`${label}: ${progress}`)
      if (isErrTerminal || Date.now() - loggedAt < LOG_INTERVAL_MS) return
      loggedAt = Date.now()
      err(`${label}: ${progress}\n`)
    }
    const diagnoser = await loadDiagnoserIfAsserted(scenario)
    const extensions = { ...loadExtensions(settings.extensions, settings.bugs), diagnoser }
    try {
      const subjects = new Subjects(settings)
      const found = isSearched(scenario, settings) ? subjects.run(run, extensions) : undefined
      const failing = found?.baseline ? found : { document: subjects.documentOf(scenario) }
      const options = { ...limits, seed: found?.run.seed ?? seed, extensions, onProgress }
      const shrunk = await shrinkScenario(failing, options).finally(() => status(''))
      return { ...shrunk, ...copyIncludedFiles(shrunk, failing.document) }
    } catch (thrown) {
      if (!(thrown instanceof SimError || thrown instanceof InterruptedError)) throw thrown
      err(`${label} was not shrunk: ${thrown.message}\n`)
      return undefined
    }
  }
}

/** Adds the user's files that a shrunk scenario still includes. */
function copyIncludedFiles(
  shrunk: SerializedScenario,
  { source }: ScenarioDocument,
): SerializedScenario {
  if (source === undefined) return shrunk
  const { file } = source.options
  const { read, readBytes, paths } = new IncludedFiles(resolveScenarioFile(file).path)
  let { yaml } = shrunk
  parseScenario(yaml, { file, read, readBytes })
  const files = new Map(shrunk.files)
  for (const name of [...paths.keys()]) {
    // A file from outside the scenario's directory is copied into the output directory too.
    const copy = name.replace(/^(?:[a-z]:)?[/\\]|\.\.[/\\]/gi, '_')
    const bytes = readBytes(name)
    if (bytes !== undefined) files.set(copy, bytes)
    yaml = yaml.replaceAll(name, () => copy)
  }
  return { yaml, files }
}
