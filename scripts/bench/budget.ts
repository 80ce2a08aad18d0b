import type { Benchmark } from './main.ts'
import { measureApart } from './subprocess.ts'

/** What one case measured. */
export interface Result {
  readonly unit: string
  /** Units per CPU second. */
  readonly perSecond: number
  /** Operations of the yardstick per CPU second, measured in the same process. */
  readonly yardstick: number
  /** Simulated seconds per CPU second; absent where no time is simulated. */
  readonly virtualSeconds?: number
  /** How much longer the same work took with something switched on: 0.07 is 7 %. */
  readonly overhead?: number
  /** What the whole of it took; absent where passes are repeated. */
  readonly cpuSeconds?: number
}

/** One measurement with its budgets. */
export interface Case {
  readonly measure: () => Result
  /** Least units per CPU second; missing it is a failure. 0: no budget. */
  readonly leastPerSecond: number
  /**
   * Least units per operation of the yardstick. Told, but no failure: how a heap of a thousand
   * compares with everything else differs by a factor of two between processors. 0: no budget.
   */
  readonly leastRatio: number
  /** Most of `Result.overhead`. Told, but no failure: busy neighbours reach it. 0: no budget. */
  readonly mostOverhead: number
  /** Most of `Result.cpuSeconds`; missing it is a failure. 0: no budget. */
  readonly mostSeconds: number
  /** Measured only when one of these is given behind the benchmark's name; none: always. */
  readonly flags: readonly string[]
}

/** A case that is always measured and may take as long as it likes. */
export const NO_BUDGET: Omit<Case, 'measure'> = {
  leastPerSecond: 0,
  leastRatio: 0,
  mostOverhead: 0,
  mostSeconds: 0,
  flags: [],
}

/** Rates under one name. */
export interface Budget {
  readonly name: string
  /** What `Result.yardstick` counts. */
  readonly yardstick: string
  readonly cases: ReadonlyMap<string, Case>
}

/** A benchmark that prints a line for each case; it fails when a case is too slow. */
export function budgetBenchmark(budget: Budget): Benchmark {
  return {
    name: budget.name,
    measure: (label) => budget.cases.get(label)?.measure(),
    run: (flags) => run(budget, flags),
  }
}

function run({ name, yardstick, cases }: Budget, flags: readonly string[]): boolean {
  console.log(`${name} (per CPU second; x ${yardstick})`)
  let isMet = true
  for (const [label, budgets] of cases) {
    if (budgets.flags.length > 0 && !budgets.flags.some((flag) => flags.includes(flag))) continue
    const result = measureApart<Result>(name, label, [])
    const { leastPerSecond, mostSeconds } = budgets
    if (result.perSecond < leastPerSecond) isMet = false
    if (mostSeconds > 0 && (result.cpuSeconds ?? 0) > mostSeconds) isMet = false
    console.log(`  ${label.padEnd(14)} ${lineOf(result, budgets)}`)
  }
  return isMet
}

function lineOf(result: Result, budgets: Case): string {
  const { perSecond, unit, yardstick, virtualSeconds, overhead, cpuSeconds } = result
  const { leastPerSecond, leastRatio, mostOverhead, mostSeconds } = budgets
  const ratio = perSecond / yardstick
  const rate = `${rateText(perSecond)} ${unit}/s`.padStart(18)
  const scale = `${ratio >= 0.01 ? ratio.toFixed(2) : ratio.toExponential(1)} x`
  const parts = [
    `${rate}${verdict(perSecond >= leastPerSecond, leastPerSecond, rateText(leastPerSecond))}`,
    `${scale} ${rateText(yardstick)}/s${verdict(ratio >= leastRatio, leastRatio, `${leastRatio} x`)}`,
  ]
  if (virtualSeconds !== undefined) parts.push(`${virtualSeconds.toFixed(0)} virtual s/s`)
  if (overhead !== undefined) {
    const most = `${(mostOverhead * 100).toFixed(0)} %`
    const isMet = overhead <= mostOverhead
    parts.push(`overhead ${(overhead * 100).toFixed(1)} %${verdict(isMet, mostOverhead, most)}`)
  }
  if (cpuSeconds !== undefined) {
    const isMet = cpuSeconds <= mostSeconds
    parts.push(`${cpuSeconds.toFixed(1)} CPU s${verdict(isMet, mostSeconds, `${mostSeconds} s`)}`)
  }
  return parts.join('   ')
}

/** Nothing without a budget. */
function verdict(isMet: boolean, budget: number, text: string): string {
  return budget === 0 ? '' : ` (${isMet ? 'meets' : 'misses'} ${text.trim()})`
}

/** A rate with three digits that matter: "12.4 M", "310". */
function rateText(rate: number): string {
  return rate >= 1e6 ? `${(rate / 1e6).toFixed(2)} M` : `${rate.toFixed(0)} `
}
