// Searches for a seed with which the simulator does what real etcd did.
//
// A race has several outcomes, and the planned run shows only one. A variant repeats that run up to
// a step before the difference, and continues with another seed. It explains a real outcome only if
// it also agrees on all earlier ones, so that one seed's acknowledged write and another's missing
// key cannot add up to a lost write.

import { seconds } from '../../base/time.ts'
import { MAX_RACING_ENDPOINTS } from '../../etcd/etcdctl/process-io.ts'
import { compare, differs, type Row } from './compare.ts'
import { isUnlisted, nameDepartures } from './departures.ts'
import { createPlan, type Plan } from './plan.ts'
import type { RealRun } from './replay.ts'

const MAX_VARIANTS = 30

interface Variant {
  readonly options: Plan['options']
  readonly rows: readonly Row[]
}

const evaluate = (plan: Plan, run: RealRun, variant: Plan): Variant => ({
  options: variant.options,
  rows: nameDepartures(compare(plan, run, variant), plan),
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

/**
 * Returns true if the simulator gives the real outcome of a command that begins with another of its
 * endpoints. The others stay in the list, because no client chooses an endpoint that does not serve.
 */
function dependsOnEndpoint(plan: Plan, run: RealRun, { options }: Variant, row: Row): boolean {
  const action = row.subject?.kind === 'request' ? row.subject.action : undefined
  if (action?.kind !== 'etcdctl' || action.endpoints.length < 2) return false
  return action.endpoints.some((url) => {
    const endpoints = [...Array(MAX_RACING_ENDPOINTS).fill(url), ...action.endpoints]
    const steps = plan.scenario.steps.map((step) => ({
      ...step,
      actions: step.actions.map((one) =>
        one.kind === 'etcdctl' && one.id === action.id ? { ...one, endpoints } : one,
      ),
    }))
    const variant = createPlan({ ...plan.scenario, steps }, options)
    if ('reason' in variant) return false
    const rows = compare(plan, run, variant).filter(({ label }) => label === row.label)
    return rows.length > 0 && !rows.some(differs)
  })
}

/** Compares a real run with its plan, and marks the rows that a departure or another seed explains. */
export function explainRun(plan: Plan, run: RealRun): readonly Row[] {
  const planned = evaluate(plan, run, plan)
  // A seed is a better explanation than a departure, so departures count only in the second search.
  const closest = search(plan, run, planned, differs)
  const best = closest.rows.some(({ departure }) => departure !== undefined)
    ? search(plan, run, closest, isUnlisted)
    : closest
  const first = best.rows.find(isUnlisted)
  return best.rows.map((row) => {
    if (row === first && row.caveat === undefined && dependsOnEndpoint(plan, run, best, row))
      return { ...row, caveat: 'the outcome depends on which endpoint etcdctl chooses' }
    const original = planned.rows.find(({ label, at }) => label === row.label && at === row.at)
    const isExplained = original !== undefined && differs(original) && !differs(row)
    return isExplained ? { ...row, withOwnSeed: original.simulated } : row
  })
}
