import { assertDefined } from '../../../base/assert.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { detectBug, shrinkDetectedBug } from '../../../harness/explore/bug-detection.ts'
import { formatCheckId } from '../../../harness/explore/failure.ts'
import { BUGS, findBugs } from '../../../world/bugs/registry.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { openTaskPool, type TaskKind, type TaskPool } from '../worker-pool.ts'

export interface BugsOptions {
  readonly score?: boolean
  readonly maxRuns?: number
  /** Time limit, in microseconds of real time. */
  readonly maxTime?: number
  /** Number of worker processes. Default: one per CPU core. */
  readonly jobs?: number
}

interface BugSettings {
  /**
   * The real time, as a `Date.now()` value, after which no run starts. Null without a time limit.
   */
  readonly deadline: number | null
}

interface BugTask {
  /** The name of the injected bug. */
  readonly bug: string
  readonly seed: number
}

/** A fuzz run that detected a bug. */
interface Detection {
  readonly kind: 'found'
  /** The name of the fuzz scenario. */
  readonly target: string
  /** The check that failed. */
  readonly check: string
  /** Size of the shrunk scenario, or null if shrinking did not reach a minimum. */
  readonly decisions: number | null
}

type BugTaskResult = Detection | { readonly kind: 'not-found' } | { readonly kind: 'out-of-time' }

interface BugScore {
  readonly bug: string
  /** The number of runs. Seeds start at 1, so this is also the last seed. */
  readonly runs: number
  /** Null if the bug was missed. */
  readonly found: Detection | null
}

/** Time limit for shrinking one failure. Equal to the default of the `shrink` command. */
const SHRINK_TIMEOUT_MS = 30_000

/**
 * Implements `etcdsim bugs`: lists the injected bugs. With `--score`, fuzzes each one, reports how
 * many runs it took to detect and how far the failure shrinks, and returns 1 if any bug is missed.
 */
export async function bugsCommand(
  names: readonly string[],
  options: BugsOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { out, name: program, cores = 1 } = terminal
  const targets = names.length === 0 ? BUGS : findBugs(names)
  if (options.score !== true) {
    for (const { name, replaces, description } of targets) {
      out(`${name}  (${replaces})\n  ${description}\n  ${program} walk bugs/${name} --explain\n`)
    }
    return 0
  }
  const { maxRuns = 1000, maxTime, jobs = cores } = options
  const deadline = maxTime === undefined ? null : Date.now() + maxTime / 1000
  const pool = openTaskPool(BUG_TASKS, { deadline }, Math.min(jobs, targets.length), terminal)
  // All searches start at once. The pool's queue makes them take turns, so they share a time limit.
  const searches = targets.map(({ name }) => scoreBug(pool, name, maxRuns))
  const printInOrder = async (): Promise<void> => {
    for (const search of searches) out(`${formatScore(await search, program)}\n`)
  }
  const [scores] = await Promise.all([Promise.all(searches), printInOrder()]).finally(pool.close)
  const count = scores.filter(({ found }) => found !== null).length
  const sizes = scores.flatMap(({ found }) => found?.decisions ?? [])
  const median = [...sizes].sort((a, b) => a - b)[Math.floor(sizes.length / 2)]
  const medianText =
    median === undefined
      ? ''
      : `; median size of ${sizes.length} shrunk scenarios: ${formatCount(median, 'decision')}`
  out(`${count} of ${targets.length} injected bugs found${medianText}\n`)
  return count === targets.length ? 0 : 1
}

async function scoreBug(
  pool: TaskPool<BugTask, BugTaskResult>,
  bug: string,
  maxRuns: number,
): Promise<BugScore> {
  for (let seed = 1; seed <= maxRuns; seed += 1) {
    const result = await pool.run({ bug, seed })
    if (result.kind === 'found') return { bug, runs: seed, found: result }
    if (result.kind === 'out-of-time') return { bug, runs: seed - 1, found: null }
  }
  return { bug, runs: maxRuns, found: null }
}

function formatScore({ bug, runs, found }: BugScore, program: string): string {
  const effort = `${bug.padEnd(26)} after ${formatCount(runs, 'run')}`
  if (found === null) return `missed  ${effort}`
  const { target, check, decisions } = found
  const size = decisions === null ? 'not fully shrunk' : formatCount(decisions, 'decision')
  return `found   ${effort}, by ${check}, ${size}: ${program} run ${target} --seed ${runs} --bug ${bug}`
}

/** Each task fuzzes one bug with one seed, and shrinks the run if it detects the bug. */
export const BUG_TASKS: TaskKind<BugSettings, BugTask, BugTaskResult> = {
  name: 'bugs',
  createHandler:
    ({ deadline }) =>
    (task) =>
      trySeed(task, deadline ?? Number.POSITIVE_INFINITY),
}

function trySeed({ bug: name, seed }: BugTask, deadline: number): BugTaskResult {
  if (Date.now() > deadline) return { kind: 'out-of-time' }
  const bug = assertDefined(findBugs([name])[0], 'the bug exists')
  const { found } = detectBug(bug, { firstSeed: seed, maxRuns: 1 })
  if (found === null) return { kind: 'not-found' }
  const until = Math.min(deadline, Date.now() + SHRINK_TIMEOUT_MS)
  const shrunk = shrinkDetectedBug(bug, found.seed, { shouldStop: () => Date.now() > until })
  return {
    kind: 'found',
    target: found.target,
    check: formatCheckId(found.violation.check),
    decisions: shrunk.isMinimal ? shrunk.size : null,
  }
}
