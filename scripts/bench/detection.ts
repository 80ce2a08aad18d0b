import { detectBug } from '../../src/harness/explore/bug-detection.ts'
import { formatCheckId } from '../../src/harness/explore/failure.ts'
import { BUGS, findBugs } from '../../src/world/bugs/registry.ts'
import type { Benchmark } from './main.ts'
import { cpuSeconds, medianOf } from './measure.ts'
import { measureInSubprocess } from './subprocess.ts'

/** CPU seconds after which a bug counts as missed. */
const BUDGET_SECONDS = 120

interface Detection {
  /** From the first run to the end of the run without the bug that confirms the find. */
  readonly seconds: number
  readonly runs: number
  /** The check that failed, or null if the bug was missed. */
  readonly check: string | null
}

/** `--from N` selects other seeds than 1, 2, 3 and so on. */
function measure(name: string, flags: readonly string[]): Detection {
  const firstSeed = flags.includes('--from') ? Number(flags[flags.indexOf('--from') + 1]) : 1
  const start = cpuSeconds()
  const shouldStop = () => cpuSeconds() - start > BUDGET_SECONDS
  const options = { maxRuns: Number.POSITIVE_INFINITY, firstSeed, shouldStop }
  const [result] = findBugs([name]).map((bug) => detectBug(bug, options))
  const check = result?.found ? formatCheckId(result.found.violation.check) : null
  return { seconds: cpuSeconds() - start, runs: result?.runs ?? 0, check }
}

/** Prints the CPU time until fuzzing detects each injected bug. Returns false if it misses one. */
function run(flags: readonly string[]): boolean {
  console.log(`detection (CPU seconds until fuzzing finds a bug; budget: ${BUDGET_SECONDS} s each)`)
  const results = BUGS.map(({ name }) => {
    const result = measureInSubprocess<Detection>('detection', name, flags)
    const { seconds, runs, check } = result
    console.log(
      `  ${name.padEnd(32)} ${seconds.toFixed(1).padStart(6)} s ${`${runs}`.padStart(5)} runs  ${check ?? '(missed)'}`,
    )
    return result
  })
  const found = results.filter(({ check }) => check !== null).length
  const times = results.map(({ seconds }) => seconds)
  console.log(
    `  ${found} of ${results.length} found; median ${medianOf(times).toFixed(1)} s, worst ${Math.max(...times).toFixed(1)} s`,
  )
  return found === results.length
}

export const detectionBenchmark: Benchmark = { name: 'detection', measure, run }
