import { assertDefined } from '../../src/base/assert.ts'
import { detectBug, shrinkDetectedBug } from '../../src/harness/explore/bug-detection.ts'
import { formatCheckName } from '../../src/harness/run/failure.ts'
import { BUGS, findBugs } from '../../src/world/bugs/registry.ts'
import type { Benchmark } from './main.ts'
import { cpuSeconds, medianOf } from './measure.ts'
import { measureInSubprocess } from './subprocess.ts'

/** CPU seconds after which a bug counts as missed. */
const BUDGET_SECONDS = 120

/** CPU seconds for shrinking a failure, like the default of `--shrink-time`. */
const SHRINK_SECONDS = 30

interface Detection {
  /** From the first run to the end of the run without the bug that confirms the find. */
  readonly seconds: number
  readonly runs: number
  /** The check that failed, or null if the bug was missed. */
  readonly check: string | null
  /** The size of the shrunk scenario, and the command that repeats the run. */
  readonly details: string
}

const readFlag = (flags: readonly string[], name: string): string | undefined =>
  flags.includes(name) ? flags[flags.indexOf(name) + 1] : undefined

/** `--from N` selects other seeds than 1, 2, 3 and so on. */
function measure(name: string, flags: readonly string[]): Detection {
  const firstSeed = Number(readFlag(flags, '--from') ?? 1)
  const start = cpuSeconds()
  const shouldStop = () => cpuSeconds() - start > BUDGET_SECONDS
  const options = { maxRuns: Number.POSITIVE_INFINITY, firstSeed, shouldStop }
  const bug = assertDefined(findBugs([name])[0], 'the bug exists')
  const { found, runs } = detectBug(bug, options)
  const seconds = cpuSeconds() - start
  if (found === null) return { seconds, runs, check: null, details: '' }
  const { size, isMinimal } = shrinkDetectedBug(bug, found.seed, {
    shouldStop: () => cpuSeconds() - start > seconds + SHRINK_SECONDS,
  })
  const shrunk = `size ${size}${isMinimal ? '' : ' or less'}`
  const details = `, ${shrunk}: etcdsim run ${found.target} --seed ${found.seed} --bug ${name}`
  return { seconds, runs, check: formatCheckName(found.violation), details }
}

/**
 * Prints the CPU time until fuzzing detects each injected bug, or the one that `--bug NAME` selects.
 * Returns false if it misses one.
 */
function run(flags: readonly string[]): boolean {
  console.log(`detection (CPU seconds until fuzzing finds a bug; budget: ${BUDGET_SECONDS} s each)`)
  const only = readFlag(flags, '--bug')
  const results = (only === undefined ? BUGS : findBugs([only])).map(({ name }) => {
    const result = measureInSubprocess<Detection>('detection', name, flags)
    const { seconds, runs, check, details } = result
    console.log(
      `  ${name.padEnd(32)} ${seconds.toFixed(1).padStart(6)} s ${`${runs}`.padStart(5)} runs  ${check ?? '(missed)'}${details}`,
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
