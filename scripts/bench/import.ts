import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import type { Benchmark } from './benchmark.ts'
import { medianOf } from './measure.ts'

const RUNS = 9

/** Runs in an empty process, since the benchmarks have already loaded the package's dependencies. */
const PROGRAM = `
const before = process.cpuUsage()
await import('etcdsim/testing')
const { user, system } = process.cpuUsage(before)
process.stdout.write(String((user + system) / 1000))`

const measureImportMs = (cwd: string): number =>
  Number(execFileSync(process.execPath, ['--input-type=module', '-e', PROGRAM], { cwd }))

/**
 * Measures the import of the built `etcdsim/testing`. `npm run bench -- import FOLDER` compares it
 * with another built checkout. The two alternate, so that machine load affects both alike.
 */
export const importBenchmark: Benchmark = {
  name: 'import',
  measure: () => undefined,
  run(flags) {
    console.log(`import (CPU time of importing etcdsim/testing, median of ${RUNS})`)
    const folders = [PACKAGE_FOLDER, ...flags.filter((flag) => !flag.startsWith('--'))]
    const unbuilt = folders.find((folder) => !existsSync(join(folder, 'dist', 'testing.js')))
    if (unbuilt !== undefined) {
      console.log(`  ${unbuilt} has no dist/testing.js. Run \`npm run build\` there first.`)
      return false
    }
    const runs = Array.from({ length: RUNS }, () => folders.map(measureImportMs))
    const [own = 0, ...others] = folders.map((_, index) =>
      medianOf(runs.map((run) => run[index] ?? 0)),
    )
    console.log(`  this checkout: ${own.toFixed(0)} ms`)
    for (const [index, ms] of others.entries())
      console.log(
        `  ${(own / ms).toFixed(2)} times the ${ms.toFixed(0)} ms of ${folders[index + 1]}`,
      )
    return true
  },
}
