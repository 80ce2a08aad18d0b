import { readFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { Simulation } from '../../src/harness/run/simulation.ts'
import type { Benchmark } from './main.ts'
import { cpuSeconds } from './measure.ts'
import { groupOf } from './scale-group.ts'
import { measureApart } from './subprocess.ts'

const SIZES = [10, 30, 100, 300, 1000]
/** Budgets of the largest group: CPU seconds, MB, and events per second against those of a hundred. */
const MAX_SECONDS = 20
const MAX_MEGABYTES = 1000
const LEAST_SHARE = 0.5

interface Measured {
  readonly machines: number
  readonly events: number
  /** Addresses that a machine tried to join through. */
  readonly joinsAttempted: number
  readonly cpuSeconds: number
  /** Peak of the resident set; 0 where the system does not tell. */
  readonly peakMegabytes: number
}

function measure(machines: number): Measured {
  const started = cpuSeconds()
  const scenario = groupOf(machines)
  const simulation = Simulation.start(scenario)
  simulation.runUntil(scenario.endsAt)
  const spent = cpuSeconds() - started
  let joinsAttempted = 0
  for (const { event } of simulation.trace) {
    if (event.kind === 'cluster.join-failed' || event.kind === 'cluster.join-accepted')
      joinsAttempted += 1
  }
  const peakMegabytes = peak()
  return { machines, events: simulation.events, joinsAttempted, cpuSeconds: spent, peakMegabytes }
}

function peak(): number {
  try {
    const [, kilobytes] = /VmHWM:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8')) ?? []
    return Math.round(Number(kilobytes ?? 0) / 1000)
  } catch {
    return 0
  }
}

const rateOf = ({ events, cpuSeconds: seconds }: Measured): number => events / seconds

/**
 * Auto-scaling groups on one discovery URL: what a run of a group costs, by its size.
 */
export const scaleBenchmark: Benchmark = {
  name: 'scale',
  measure: (label) => (SIZES.includes(Number(label)) ? measure(Number(label)) : undefined),
  run(flags) {
    console.log(
      'scale (a group of machines on one URL, a tenth of a second apart, and a minute more)',
    )
    console.log(
      `on one core of ${cpus()[0]?.model ?? 'unknown make'}, Node ${process.versions.node}`,
    )
    console.log('\n| machines | events | joins attempted | CPU s | peak MB | events/s |')
    console.log('| ---: | ---: | ---: | ---: | ---: | ---: |')
    const rows = SIZES.map((size) => {
      const row = measureApart<Measured>('scale', String(size), flags)
      console.log(rowOf(row))
      return row
    })
    console.log('')
    return isWithinBudget(rows)
  },
}

/** A line of the README's table. */
function rowOf(row: Measured): string {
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
  const claims: readonly (readonly [claim: string, isMet: boolean])[] = [
    [`${spent.toFixed(1)} of ${MAX_SECONDS} CPU s`, spent < MAX_SECONDS],
    [`${peakMegabytes} of ${MAX_MEGABYTES} MB`, peakMegabytes < MAX_MEGABYTES],
    [`${share.toFixed(2)} x events/s of a hundred (least ${LEAST_SHARE})`, share >= LEAST_SHARE],
  ]
  for (const [claim, isMet] of claims) {
    console.log(`a thousand: ${claim} (${isMet ? 'met' : 'missed'})`)
  }
  return claims.every(([, isMet]) => isMet)
}
