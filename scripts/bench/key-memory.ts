import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { ms, seconds } from '../../src/base/time.ts'
import { Simulation } from '../../src/harness/run/simulation.ts'
import type { Benchmark } from './main.ts'
import { measureApart } from './subprocess.ts'
import { bareCluster, clientUrl } from './users/cluster.ts'

const KEYS = 100_000
const WATCHERS = 1000
const AT_ONCE = 100
const VALUE = btoa('v'.repeat(20))
/** Megabytes of one member. */
const BUDGET = 200

/** Megabytes of each member: with all keys, with each changed twice more, and after a compaction. */
type Megabytes = readonly [full: number, changed: number, compacted: number]

/** Megabytes in use after everything that nobody needs is gone. */
function heapOf(collect: () => void): number {
  collect()
  return process.memoryUsage().heapUsed / 1e6
}

function measureMemory(): Megabytes {
  setFlagsFromString('--expose-gc')
  const collect: () => void = runInNewContext('gc')
  const cluster = bareCluster(3)
  const run = Simulation.start(cluster.scenario, { keepSteps: false, keep: 1 })
  run.runUntil(seconds(12))
  const base = heapOf(collect)
  const eachNow = (): number => (heapOf(collect) - base) / cluster.names.length
  const { hostname: host } = new URL(clientUrl(cluster.names[0] ?? ''))
  let asked = 0
  const ask = (path: string, message: object): void => {
    asked += 1
    const request = { method: 'POST', path, headers: [], body: JSON.stringify(message) } as const
    run.apply({
      kind: 'relay',
      id: `r${asked}`,
      via: 'operator',
      to: { host, port: 2379 },
      ...request,
    })
    run.runUntil(run.now + ms(6))
  }
  const nameOf = (place: number): string => btoa(`k${place}`)
  const fill = (): void => {
    for (let from = 0; from < KEYS; from += AT_ONCE) {
      const success = Array.from({ length: AT_ONCE }, (_, place) => {
        return { request_put: { key: nameOf(from + place), value: VALUE } }
      })
      ask('/v3/kv/txn', { success })
    }
    run.runUntil(run.now + seconds(5))
  }
  for (let place = 0; place < WATCHERS; place += 1) {
    ask('/v3/watch', { create_request: { key: nameOf((place * KEYS) / WATCHERS) } })
  }
  fill()
  const full = eachNow()
  fill()
  fill()
  const changed = eachNow()
  ask('/v3/kv/compaction', { revision: 1 + (3 * KEYS) / AT_ONCE })
  run.runUntil(run.now + seconds(1))
  return [full, changed, eachNow()]
}

/** What a large key space of version 3 costs, and whether a compaction gives it back. */
export const keyMemoryBenchmark: Benchmark = {
  name: 'key-memory',
  measure: (label) => (label === 'v3' ? measureMemory() : undefined),
  run(flags) {
    console.log(`key-memory (megabytes of each of three members; budget: ${BUDGET})`)
    const [full, changed, compacted] = measureApart<Megabytes>('key-memory', 'v3', flags)
    const say = (what: string, megabytes: number): void =>
      console.log(`  ${what.padEnd(44)} ${megabytes.toFixed(0).padStart(6)}`)
    say(`${KEYS} keys and ${WATCHERS} watchers`, full)
    say('each key changed twice more', changed)
    say('after a compaction', compacted)
    return full <= BUDGET && compacted < changed
  },
}
