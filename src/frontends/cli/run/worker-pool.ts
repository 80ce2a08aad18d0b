import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { commandOf } from '../../../harness/run/run.ts'
import type { RunReport } from '../reporters/run-report.ts'
import type { JobLimits } from './limits.ts'
import type { PlannedRun, RunChunk } from './plan.ts'
import type { ProgressLines } from './progress-lines.ts'

/** How other processes of this command are started. */
export interface Elsewhere {
  /** The program and its first words: Node, its options, the script. */
  readonly again: readonly string[]
  /** Words that every one gets: `--bug`, `--trace`, `--twice`. */
  readonly words: readonly string[]
  readonly bugs: readonly string[]
  /** Takes what they print on standard error. */
  readonly err: (text: string) => unknown
  readonly limits: JobLimits
  readonly progress: ProgressLines
}

/**
 * Makes the runs of a chunk in a process of its own, in their order. Those that it ends without telling are told
 * as failures, unless the job is over: then they are left out.
 */
export async function runElsewhere(
  chunk: RunChunk,
  elsewhere: Elsewhere,
): Promise<readonly RunReport[]> {
  const { again, words, err, limits, progress } = elsewhere
  if (limits.isOver) return []
  const [program = '', ...first] = again
  const time = Number.isFinite(limits.leftMs) ? ['--for', `${Math.ceil(limits.leftMs)}ms`] : []
  const asked = ['run', ...chunk.words, ...words, ...time, '--jobs', '1', '--reporter', 'ndjson']
  const child = spawn(program, [...first, ...asked], { stdio: ['ignore', 'pipe', 'pipe'] })
  // What it has told is kept, and the rest is not wanted any more.
  const forget = limits.onEnd(() => child.kill('SIGKILL'))
  child.stderr.setEncoding('utf8').on('data', err)
  const ended = new Promise<string>((resolve) => {
    child.on('error', (error) => resolve(`could not be started (${error.message})`))
    child.on('close', (code, signal) => resolve(sayEnd(code, signal)))
  })
  const told: RunReport[] = []
  for await (const line of createInterface({ input: child.stdout })) {
    const report = readReport(line)
    if (report === undefined) continue
    told.push(report)
    progress.count()
  }
  const end = await ended
  forget()
  if (limits.isOver) return told
  const planned = [...chunk.runs()].slice(told.length)
  return [...told, ...planned.map((run) => diedReport(run, end, elsewhere))]
}

const sayEnd = (code: number | null, signal: string | null): string =>
  signal === null ? `ended with exit code ${code}` : `was ended by ${signal}`

/** A line that is cut off is no report. */
function readReport(line: string): RunReport | undefined {
  try {
    // Written by the same program on the other side of the pipe.
    return JSON.parse(line) as RunReport
  } catch {
    return undefined
  }
}

function diedReport({ scenario, seed }: PlannedRun, end: string, { bugs }: Elsewhere): RunReport {
  return {
    name: scenario.name,
    file: scenario.file ?? scenario.name,
    seed,
    verdict: 'died',
    facts: null,
    reasons: [`The process that should have run this ${end} before it had told how it went.`],
    details: [],
    diagnoses: [],
    comparison: null,
    command: commandOf(scenario, seed, bugs),
  }
}

/**
 * Does work for every item, `jobs` at a time, and hands the results out in the order of the items,
 * each as soon as all before it have been.
 */
export async function* inOrder<T, R>(
  items: readonly T[],
  jobs: number,
  work: (item: T) => Promise<R>,
): AsyncGenerator<R> {
  const pending: Promise<R>[] = []
  let next = 0
  const startOne = (): void => {
    const item = items[next]
    if (item === undefined) return
    next += 1
    const result = work(item)
    // Heard when its turn comes: until then a failure is not an unheard one.
    result.catch(() => undefined)
    pending.push(result)
    // Whoever is done begins the next item, even while an earlier one is still at work.
    result.then(startOne, () => undefined)
  }
  for (let job = 0; job < jobs; job += 1) startOne()
  for (let result = pending.shift(); result !== undefined; result = pending.shift()) {
    yield await result
  }
}
