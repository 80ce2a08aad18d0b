import { runScenario, scenario } from '../../src/index.ts'
import type { Benchmark } from './benchmark.ts'
import { cpuSeconds, medianOf } from './measure.ts'
import { drawWeek } from './random-weeks.ts'
import { measureInSubprocess, readFlag } from './subprocess.ts'

const COUNT = 40
/** The goal for any week in which nothing new happens, in idle weeks. */
const GOAL = 3

/** A label is a seed, which ends in ` idle` for the same cluster without its steps. */
function toInput(label: string) {
  const [seed, variant] = label.split(' ')
  const week = drawWeek(Number(seed))
  return variant === undefined ? week : { ...week, steps: [] }
}

/** Compares random weeks that have a lasting fault with idle weeks of the same cluster. `--seed` draws others. */
export const weeksBenchmark: Benchmark = {
  name: 'weeks',
  measure(label) {
    const before = cpuSeconds()
    runScenario(scenario(toInput(label)))
    return cpuSeconds() - before
  },
  run(flags) {
    console.log('weeks (CPU time in a new process, and its multiple of the idle week)')
    const first = Number(readFlag(flags, '--seed') ?? 1)
    const ratios = Array.from({ length: COUNT }, (_, index) => {
      const label = `${first + index}`
      const seconds = measureInSubprocess<number>('weeks', label, [])
      const ratio = seconds / measureInSubprocess<number>('weeks', `${label} idle`, [])
      console.log(`  ${seconds.toFixed(1)} s  ${ratio.toFixed(1)}x  ${toInput(label).title}`)
      return ratio
    })
    const slow = ratios.filter((ratio) => ratio > GOAL)
    console.log(
      `  median ${medianOf(ratios).toFixed(1)}x; ${slow.length} of ${COUNT} above ${GOAL}x`,
    )
    return slow.length === 0
  },
}
