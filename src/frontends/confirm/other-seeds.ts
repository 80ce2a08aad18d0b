// Searches for a seed with which the simulator does what real etcd did.
//
// A race has several outcomes, and the planned run shows only one. A variant repeats that run up to
// a step before the difference, and continues with another seed. It explains a real outcome only if
// it also agrees on all earlier ones, so that one seed's acknowledged write and another's missing
// key cannot add up to a lost write.

import { seconds } from '../../base/time.ts'
import { compare, differs, type Row } from './compare.ts'
import { nameDepartures } from './departures.ts'
import { createPlan, type Plan } from './plan.ts'
import type { RealRun } from './replay.ts'

const MAX_VARIANTS = 30

interface Variant {
  readonly options: Plan['options']
  readonly rows: readonly Row[]
}

const evaluate = (plan: Plan, run: RealRun, variant: Plan): Variant => ({
  options: variant.options,
  rows: nameDepartures(compare(plan, run, variant), plan.scenario),
})

/**
 * Returns a time shortly before each SIGKILL, power loss and pause. What the last database commit
 * held, or what a resumed leader revoked, may show only many steps later.
 */
const listTimesBeforeInterruptions = ({ scenario }: Plan): readonly number[] =>
  scenario.steps
    .filter(({ actions }) =>
      actions.some(
        (one) =>
          one.kind === 'crash' ||
          one.kind === 'pause' ||
          (one.kind === 'kill' && one.signal === 'SIGKILL'),
      ),
    )
    .map(({ at }) => at - seconds(1))

/** Returns the variant whose first unexplained row comes last. */
function search(
  plan: Plan,
  run: RealRun,
  start: Variant,
  isUnexplained: (row: Row) => boolean,
): Variant {
  const { scenario } = plan
  const agreesUntil = ({ rows }: Variant) =>
    rows.find(isUnexplained)?.at ?? Number.POSITIVE_INFINITY
  const stepTimes = [...new Set([0, ...scenario.steps.map(({ at }) => at)])].sort((a, b) => b - a)
  // The variants start from these lists in turn.
  const lists = [stepTimes, listTimesBeforeInterruptions(plan)].filter(({ length }) => length > 0)
  const limit = MAX_VARIANTS * lists.length
  let best = start
  for (let number = 0; number < limit && best.rows.some(isUnexplained); number += 1) {
    const until = agreesUntil(best)
    const earlier = lists[number % lists.length]?.filter((at) => at <= until) ?? []
    const at = Math.max(0, (earlier[Math.floor(number / lists.length) % earlier.length] ?? 0) - 1)
    const kept = best.options.reseeds?.filter((reseed) => reseed.at < at) ?? []
    const reseeds = [...kept, { at, seed: `variant ${number}` }]
    const variant = createPlan(scenario, { ...best.options, reseeds })
    const candidate = 'reason' in variant ? best : evaluate(plan, run, variant)
    if (agreesUntil(candidate) > until) best = candidate
  }
  return best
}

/** Compares a real run with its plan, and marks the rows that a departure or another seed explains. */
export function explainRun(plan: Plan, run: RealRun): readonly Row[] {
  const planned = evaluate(plan, run, plan)
  // A seed is a better explanation than a departure, so departures count only in the second search.
  const closest = search(plan, run, planned, differs)
  const best = closest.rows.some(({ departure }) => departure !== undefined)
    ? search(plan, run, closest, (row) => differs(row) && row.departure === undefined)
    : closest
  return best.rows.map((row) => {
    const original = planned.rows.find(({ label, at }) => label === row.label && at === row.at)
    const isExplained = original !== undefined && differs(original) && !differs(row)
    return isExplained ? { ...row, withOwnSeed: original.simulated } : row
  })
}
