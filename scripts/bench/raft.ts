import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { assert, assertDefined } from '../../src/base/assert.ts'
import type { Benchmark } from './main.ts'
import { cpuSeconds } from './measure.ts'
import { type Baseline, GO_BASELINES } from './raft-go.ts'
import { addWork, elections, faultSweep, idle, scale, steady, type Work } from './raft-scenarios.ts'
import { measureInSubprocess } from './subprocess.ts'

/** Required speed-up over the Go baseline. Not enforced with `--quick`. */
const MIN_SPEEDUP = 2
/** Warm-up is by CPU time, because short cases need more passes before V8 optimizes them. */
const WARM_UP_SECONDS = 2
/** Minimum CPU time to sample, because short cases are noisier. */
const MEASURED_SECONDS = 1.5
const PASSES = 5
const TICKS_PER_SECOND = 10
/** Does a tenth of the work, without enforcing the budget. */
const QUICK = '--quick'

/** The result for one scenario and cluster size. */
interface Line {
  readonly scenario: string
  readonly nodes: number
  readonly cpuSeconds: number
  /** Messages delivered. */
  readonly messages: number
  /** Node ticks, delivered messages and accepted proposals. */
  readonly events: number
  readonly proposals: number
  /** Ticks given to running nodes. */
  readonly ticks: number
  readonly virtualSeconds: number
}

/** The result of the `scale` scenario, which also reports elections and memory. */
interface ScaleLine extends Line {
  /** The election's share of `cpuSeconds` and `messages`. */
  readonly electionCpuSeconds: number
  readonly electionMessages: number
  /** Peak resident set size; 0 on platforms other than Linux. */
  readonly peakMegabytes: number
}

function toLine(scenario: string, nodes: number, work: Work): Line {
  const { cpuSeconds, messages, proposals, ticks, virtualTicks } = work
  const events = ticks + messages + proposals
  const virtualSeconds = virtualTicks / TICKS_PER_SECOND
  return { scenario, nodes, cpuSeconds, messages, events, proposals, ticks, virtualSeconds }
}

/**
 * Returns the pass with the median cost, after warm-up. Asserts that all passes did the same work.
 */
function median(pass: () => Work): Work {
  const expected = countsOf(warmUp(pass))
  const until = cpuSeconds() + MEASURED_SECONDS
  const works: Work[] = []
  while (works.length < PASSES || cpuSeconds() < until) works.push(pass())
  for (const work of works) {
    assert(isDeepStrictEqual(countsOf(work), expected), 'every pass does the same work')
  }
  const byCost = works.sort((a, b) => a.cpuSeconds - b.cpuSeconds)
  return assertDefined(byCost[byCost.length >> 1], 'at least one pass ran')
}

/** Repeats `pass` until V8 has optimized it, and returns its last result. */
function warmUp<Done>(pass: () => Done): Done {
  const until = cpuSeconds() + WARM_UP_SECONDS
  let done = pass()
  while (cpuSeconds() < until) done = pass()
  return done
}

function countsOf(work: Work): Work {
  return { ...work, cpuSeconds: 0 }
}

/** Runs only once, after a smaller warm-up, so that peak memory reflects a single run. */
function measureScale(nodes: number, isQuick: boolean): ScaleLine {
  warmUp(() => scale(7, { seeds: 5, proposals: 1000 }))
  const work = scale(nodes, isQuick ? { seeds: 1, proposals: 500 } : { seeds: 5, proposals: 1000 })
  return {
    ...toLine('scale', nodes, addWork(work.elections, work.proposals)),
    electionCpuSeconds: work.elections.cpuSeconds,
    electionMessages: work.elections.messages,
    peakMegabytes: peakMegabytes(),
  }
}

function peakMegabytes(): number {
  if (process.platform !== 'linux') return 0
  const kilobytes = /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync('/proc/self/status', 'utf8'))
  return Math.round(Number(kilobytes?.[1] ?? 0) / 1024)
}

function measureLine(scenario: string, nodes: number, isQuick: boolean): Line | undefined {
  const part = isQuick ? 0.1 : 1
  const line = (pass: () => Work): Line => toLine(scenario, nodes, median(pass))
  switch (scenario) {
    case 'elections':
      return line(() => elections(nodes, 1000 * part))
    case 'steady':
      return line(() => steady(nodes, 100_000 * part))
    case 'idle':
      return line(() => idle(nodes, part))
    case 'fault-sweep':
      return line(() => faultSweep(nodes, 500 * part))
    case 'scale':
      return measureScale(nodes, isQuick)
    default:
      return undefined
  }
}

function measure(label: string, flags: readonly string[]): Line | undefined {
  const [scenario = '', nodes = ''] = label.split(' ')
  return measureLine(scenario, Number(nodes), flags.includes(QUICK))
}

/** Converts a result to the unit of the baseline. */
function toBaselineUnit({ cpuSeconds, ...line }: Line | ScaleLine, unit: Baseline['unit']): number {
  switch (unit) {
    case 's':
      return cpuSeconds
    case 'messages/s':
      return line.messages / cpuSeconds
    case 'virtual s/s':
      return line.virtualSeconds / cpuSeconds
    case 'proposals/s': {
      const election = 'electionCpuSeconds' in line ? line.electionCpuSeconds : 0
      return line.proposals / (cpuSeconds - election)
    }
  }
}

const COLUMNS = ['scenario', 'nodes', 'here', 'Go', 'unit', 'x Go', 'memory']

/** Prints JSON lines on stdout and a table on stderr. */
function run(flags: readonly string[]): boolean {
  const isQuick = flags.includes(QUICK)
  console.error('raft (per CPU second)')
  printRow(COLUMNS)
  let isMet = true
  for (const baseline of GO_BASELINES) {
    const label = `${baseline.scenario} ${baseline.nodes}`
    const line = measureInSubprocess<Line | ScaleLine>('raft', label, isQuick ? [QUICK] : [])
    console.log(JSON.stringify(line))
    const ratio = printComparison(line, baseline, isQuick)
    if (baseline.scenario !== 'scale' && ratio < MIN_SPEEDUP) isMet = false
  }
  return isMet || isQuick
}

/** Prints one table row and returns the speed-up over Go. */
function printComparison(line: Line | ScaleLine, baseline: Baseline, isQuick: boolean): number {
  const { unit } = baseline
  const found = toBaselineUnit(line, unit)
  // The baseline's seconds are for the full workload.
  const value = unit === 's' && isQuick ? baseline.value / 10 : baseline.value
  const ratio = unit === 's' ? value / found : found / value
  const memory = 'peakMegabytes' in line ? `${line.peakMegabytes} MB` : ''
  const { scenario, nodes } = line
  const figures = [formatValue(found), formatValue(value), unit, ratio.toFixed(2)]
  printRow([scenario, `${nodes}`, ...figures, memory])
  return ratio
}

function formatValue(value: number): string {
  return value >= 10_000 ? `${(value / 1000).toFixed(0)} k` : value.toPrecision(3)
}

function printRow(cells: readonly string[]): void {
  console.error(`  ${cells.map((cell) => cell.padStart(12)).join('')}`)
}

/** Compares the Raft core with etcd's Go library on the same workloads. */
export const raftBenchmark: Benchmark = { name: 'raft', measure, run }
