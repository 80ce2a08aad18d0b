import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { simulate, type World } from '../../src/frontends/testing/testing.ts'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import type { Benchmark } from './benchmark.ts'
import { cpuSeconds, liveHeapMb, medianOf } from './measure.ts'
import { measureInSubprocess } from './subprocess.ts'
import { issueTwoTickets } from './users/application.ts'
import type { Cost } from './users/cost.ts'
import { installedEtcd } from './users/real-etcd.ts'

const BUDGETS = { cpuRatio: 8, timeRatio: 100, dayMs: 200, growthMb: 5 }
const MEMORY_RUNS = 1000
const MEMORY_SAMPLES = 10

/** Returns the median CPU time and elapsed time of a whole test, after as many for warming up. */
async function measureTests(count: number, body: (world: World) => Promise<void>): Promise<Cost> {
  const costs: Cost[] = []
  for (let seed = 0; seed < 2 * count; seed += 1) {
    const [before, start] = [cpuSeconds(), performance.now()]
    await simulate(3, { seed }, body)
    if (seed >= count)
      costs.push({ cpuMs: (cpuSeconds() - before) * 1000, timeMs: performance.now() - start })
  }
  return {
    cpuMs: medianOf(costs.map(({ cpuMs }) => cpuMs)),
    timeMs: medianOf(costs.map(({ timeMs }) => timeMs)),
  }
}

/** An entry module with an HTTP server and a gRPC client, which ends with its connections open. */
async function callService(world: World): Promise<void> {
  const entry = join(PACKAGE_FOLDER, 'docs/examples/two-services/src/ledger.ts')
  world.start('m1', entry, { env: { ETCD_HOSTS: world.endpoints.join() } })
  await world.eventually(() => fetch('http://m1:8080/payments', { method: 'POST' }))
}

/** Returns the live heap in MB, with the memory outside it, after each tenth of the runs. */
async function measureMemory(): Promise<readonly number[]> {
  const samples: number[] = []
  for (let seed = 1; seed <= MEMORY_RUNS; seed += 1) {
    await simulate(3, { seed }, callService)
    if (seed % (MEMORY_RUNS / MEMORY_SAMPLES) === 0)
      samples.push(liveHeapMb() + process.memoryUsage().external / 1e6)
  }
  return samples
}

const CASES: Readonly<Record<string, () => Promise<unknown>>> = {
  tickets: () =>
    measureTests(30, (world) => world.runApp((machine) => issueTwoTickets(world.url(machine)))),
  day: () => measureTests(10, (world) => world.runApp(() => sleep(86_400_000), { duration: '2d' })),
  memory: measureMemory,
}

const format = ({ cpuMs, timeMs }: Cost): string =>
  `${cpuMs.toFixed(0)} ms of CPU, ${timeMs.toFixed(0)} ms elapsed`

function compareTickets(): boolean {
  const own = measureInSubprocess<Cost>('apps', 'tickets', [])
  console.log(`  the ticket example: ${format(own)}`)
  if (installedEtcd() === undefined) {
    console.log('  with real members: etcd is not installed')
    return true
  }
  const real = measureInSubprocess<Cost>('users', 'real-tickets', [])
  const [cpuRatio, timeRatio] = [real.cpuMs / own.cpuMs, real.timeMs / own.timeMs]
  console.log(`  with real members: ${format(real)}`)
  console.log(`    ${cpuRatio.toFixed(1)} times the CPU (at least ${BUDGETS.cpuRatio})`)
  console.log(`    ${timeRatio.toFixed(0)} times the elapsed time (at least ${BUDGETS.timeRatio})`)
  return cpuRatio >= BUDGETS.cpuRatio && timeRatio >= BUDGETS.timeRatio
}

/** Measures whole tests of applications: their cost beside real members, idle time and leaks. */
export const appsBenchmark: Benchmark = {
  name: 'apps',
  measure: (label) => CASES[label]?.(),
  run() {
    console.log('apps (one test, with a new cluster of three)')
    const isCheaper = compareTickets()
    const day = measureInSubprocess<Cost>('apps', 'day', [])
    console.log(`  a day's sleep: ${format(day)} (budget: ${BUDGETS.dayMs} ms of CPU)`)
    const samples = measureInSubprocess<readonly number[]>('apps', 'memory', [])
    const growthMb = (samples.at(-1) ?? 0) - (samples[0] ?? 0)
    console.log(`  MB over ${MEMORY_RUNS} runs: ${samples.map((mb) => mb.toFixed(1)).join(' ')}`)
    console.log(`    growth: ${growthMb.toFixed(1)} MB (budget: ${BUDGETS.growthMb})`)
    return isCheaper && day.cpuMs < BUDGETS.dayMs && growthMb <= BUDGETS.growthMb
  },
}
