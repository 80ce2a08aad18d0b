// The one rule of the verdict that spans several runs: with many seeds, a fault that touched nothing
// counts only if that was so in every seed.

import type { RunFailure, RunWarning } from '../harness/engine/failure.ts'
import type { Verdict } from '../harness/verdict/verdict.ts'

/** The verdict on one run, taken by itself. */
interface Outcome {
  readonly verdict: Verdict['kind'] | 'crashed'
  readonly failures: readonly RunFailure[]
  /** Why the run failed: a sentence for each of `failures`, followed by any about the run as a whole. */
  readonly reasons: readonly string[]
  readonly warnings: readonly RunWarning[]
}

const PASSED = { verdict: 'passed', failures: [], reasons: [] } as const

interface Sweep<Run> {
  /** Equal for the runs that differ only in their seed, which must be consecutive. */
  readonly groupOf: (run: Run) => number
  /** Returns a copy of the run with another outcome. */
  readonly amend: (run: Run, outcome: typeof PASSED) => Run
}

/**
 * Passes the runs that `strict` failed only for idle faults, if each of those faults had an effect
 * with another seed. Such runs are held back until that is known.
 */
export async function* excuseIdleFaults<Run extends { readonly report: Outcome }>(
  finished: AsyncIterable<Run>,
  { groupOf, amend }: Sweep<Run>,
): AsyncIterable<Run> {
  const held: Run[] = []
  /** For each group, the faults that have been idle in all of its runs so far. */
  const alwaysIdle = new Map<number, readonly string[]>()
  for await (const next of finished) {
    const group = groupOf(next)
    if (groupOf(held[0] ?? next) !== group) yield* held.splice(0)
    const idle = listIdle(next.report).filter((one) => alwaysIdle.get(group)?.includes(one) ?? true)
    alwaysIdle.set(group, idle)
    held.push(next)
    if (idle.length > 0 && isOnlyIdle((held[0] ?? next).report)) continue
    for (const one of held.splice(0)) yield isOnlyIdle(one.report) ? amend(one, PASSED) : one
  }
  yield* held
}

const listIdle = ({ warnings }: Outcome): readonly string[] =>
  warnings.flatMap(({ kind, subject }) => (kind === 'idle-fault' ? subject : []))

const isOnlyIdle = ({ verdict, failures, reasons }: Outcome): boolean =>
  verdict === 'failed' &&
  failures.length === reasons.length &&
  failures.every(({ signature }) => signature === 'warning idle-fault')
