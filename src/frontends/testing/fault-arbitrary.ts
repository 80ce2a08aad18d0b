// The adapters between the search and fast-check, in both directions. They work with fast-check 3.20,
// 4 and 5, which `npm run test:package` installs in turn. Version 5 has no default export.

import * as fc from 'fast-check'
import { xorshift128plus } from 'pure-rand/generator/xorshift128plus'
import type { JumpableRandomGenerator } from 'pure-rand/types/JumpableRandomGenerator'
import {
  either,
  FUNCTION,
  integer,
  listOf,
  objectWith,
  requireArgument,
  STRING,
} from '../../base/arguments.ts'
import { SimError } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { formatLiteral } from '../../base/text/format-literal.ts'
import { isScenario } from '../../harness/scenario/build.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { createFaultSpace, type FaultOptions } from '../../search/faults/space.ts'
import { listFaultPasses } from '../../search/shrink/faults.ts'
import { drawFaults } from '../../search/strategies/clients.ts'

export const MAX_MACHINES = 1000
/** An arbitrary may offer endless simpler values. */
const MAX_CANDIDATES = 500

/** The invariant that the last run with a list of faults violated, for its counterexample. */
export const violatedInvariants = new WeakMap<readonly Step[], string>()

type Shrinks<T> = ReturnType<fc.Arbitrary<T>['shrink']>

/** Up to version 4, `shrink` returns a `Stream` of fast-check, and from version 5 a plain iterator. */
function toShrinks<T>(values: readonly T[]): Shrinks<T> {
  const iterator = values.map((value) => new fc.Value(value, undefined)).values()
  return 'stream' in fc ? fc.stream(iterator) : (iterator as unknown as Shrinks<T>)
}

class FunctionArbitrary<T> extends fc.Arbitrary<T> {
  private readonly draw: (random: fc.Random) => T
  private readonly listSimpler: (value: T) => readonly T[]

  constructor(draw: (random: fc.Random) => T, listSimpler: (value: T) => readonly T[]) {
    super()
    this.draw = draw
    this.listSimpler = listSimpler
  }

  override generate(random: fc.Random): fc.Value<T> {
    return new fc.Value(this.draw(random), undefined)
  }

  override canShrinkWithoutContext(_value: unknown): _value is T {
    return false
  }

  override shrink(value: T): Shrinks<T> {
    return toShrinks(this.listSimpler(value))
  }
}

/**
 * Generates lists of steps that shrink towards fewer, earlier and shorter faults. Some
 * faults start at a time, and some on a call of an application. The lists are for the `faults`
 * option of `simulate`, so their times count from the start of the test body.
 *
 * Put this arbitrary before the seed in a property: `fast-check` shrinks arguments in order, and a
 * different seed gives a different run.
 *
 * @experimental
 * @param hosts The number of machines (m1, m2, ...), or a list of host names. `leader` and
 *   `follower` are resolved when a fault is injected. `discovery` and `operator` get only network
 *   faults.
 * @throws {SimError} TESTING_NO_APPLICABLE_FAULT if none of the kinds applies to any of the hosts.
 * @example
 * ```ts
 * import * as fc from 'fast-check'
 * import { faults, simulate } from 'etcdsim/testing'
 *
 * await fc.assert(
 *   fc.asyncProperty(faults(3, { keepQuorum: true }), fc.nat(), (faults, seed) =>
 *     simulate(3, { seed, faults }, (world) => world.advance('1m')),
 *   ),
 *   { numRuns: 3 },
 * )
 * ```
 */
export function faults(
  hosts: number | readonly string[],
  options: FaultOptions = {},
): fc.Arbitrary<readonly Step[]> {
  requireArgument('hosts of faults', hosts, either(integer(1, MAX_MACHINES), listOf(STRING)))
  const names =
    typeof hosts === 'number' ? Array.from({ length: hosts }, (_, index) => `m${index + 1}`) : hosts
  const space = createFaultSpace(names, options)
  const lists = new FunctionArbitrary(
    (random) => drawFaults(space, new Random(String(random.nextInt(0, 2 ** 31 - 1)))),
    (list) => listFaultPasses(space).flatMap((pass) => pass(list)),
  )
  return lists.map((list) => {
    const steps = list.flat()
    const value = () => formatCounterexample(steps)
    return Object.defineProperty(steps, fc.toStringMethod, { value })
  })
}

function formatCounterexample(list: readonly Step[]): string {
  const invariant = violatedInvariants.get(list)
  return `${formatLiteral(list)}${invariant === undefined ? '' : ` /* violates ${invariant} */`}`
}

export const isArbitrary = (value: unknown): value is fc.Arbitrary<unknown> =>
  objectWith({ generate: FUNCTION }).accepts(value)

/** A value of a user's arbitrary, which alone knows what else it could generate. */
export interface Drawn<T> {
  readonly value: T
  readonly listSimpler: () => readonly Drawn<T>[]
}

/**
 * Rethrows an error. If it reports an invalid scenario or step, adds the value that the user's
 * arbitrary generated to its hint.
 * @param value Undefined if no arbitrary was involved.
 */
export function blameArbitrary(thrown: unknown, value: unknown, searchSeed: number): never {
  if (value === undefined || !(thrown instanceof SimError)) throw thrown
  const first = thrown.issues.find(({ code }) => /^(SCENARIO|WORLD)_/.test(code))
  if (first === undefined) throw thrown
  // A resolved scenario is not printed, because `formatLiteral` would not hide all copies of its user-data.
  const text = isScenario(value) ? 'a scenario that it has loaded or built' : formatLiteral(value)
  const note = `Your arbitrary generated this invalid value in check with seed ${searchSeed}: ${text}.`
  throw new SimError(
    thrown.issues.map((issue) =>
      issue === first ? { ...issue, hint: `${issue.hint} ${note}` } : issue,
    ),
  )
}

/** Generates the value of a seed. Anything but an arbitrary stands for itself. */
export function draw<T>(source: T | fc.Arbitrary<T>, seed: number, bias?: number): Drawn<T> {
  if (!isArbitrary(source)) return { value: source, listSimpler: () => [] }
  const arbitrary = source as fc.Arbitrary<T>
  const toDrawn = ({ value, context }: fc.Value<T>): Drawn<T> => ({
    value,
    listSimpler: () => [...arbitrary.shrink(value, context).take(MAX_CANDIDATES)].map(toDrawn),
  })
  return toDrawn(arbitrary.generate(createRandom(seed), bias))
}

/** Returns the source of the first value of `fc.sample`, which itself is asynchronous from version 5. */
function createRandom(seed: number): fc.Random {
  const generator = xorshift128plus(seed | 0)
  generator.jump()
  return new fc.Random(withUnsafeNext(generator))
}

/** fast-check 3 and early releases of 4 draw a number with `unsafeNext`, the former name of `next`. */
function withUnsafeNext(
  generator: JumpableRandomGenerator,
): JumpableRandomGenerator & { unsafeNext(): number } {
  return {
    next: () => generator.next(),
    unsafeNext: () => generator.next(),
    jump: () => generator.jump(),
    getState: () => generator.getState(),
    clone: () => withUnsafeNext(generator.clone()),
  }
}
