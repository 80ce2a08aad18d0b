import {
  always,
  eventually,
  type Property,
  runScenario,
  scenario,
  sometimes,
} from '../../src/index.ts'
import type { Benchmark } from './benchmark.ts'
import { cpuSeconds, medianOf } from './measure.ts'
import { measureInSubprocess } from './subprocess.ts'

/** The most that the properties may multiply the CPU time of a run by. */
const MAX_RATIO = 1.5
const ROUNDS = 25

/** The `sometimes` becomes true only near the end, so it is evaluated for most of the run. */
const PROPERTIES = [
  always(
    'one leader per term',
    ({ leaders }) => new Set(leaders.map(({ term }) => term)).size === leaders.length,
  ),
  sometimes('two leaders', ({ leaders }) => leaders.length > 1),
  eventually('healthy', ({ healthy }) => healthy),
]

function measureRatio(load: string, [version = '']: readonly string[]): number {
  const steps = [
    ...(load === 'busy' ? [{ at: '15s', workload: { for: '10s' } }] : []),
    { at: '24s', pause: 'leader', duration: '4s' },
  ]
  const subject = scenario({ 'etcd-version': version, cluster: 3, steps, duration: '35s' })
  const measure = (seed: number, properties: readonly Property[]): number => {
    const before = cpuSeconds()
    runScenario(subject, { seed, properties })
    return cpuSeconds() - before
  }
  return medianOf(
    Array.from({ length: ROUNDS }, (_, seed) => measure(seed, PROPERTIES) / measure(seed, [])),
  )
}

function compare(version: string, load: string): boolean {
  const ratio = measureInSubprocess<number>('properties', load, [version])
  console.log(`  ${version} ${load}: ${ratio.toFixed(2)} times the CPU`)
  return ratio <= MAX_RATIO
}

/** Compares runs that have a property of each kind with the same runs without any. */
export const propertiesBenchmark: Benchmark = {
  name: 'properties',
  measure: measureRatio,
  run() {
    console.log(`properties (three of them, against none; budget: ${MAX_RATIO} times)`)
    return ['0.4', '3.6']
      .flatMap((version) => ['busy', 'idle'].map((load) => compare(version, load)))
      .every(Boolean)
  },
}
