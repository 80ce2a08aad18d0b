import type { Reporter, RunGroup } from '../reporters/reporter.ts'
import { isFine, type RunReport } from '../reporters/run-report.ts'
import type { JobLimits } from './limits.ts'
import type { RunPlan } from './plan.ts'

/** A finished run with the position of its group in the plan. */
export interface FinishedRun {
  readonly group: number
  readonly report: RunReport
}

/** Tells finished runs in their groups; gives whether all were as they should be, and not for want of any. */
export async function tellRuns(
  { groups, count }: RunPlan,
  finished: AsyncIterable<readonly FinishedRun[]>,
  { reporter, limits }: { readonly reporter: Reporter; readonly limits: JobLimits },
): Promise<boolean> {
  const turns = new Turns(groups, reporter)
  let made = 0
  let isGood = true
  for await (const runs of finished) {
    for (const { group, report } of runs) {
      if (limits.isBailed) break
      turns.turnTo(group)
      reporter.add(report)
      made += 1
      if (isFine(report)) continue
      isGood = false
      limits.countFailure()
    }
    if (limits.isBailed) break
  }
  turns.end()
  reporter.end({ made, isStopped: made < count })
  return isGood && (made > 0 || count === 0)
}

/** Opens and closes groups; one without a run is not told of. */
class Turns {
  private readonly groups: readonly RunGroup[]
  private readonly reporter: Reporter
  private open: RunGroup | undefined

  constructor(groups: readonly RunGroup[], reporter: Reporter) {
    this.groups = groups
    this.reporter = reporter
  }

  turnTo(position: number): void {
    const next = this.groups[position]
    if (next === undefined || next === this.open) return
    this.end()
    this.open = next
    this.reporter.begin(next)
  }

  end(): void {
    if (this.open !== undefined) this.reporter.close(this.open)
    this.open = undefined
  }
}
