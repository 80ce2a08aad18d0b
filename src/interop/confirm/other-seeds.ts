// Searches for a seed with which the simulator does what real etcd did.
//
// A race has several outcomes, and the planned run shows only one. A variant repeats that run up to
// a step before the difference and continues with another seed, or has other phases of its timers.
// It explains a real outcome only if it also agrees on all earlier ones, so that one seed's acknowledged write and another's missing
// key cannot add up to a lost write.

import { type SimTime, seconds } from '../../base/time.ts'
import { MAX_RACING_ENDPOINTS } from '../../etcd/etcdctl/process-io.ts'
import { compare, describeDrift, differs, type Row } from './compare.ts'
import { isUnlisted, nameDepartures } from './departures.ts'
import type { Plan } from './plan.ts'
import { createPlan } from './planner.ts'
import type { RealRun } from './replay.ts'

/** Each round tries up to three variants for a difference. */
const MAX_ROUNDS = 40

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

/**
 * Yields the options of the variants that could explain a difference at `until`. They take turns to
 * change the seed before a step, the latest first, to change it before an interruption, and to change
 * only the phases of the timers.
 */
function* listVariants(
  plan: Plan,
  options: Plan['options'],
  until: SimTime,
): Generator<Plan['options']> {
  const stepTimes = [...new Set([0, ...plan.scenario.steps.map(({ at }) => at)])].sort(
    (a, b) => b - a,
  )
  const lists = [stepTimes, listTimesBeforeInterruptions(plan)]
    .map((times) => times.filter((at) => at <= until))
    .filter(({ length }) => length > 0)
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const seed = `variant ${until} ${round}`
    for (const times of lists) {
      // Every other round returns to one of the two latest times, which decide most races.
      const position = round % 2 === 0 ? round / 2 : ((round - 1) / 2) % 2
      const at = Math.max(0, (times[position % times.length] ?? 0) - 1)
      const kept = options.reseeds?.filter((reseed) => reseed.at < at) ?? []
      yield { ...options, reseeds: [...kept, { at, seed }] }
    }
    yield { ...options, phaseSeed: seed }
  }
}

/** Returns the variant whose first unexplained row comes last. */
function search(
  plan: Plan,
  run: RealRun,
  start: Variant,
  isUnexplained: (row: Row) => boolean,
): Variant {
  const agreesUntil = ({ rows }: Variant) =>
    rows.find(isUnexplained)?.at ?? Number.POSITIVE_INFINITY
  const until = agreesUntil(start)
  if (until === Number.POSITIVE_INFINITY) return start
  for (const options of listVariants(plan, start.options, until)) {
    const variant = createPlan(plan.scenario, options)
    const candidate = 'reason' in variant ? start : evaluate(plan, run, variant)
    if (agreesUntil(candidate) > until) return search(plan, run, candidate, isUnexplained)
  }
  return start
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
    const drift = isUnlisted(row) ? describeDrift(row, plan, run) : undefined
    if (drift !== undefined) return { ...row, caveat: row.caveat ?? drift }
    if (row === first && row.caveat === undefined && dependsOnEndpoint(plan, run, best, row))
      return { ...row, caveat: 'the outcome depends on which endpoint etcdctl chooses' }
    const original = planned.rows.find(({ label, at }) => label === row.label && at === row.at)
    const isExplained = original !== undefined && differs(original) && !differs(row)
    return isExplained ? { ...row, withOwnSeed: original.simulated } : row
  })
}
