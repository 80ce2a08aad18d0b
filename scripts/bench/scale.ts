import { cpus } from 'node:os'
import { Simulation } from '../../src/harness/engine/simulation.ts'
import type { Benchmark } from './benchmark.ts'
import { cpuSeconds, peakMemoryMb } from './measure.ts'
import { autoScalingScenario } from './scale-group.ts'
import { measureInSubprocess } from './subprocess.ts'

const SIZES = [10, 30, 100, 300, 1000]
/** Budgets for 1,000 machines: CPU seconds, memory, and event rate relative to 100 machines. */
const MAX_SECONDS = 20
const MAX_MEGABYTES = 1000
const MIN_RELATIVE_RATE = 0.5

interface Measured {
  readonly machines: number
  readonly events: number
  /** Addresses that a machine tried to join through. */
  readonly joinsAttempted: number
  readonly cpuSeconds: number
  /** Peak resident set size. */
  readonly peakMegabytes: number
}

function measure(machines: number): Measured {
  const started = cpuSeconds()
  const scenario = autoScalingScenario(machines)
  const simulation = Simulation.start(scenario)
  simulation.runUntil(scenario.endsAt)
  const spent = cpuSeconds() - started
  let joinsAttempted = 0
  for (const { event } of simulation.trace) {
    if (event.kind === 'cluster.join-failed' || event.kind === 'cluster.join-accepted')
      joinsAttempted += 1
  }
  const peakMegabytes = peakMemoryMb()
  return {
    machines,
    events: simulation.eventCount,
    joinsAttempted,
    cpuSeconds: spent,
    peakMegabytes,
  }
}

const rateOf = ({ events, cpuSeconds: seconds }: Measured): number => events / seconds

/** Measures how the cost of a run grows with the number of machines on one discovery URL. */
export const scaleBenchmark: Benchmark = {
  name: 'scale',
  measure: (label) => (SIZES.includes(Number(label)) ? measure(Number(label)) : undefined),
  run(flags) {
    console.log('scale (machines boot 100 ms apart with one discovery URL, then run for a minute)')
    console.log(
      `on one core of ${cpus()[0]?.model ?? 'unknown make'}, Node ${process.versions.node}`,
    )
    console.log('\n| machines | events | joins attempted | CPU s | peak MB | events/s |')
    console.log('| ---: | ---: | ---: | ---: | ---: | ---: |')
    const rows = SIZES.map((size) => {
      const row = measureInSubprocess<Measured>('scale', String(size), flags)
      console.log(formatRow(row))
      return row
    })
    console.log('')
    return isWithinBudget(rows)
  },
}

function formatRow(row: Measured): string {
  const { machines, events, joinsAttempted, cpuSeconds: spent, peakMegabytes } = row
  const rate = Math.round(rateOf(row))
  const cells = [machines, events, joinsAttempted, spent.toFixed(1), peakMegabytes, rate]
  return `| ${cells.join(' | ')} |`
}

function isWithinBudget(rows: readonly Measured[]): boolean {
  const hundred = rows.find(({ machines }) => machines === 100)
  const thousand = rows.find(({ machines }) => machines === 1000)
  if (hundred === undefined || thousand === undefined) return false
  const share = rateOf(thousand) / rateOf(hundred)
  const { cpuSeconds: spent, peakMegabytes } = thousand
  const budgets: readonly (readonly [description: string, isMet: boolean])[] = [
    [`${spent.toFixed(1)} of ${MAX_SECONDS} CPU s`, spent < MAX_SECONDS],
    [`${peakMegabytes} of ${MAX_MEGABYTES} MB`, peakMegabytes < MAX_MEGABYTES],
    [
      `${share.toFixed(2)} x the event rate of 100 machines (minimum ${MIN_RELATIVE_RATE})`,
      share >= MIN_RELATIVE_RATE,
    ],
  ]
  for (const [description, isMet] of budgets) {
    console.log(`1,000 machines: ${description} (${isMet ? 'met' : 'missed'})`)
  }
  return budgets.every(([, isMet]) => isMet)
}
