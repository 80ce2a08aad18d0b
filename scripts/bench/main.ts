// Entry point of `npm run bench [NAME] [FLAGS]`. Each case runs in its own process, and costs are
// CPU time. `users` compares whole operations with real etcd, and `detection` measures how soon
// fuzzing finds each injected bug. docs/performance.md lists all of them.

import { applyBenchmark } from './apply.ts'
import { appsBenchmark } from './apps.ts'
import type { Benchmark } from './benchmark.ts'
import { defaultSearchBenchmark } from './default-search.ts'
import { detectionBenchmark } from './detection.ts'
import { importBenchmark } from './import.ts'
import { pageBenchmark } from './page.ts'
import { pauseBenchmark } from './pause.ts'
import { propertiesBenchmark } from './properties.ts'
import { scaleBenchmark } from './scale.ts'
import { serveBenchmark } from './serve.ts'
import { startupBenchmark } from './startup.ts'
import { CASE } from './subprocess.ts'
import { testsBenchmark } from './tests.ts'
import { usersBenchmark } from './users/users.ts'
import { weeksBenchmark } from './weeks.ts'

const BENCHMARKS: readonly Benchmark[] = [
  testsBenchmark,
  weeksBenchmark,
  usersBenchmark,
  appsBenchmark,
  detectionBenchmark,
  defaultSearchBenchmark,
  serveBenchmark,
  scaleBenchmark,
  pauseBenchmark,
  propertiesBenchmark,
  applyBenchmark,
  importBenchmark,
  startupBenchmark,
  pageBenchmark,
]

async function main(args: readonly string[]): Promise<number> {
  const [wanted, ...flags] = args
  const isNamed = wanted !== undefined && !wanted.startsWith('--')
  const chosen = BENCHMARKS.filter(({ name }) => !isNamed || name === wanted)
  const first = chosen[0]
  if (first === undefined) {
    const names = BENCHMARKS.map(({ name }) => name).join(', ')
    console.error(`Unknown benchmark "${wanted}". Use one of ${names}.`)
    return 2
  }
  const [flag, label = '', ...rest] = flags
  if (flag === CASE) {
    const measured = await first.measure(label, rest)
    if (measured === undefined) return 2
    console.log(JSON.stringify(measured))
    return 0
  }
  const given = isNamed ? flags : args
  let isMet = true
  for (const benchmark of chosen) isMet = (await benchmark.run(given)) && isMet
  return isMet ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2))
