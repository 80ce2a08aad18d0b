import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import type { Benchmark } from './benchmark.ts'
import { medianOf } from './measure.ts'

/** Runs per command. The commands alternate, so that machine load affects both alike. */
const RUNS = 15
/** Maximum time to the first output. */
const BUDGET_MS = 700
const PROGRAM = join(PACKAGE_FOLDER, 'dist', 'etcdsim.js')

/** Milliseconds from the start of a Node process to its first output, and to its end. */
interface Times {
  readonly first: number
  readonly end: number
}

/**
 * Prints the time until the built CLI's first output, next to an empty Node process. Unlike the
 * other benchmarks it measures elapsed time, so file I/O counts. Returns whether the budget is met.
 */
async function benchStartup(): Promise<boolean> {
  console.log(`startup (milliseconds, median of ${RUNS}; budget: first output in ${BUDGET_MS} ms)`)
  if (!existsSync(PROGRAM)) {
    console.log('  dist/etcdsim.js does not exist. Run `npm run build` first.')
    return false
  }
  const bare: Times[] = []
  const timeline: Times[] = []
  for (let turn = 0; turn < RUNS; turn += 1) {
    bare.push(await timeProcess(['-e', 'console.log(0)']))
    timeline.push(await timeProcess([PROGRAM]))
  }
  console.log(`  node -e        ${formatTimes(bare)}`)
  const isMet = medianOf(timeline.map(({ first }) => first)) < BUDGET_MS
  console.log(`  etcdsim        ${formatTimes(timeline)} ${isMet ? '(met)' : '(missed)'}`)
  return isMet
}

function timeProcess(args: readonly string[]): Promise<Times> {
  return new Promise((resolve, reject) => {
    const start = performance.now()
    let first: number | undefined
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    child.stdout.on('data', () => {
      first ??= performance.now() - start
    })
    child.on('error', reject)
    child.on('close', (code) => {
      if (code === 0 && first !== undefined) resolve({ first, end: performance.now() - start })
      else reject(new Error(`node ${args.join(' ')} exited with code ${code}.`))
    })
  })
}

function formatTimes(times: readonly Times[]): string {
  const first = medianOf(times.map((time) => time.first))
  const end = medianOf(times.map((time) => time.end))
  return `first output ${first.toFixed(0).padStart(4)}, end ${end.toFixed(0).padStart(4)}`
}

export const startupBenchmark: Benchmark = {
  name: 'startup',
  measure: () => undefined,
  run: benchStartup,
}
