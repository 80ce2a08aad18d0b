// Draws and shrinks the faults of `exec`. Real processes are not deterministic, so a list of faults
// fails only in a share of its runs, and each candidate is tried several times.

import fc from 'fast-check'
import { assertDefined } from '../../../base/assert.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { overlap, type Pool } from './execution.ts'

/** A generated list of faults. */
export interface Faults {
  readonly value: readonly Step[]
  /** Returns the lists without some of the faults, starting with the empty list. */
  readonly listShorter: () => Iterable<Faults>
}

/**
 * Exposes the shrinking candidates of a generated list, so that they can run concurrently and
 * repeatedly. fast-check's own runner tries one candidate at a time, and each only once.
 */
class FaultsArbitrary extends fc.Arbitrary<Faults> {
  private readonly steps: fc.Arbitrary<readonly Step[]>

  constructor(steps: fc.Arbitrary<readonly Step[]>) {
    super()
    this.steps = steps
  }

  override generate(random: fc.Random): fc.Value<Faults> {
    return new fc.Value(this.toFaults(this.steps.generate(random, undefined)), undefined)
  }

  override canShrinkWithoutContext(_value: unknown): _value is Faults {
    return false
  }

  override shrink(): fc.Stream<fc.Value<Faults>> {
    return fc.Stream.nil()
  }

  private toFaults({ value, context }: fc.Value<readonly Step[]>): Faults {
    const listShorter = () =>
      this.steps
        .shrink(value, context)
        .takeWhile((simpler) => simpler.value.length < value.length)
        .map((shorter) => this.toFaults(shorter))
    return { value, listShorter }
  }
}

export const drawFaults = (arbitrary: fc.Arbitrary<readonly Step[]>, seed: number): Faults =>
  assertDefined(fc.sample(new FaultsArbitrary(arbitrary), { seed, numRuns: 1 })[0], 'one sample')

interface ShrinkHooks {
  /** Runs the command, and returns whether it failed in the same way. */
  readonly fails: (faults: readonly Step[], signal: AbortSignal) => Promise<boolean>
  /** Returns true once no new run may start. */
  readonly isOutOfTime: () => boolean
}

const TRIES = 3
/**
 * A candidate must fail this many times in `TRIES` runs. Otherwise its replay would be unreliable.
 */
const MIN_FAILURES = 2

/**
 * Removes faults as long as the command still fails. The remaining faults are not made shorter or
 * earlier, because a fault that barely causes the failure would not reproduce it reliably.
 */
export async function shrinkFaults(
  faults: Faults,
  pool: Pool,
  hooks: ShrinkHooks,
): Promise<readonly Step[]> {
  function* listTries() {
    for (const candidate of faults.listShorter())
      for (let count = 0; count < TRIES && !hooks.isOutOfTime(); count += 1) yield candidate
  }
  const failed = overlap(listTries(), pool, async (candidate, signal) =>
    (await hooks.fails(candidate.value, signal)) ? candidate : undefined,
  )
  const failures = new Map<Faults, number>()
  let shorter: Faults | undefined
  for await (const candidate of failed) {
    failures.set(candidate, (failures.get(candidate) ?? 0) + 1)
    if (failures.get(candidate) !== MIN_FAILURES) continue
    shorter = candidate
    break
  }
  return shorter === undefined ? faults.value : shrinkFaults(shorter, pool, hooks)
}
