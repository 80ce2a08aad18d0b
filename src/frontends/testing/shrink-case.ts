import { examineFaults } from '../../harness/verdict/evidence/faults.ts'
import type { FaultSpace } from '../../search/faults/space.ts'
import type { ShrinkBudget } from '../../search/search.ts'
import { listFaultPasses } from '../../search/shrink/faults.ts'
import { type Shrinkable, shrink } from '../../search/shrink/shrink.ts'
import { toFaults } from './case-faults.ts'
import type { Case } from './case-runner.ts'
import type { Failure } from './failure.ts'
import { hasOnlyIdleFaults } from './search.ts'
import type { Outcome } from './simulate.ts'

/**
 * Returns the failure of the simplest case that fails in the same way.
 * @param run Returns undefined for a case that could not run.
 */
export async function shrinkCase(
  failed: { readonly tried: Case; readonly failure: Failure; readonly outcome: Outcome<unknown> },
  run: (one: Case) => Promise<Outcome<unknown> | undefined>,
  space: FaultSpace | undefined,
  budget: ShrinkBudget,
) {
  const original = failed.tried
  const target = { key: failed.failure.signature, at: 0 }
  let simplest = failed
  const faultPasses = space === undefined || original.drawnFaults ? [] : listFaultPasses(space)
  const subject: Shrinkable<Case> = {
    identify: (one) => JSON.stringify({ ...one, input: one.input?.text }),
    passes: [
      ...faultPasses.map(
        (pass) => (one: Case) => pass(one.faults).map((faults) => ({ ...one, faults })),
      ),
      (one) =>
        one.drawnFaults?.listSimpler().map((drawn) => ({ ...one, ...toFaults(drawn) })) ?? [],
      (one) => one.scenario.listSimpler().map((scenario) => ({ ...one, scenario })),
      (one) => one.input?.listSimpler().map((input) => ({ ...one, input })) ?? [],
    ],
    async run(candidate) {
      const outcome = await run(candidate)
      if (outcome?.failure?.signature !== target.key) return []
      simplest = { tried: candidate, failure: outcome.failure, outcome }
      return [target]
    },
    reseed: (one, { faults }) =>
      one.faults.length > 0 && one.faults.length < faults.length
        ? [1, 2, 3, 4].map((offset) => ({ ...one, seed: one.seed + offset }))
        : [],
  }
  const { isMinimal } = await shrink(original, [target], subject, budget)
  // An example with a fault that never starts, or with only idle ones, would fail even after the fix.
  const { simulation, faults, listUnstartedFaults } = simplest.outcome
  const { generated } = examineFaults({ simulation, hasGeneratedFaults: true }).counts
  const steps = simplest.tried.faults.flat()
  const idle = hasOnlyIdleFaults(faults, generated) ? steps : listUnstartedFaults()
  const live = steps.filter((step) => !idle.includes(step)).map((step) => [step])
  if (idle.length > 0)
    await subject.run({ ...simplest.tried, faults: live }, new AbortController().signal)
  return { failure: simplest.failure, isMinimal }
}
