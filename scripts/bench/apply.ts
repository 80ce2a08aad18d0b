import { simulate } from '../../src/frontends/testing/testing.ts'
import { Simulation, type Step, scenario } from '../../src/index.ts'
import type { Benchmark } from './benchmark.ts'
import { cpuSeconds } from './measure.ts'
import { measureInSubprocess } from './subprocess.ts'

const BATCHES = 6
const BATCH_SIZE = 500
/** The most that the last batch may cost relative to the second. The first one warms up. */
const MAX_RATIO = 1.1

const REQUESTS: Readonly<Record<string, (key: string) => Step>> = {
  etcdctl: (key) => ({ etcdctl: `put ${key} v` }),
  'put to a role': (key) => ({ put: { key, value: 'v', to: 'leader' } }),
  'failing etcdctl': (key) => ({ etcdctl: `get ${key} --rev=99`, 'allow-failure': true }),
  curl: () => ({ curl: { url: 'http://10.10.10.1:2379/version' } }),
}

/** Returns the CPU time per call of each batch, in milliseconds. */
async function measureBatches(call: (name: string) => unknown): Promise<readonly number[]> {
  const costs: number[] = []
  for (let batch = 0; batch < BATCHES; batch += 1) {
    const before = cpuSeconds()
    for (let index = 0; index < BATCH_SIZE; index += 1) await call(`k${batch}-${index}`)
    costs.push(((cpuSeconds() - before) * 1000) / BATCH_SIZE)
  }
  return costs
}

async function measure(label: string, [api]: readonly string[]) {
  const request = REQUESTS[label]
  if (request === undefined) return undefined
  if (api === 'world') {
    let costs: readonly number[] = []
    await simulate(3, { seed: 1 }, async (world) => {
      costs = await measureBatches((name) => world.apply(request(`/${name}`)))
    })
    return costs
  }
  const run = Simulation.start(scenario({ cluster: 3, duration: '1h' }))
  run.runUntil('20s')
  return measureBatches((name) => {
    run.apply({ ...request(`/${name}`), as: name })
    run.runUntil(() => run.stepMonitor.outcomeOf(name)?.endedAt != null)
  })
}

function compare(api: string, label: string): boolean {
  const costs = measureInSubprocess<readonly number[]>('apply', label, [api])
  const ratio = (costs.at(-1) ?? 0) / (costs[1] ?? 0)
  const batches = costs.map((ms) => ms.toFixed(2)).join(' ')
  console.log(`  ${api}.apply, ${label}: ${batches}; last to second: ${ratio.toFixed(2)}`)
  return ratio <= MAX_RATIO
}

/** Measures whether a call of `apply` costs more after many earlier calls. */
export const applyBenchmark: Benchmark = {
  name: 'apply',
  measure,
  run() {
    console.log(`apply (ms per call, in batches of ${BATCH_SIZE}; budget: ${MAX_RATIO} times)`)
    return ['world', 'Simulation']
      .flatMap((api) => Object.keys(REQUESTS).map((label) => compare(api, label)))
      .every(Boolean)
  },
}
