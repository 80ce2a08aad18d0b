import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { formatReproCommand } from '../../../harness/run/run.ts'
import type { RunReport } from '../reporters/run-report.ts'
import type { JobLimits } from './limits.ts'
import type { PlannedRun, RunChunk } from './plan.ts'
import type { ProgressLogger } from './progress-logger.ts'

export interface WorkerOptions {
  /** The argv that starts this program: Node, its options and the script. */
  readonly selfCommand: readonly string[]
  /** Arguments passed to every worker, such as `--bug` and `--trace`. */
  readonly sharedArgs: readonly string[]
  readonly bugs: readonly string[]
  /** Receives the workers' stderr. */
  readonly err: (text: string) => unknown
  readonly limits: JobLimits
  readonly progress: ProgressLogger
}

/**
 * Runs a chunk in a child process and returns its reports in order. If the child exits early, its
 * remaining runs are reported as crashed, or are omitted if the job is stopping anyway.
 */
export async function runChunkInWorker(
  chunk: RunChunk,
  options: WorkerOptions,
): Promise<readonly RunReport[]> {
  const { selfCommand, sharedArgs, err, limits, progress } = options
  if (limits.shouldStop) return []
  const [program = '', ...nodeArgs] = selfCommand
  const timeLimit = Number.isFinite(limits.remainingMs)
    ? ['--max-time', `${Math.ceil(limits.remainingMs)}ms`]
    : []
  const args = [
    'run',
    ...chunk.args,
    ...sharedArgs,
    ...timeLimit,
    '--worker',
    '--jobs',
    '1',
    '--reporter',
    'ndjson',
  ]
  const child = spawn(program, [...nodeArgs, ...args], { stdio: ['ignore', 'pipe', 'pipe'] })
  // On abort, kill the worker and keep the reports received so far.
  const unsubscribe = limits.onAbort(() => child.kill('SIGKILL'))
  child.stderr.setEncoding('utf8').on('data', err)
  const exited = new Promise<string>((resolve) => {
    child.on('error', (error) => resolve(`could not be started (${error.message})`))
    child.on('close', (code, signal) => resolve(formatExit(code, signal)))
  })
  const reports: RunReport[] = []
  for await (const line of createInterface({ input: child.stdout })) {
    const report = parseReport(line)
    if (report === undefined) continue
    reports.push(report)
    progress.recordRun()
  }
  const exitReason = await exited
  unsubscribe()
  if (limits.shouldStop) return reports
  const unreported = [...chunk.runs()].slice(reports.length)
  return [...reports, ...unreported.map((run) => createCrashReport(run, exitReason, options))]
}

const formatExit = (code: number | null, signal: string | null): string =>
  signal === null ? `exited with code ${code}` : `was killed by ${signal}`

/** Returns undefined for a truncated line. */
function parseReport(line: string): RunReport | undefined {
  try {
    // The cast is safe because the worker is this same program.
    return JSON.parse(line) as RunReport
  } catch {
    return undefined
  }
}

function createCrashReport(
  { scenario, seed }: PlannedRun,
  exitReason: string,
  { bugs }: WorkerOptions,
): RunReport {
  return {
    name: scenario.name,
    file: scenario.file ?? scenario.name,
    seed,
    verdict: 'crashed',
    stats: null,
    reasons: [`No result for this run: the worker process ${exitReason}.`],
    failures: [],
    totals: null,
    warnings: [],
    details: [],
    diagnoses: [],
    comparison: null,
    reproCommand: formatReproCommand(scenario, seed, bugs),
  }
}

/**
 * Maps `items` through `work` with at most `jobs` calls in flight, and yields the results in input
 * order as they become available.
 */
export async function* mapConcurrently<T, R>(
  items: readonly T[],
  jobs: number,
  work: (item: T) => Promise<R>,
): AsyncGenerator<R> {
  const pending: Promise<R>[] = []
  let next = 0
  const startNext = (): void => {
    const item = items[next]
    if (item === undefined) return
    next += 1
    const result = work(item)
    // Prevent an unhandled rejection. The error is thrown when this result is awaited below.
    result.catch(() => undefined)
    pending.push(result)
    // Start the next item as soon as any finishes, even if an earlier one is still running.
    result.then(startNext, () => undefined)
  }
  for (let job = 0; job < jobs; job += 1) startNext()
  for (let result = pending.shift(); result !== undefined; result = pending.shift()) {
    yield await result
  }
}
