import type { Benchmark } from './main.ts'
import { measureInSubprocess } from './subprocess.ts'

export interface Result {
  readonly unit: string
  /** Throughput, in `unit` per CPU second. */
  readonly perSecond: number
  /** Throughput of the calibration loop in the same process. */
  readonly calibration: number
  /** Simulated seconds per CPU second, if the case simulates time. */
  readonly virtualSeconds?: number
  /** Extra cost of enabling a feature, as a fraction: 0.07 is 7%. */
  readonly overhead?: number
  /** Total CPU time, if the case runs only once. */
  readonly cpuSeconds?: number
}

/** A measurement and its budgets. A budget of 0 is not checked. */
export interface Case {
  readonly measure: () => Result
  /** Minimum throughput. Missing it fails the benchmark. */
  readonly minPerSecond: number
  /**
   * Minimum throughput relative to the calibration loop. Only reported, because the ratio varies by
   * a factor of two between processors.
   */
  readonly minRatio: number
  /** Maximum `Result.overhead`. Only reported, because it is sensitive to machine load. */
  readonly maxOverhead: number
  /** Maximum `Result.cpuSeconds`. Exceeding it fails the benchmark. */
  readonly maxCpuSeconds: number
  /** If not empty, the case runs only when one of these command-line flags is given. */
  readonly flags: readonly string[]
}

export const NO_BUDGET: Omit<Case, 'measure'> = {
  minPerSecond: 0,
  minRatio: 0,
  maxOverhead: 0,
  maxCpuSeconds: 0,
  flags: [],
}

export interface Budget {
  readonly name: string
  /** Describes the calibration loop in the heading. */
  readonly calibration: string
  readonly cases: ReadonlyMap<string, Case>
}

/** Creates a benchmark that prints one line per case and fails if a case misses its budget. */
export function budgetBenchmark(budget: Budget): Benchmark {
  return {
    name: budget.name,
    measure: (label) => budget.cases.get(label)?.measure(),
    run: (flags) => run(budget, flags),
  }
}

function run({ name, calibration, cases }: Budget, flags: readonly string[]): boolean {
  console.log(`${name} (per CPU second; x ${calibration})`)
  let isMet = true
  for (const [label, budgets] of cases) {
    if (budgets.flags.length > 0 && !budgets.flags.some((flag) => flags.includes(flag))) continue
    const result = measureInSubprocess<Result>(name, label, [])
    const { minPerSecond, maxCpuSeconds } = budgets
    if (result.perSecond < minPerSecond) isMet = false
    if (maxCpuSeconds > 0 && (result.cpuSeconds ?? 0) > maxCpuSeconds) isMet = false
    console.log(`  ${label.padEnd(14)} ${formatResult(result, budgets)}`)
  }
  return isMet
}

function formatResult(result: Result, budgets: Case): string {
  const { perSecond, unit, calibration, virtualSeconds, overhead, cpuSeconds } = result
  const { minPerSecond, minRatio, maxOverhead, maxCpuSeconds } = budgets
  const ratio = perSecond / calibration
  const rate = `${formatRate(perSecond)} ${unit}/s`.padStart(18)
  const scale = `${ratio >= 0.01 ? ratio.toFixed(2) : ratio.toExponential(1)} x`
  const parts = [
    `${rate}${formatVerdict(perSecond >= minPerSecond, minPerSecond, formatRate(minPerSecond))}`,
    `${scale} ${formatRate(calibration)}/s${formatVerdict(ratio >= minRatio, minRatio, `${minRatio} x`)}`,
  ]
  if (virtualSeconds !== undefined) parts.push(`${virtualSeconds.toFixed(0)} virtual s/s`)
  if (overhead !== undefined) {
    const most = `${(maxOverhead * 100).toFixed(0)} %`
    const isMet = overhead <= maxOverhead
    parts.push(
      `overhead ${(overhead * 100).toFixed(1)} %${formatVerdict(isMet, maxOverhead, most)}`,
    )
  }
  if (cpuSeconds !== undefined) {
    const isMet = cpuSeconds <= maxCpuSeconds
    parts.push(
      `${cpuSeconds.toFixed(1)} CPU s${formatVerdict(isMet, maxCpuSeconds, `${maxCpuSeconds} s`)}`,
    )
  }
  return parts.join('   ')
}

function formatVerdict(isMet: boolean, budget: number, text: string): string {
  return budget === 0 ? '' : ` (${isMet ? 'meets' : 'misses'} ${text.trim()})`
}

/** Formats a rate, such as "12.40 M" or "310". */
function formatRate(rate: number): string {
  return rate >= 1e6 ? `${(rate / 1e6).toFixed(2)} M` : `${rate.toFixed(0)} `
}
