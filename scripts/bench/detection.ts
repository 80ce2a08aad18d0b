import { assertDefined } from '../../src/base/assert.ts'
import { formatCheckName } from '../../src/harness/engine/failure.ts'
import type { FuzzOptions } from '../../src/harness/scenario/fuzz-options.ts'
import { DEFAULT_SHRINK_TIME_US } from '../../src/search/shrink/shrink.ts'
import { BUGS, findBugs } from '../../src/world/bugs/registry.ts'
import type { Benchmark } from './benchmark.ts'
import { detectBug, type SoughtBug, shrinkDetectedBug } from './bug-detection.ts'
import { cpuSeconds, medianOf } from './measure.ts'
import { measureInSubprocess, readFlag } from './subprocess.ts'
import { readTrackRecord } from './track-record.ts'

/** CPU seconds after which a bug counts as missed. */
const BUDGET_SECONDS = 120

interface Detection {
  /** From the first run to the end of the run without the bug that confirms the find. */
  readonly seconds: number
  readonly runs: number
  /** The check that failed, or null if the bug was missed. */
  readonly check: string | null
  /** The size of the shrunk scenario, and the command that repeats the run. */
  readonly details: string
  /** The size of the shrunk scenario, if there is one. */
  readonly bytes?: number
}

interface Search {
  readonly name: string
  readonly bug: SoughtBug
  /** The fuzz options from docs/track-record.md. Absent for a search with the default options. */
  readonly fuzz?: FuzzOptions
}

/**
 * Returns a search for each injected bug, or with `--track-record` for each bug in
 * docs/track-record.md. `--bug NAME` selects one of them.
 */
function listSearches(flags: readonly string[]): readonly Search[] {
  const only = readFlag(flags, '--bug')
  if (!flags.includes('--track-record')) {
    return (only === undefined ? BUGS : findBugs([only])).map((bug) => ({ name: bug.name, bug }))
  }
  const rows = readTrackRecord().filter(({ name }) => only === undefined || name === only)
  if (rows.length === 0) throw new Error(`The track record has no search for "${only}".`)
  return rows
}

/** `--from N` selects other seeds than 1, 2, 3 and so on. */
async function measure(name: string, flags: readonly string[]): Promise<Detection> {
  const firstSeed = Number(readFlag(flags, '--from') ?? 1)
  const start = cpuSeconds()
  const shouldStop = () => cpuSeconds() - start > BUDGET_SECONDS
  const options = { maxRuns: Number.POSITIVE_INFINITY, firstSeed, shouldStop }
  const search = listSearches(flags).find((one) => one.name === name)
  const { bug, fuzz } = assertDefined(search, 'the bug exists')
  const { found, runs } = detectBug(bug, { ...options, fuzz })
  const seconds = cpuSeconds() - start
  if (found === null) return { seconds, runs, check: null, details: '' }
  const check = formatCheckName(found.violation)
  const option = typeof bug === 'string' ? '--fail-on-known-bugs' : `--bug ${name}`
  const command = `etcdsim run ${found.target} --seed ${found.seed} ${option}`
  // The bugs of the track record have scenarios already, and are not shrunk.
  if (typeof bug === 'string' || fuzz !== undefined)
    return { seconds, runs, check, details: `: ${command}` }
  const { yaml, isMinimal } = await shrinkDetectedBug(bug, found.seed, DEFAULT_SHRINK_TIME_US)
  const bytes = Buffer.byteLength(yaml)
  const shrunk = `${bytes} bytes${isMinimal ? '' : ' or less'}`
  return { seconds, runs, check, bytes, details: `, ${shrunk}: ${command}` }
}

/** Prints the CPU time until fuzzing detects each bug. Returns false if it misses one. */
function run(flags: readonly string[]): boolean {
  console.log(`detection (CPU seconds until fuzzing finds a bug; budget: ${BUDGET_SECONDS} s each)`)
  const results = listSearches(flags).map(({ name }) => {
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
  const sizes = results.flatMap(({ bytes }) => bytes ?? [])
  if (sizes.length > 0) console.log(`  shrunk to a median of ${medianOf(sizes)} bytes`)
  return found === results.length
}

export const detectionBenchmark: Benchmark = { name: 'detection', measure, run }
