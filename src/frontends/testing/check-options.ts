// The options of `check`, and the rules that validate them.

import type * as fc from 'fast-check'
import {
  CHECKED_LATER,
  either,
  listOf,
  OBJECT,
  type OptionRules,
  oneOf,
} from '../../base/arguments.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import type { FaultOptions } from '../../search/faults/space.ts'
import { isArbitrary } from './fault-arbitrary.ts'
import { SCENARIO_SEARCH_OPTIONS, type ScenarioSearchOptions } from './fuzz.ts'
import { SEARCH_OPTIONS, type SearchOptions } from './search.ts'
import { WORLD_OPTIONS, type WorldOptions } from './simulate.ts'

/** Options of `check`. If fast-check has a global `numRuns`, that is the default of `runs`. */
export interface CheckOptions<T = unknown>
  extends Omit<WorldOptions, 'seed' | 'faults'>,
    SearchOptions {
  /**
   * The seed from which each run's faults and world seed are generated. Default: fast-check's seed,
   * which is random.
   */
  readonly seed?: number
  /**
   * The faults to generate, or an arbitrary of your own. By default, faults are placed and
   * sized by the run without faults: its length, and its applications' calls, leases, watches and
   * auth tokens. With `false`, only the scenarios, the inputs and the seeds are generated.
   */
  readonly faults?: FaultOptions | fc.Arbitrary<readonly Step[]> | false
  /**
   * Generates the second argument of the body. Each value first runs without faults, and is shrunk
   * together with them. It must be plain data, and every run gets a copy. Not allowed with `everyStep`. Default: none.
   */
  readonly inputs?: fc.Arbitrary<T>
  /**
   * Cases that run before the generated ones, and do not count towards `runs`. An example also fails
   * if `fc.pre` skips it, if one of its faults never starts, or if none takes effect. One that passes
   * is repeated up to 30 times with its faults on the neighbouring requests, where the options in
   * `faults` allow them. Default: none.
   */
  readonly examples?: readonly Example<NoInfer<T>>[]
}

/** One case of a `check` with a body, as a failure prints it. */
export interface Example<T = unknown> {
  /** The scenario. Required if `check` has an arbitrary of them. Default: that of `check`. */
  readonly cluster?: ScenarioArgument
  /** The second argument of the body. Required if `check` has `inputs`. */
  readonly input?: T
  /** The seed of the world. Default: 1. */
  readonly seed?: number
  /** Steps whose `at` counts from the start of the body. Default: none. */
  readonly faults?: readonly Step[]
}

/** Options of a `check` without a body. */
export interface ScenarioCheckOptions extends Omit<ScenarioSearchOptions, 'faults'> {
  /** The faults to generate. With `false`, only the scenarios and the seeds are generated. */
  readonly faults?: NonNullable<ScenarioSearchOptions['faults']> | false
  /**
   * When properties begin to apply and faults may start: once the cluster is up, or at power-on.
   * The times of faults are relative to it. Default: the scenario's `from`, or `up`.
   */
  readonly from?: 'up' | 'power-on'
}

export const CHECK_OPTIONS: OptionRules<CheckOptions> = {
  ...WORLD_OPTIONS,
  ...SEARCH_OPTIONS,
  seed: { expected: 'an integer', accepts: Number.isSafeInteger },
  faults: {
    ...either(OBJECT, oneOf(false)),
    expected:
      'options such as { kinds: [...] }, an arbitrary or false. To run one list of faults, use simulate()',
  },
  inputs: { expected: 'an arbitrary of fast-check', accepts: isArbitrary },
  examples: listOf({ ...OBJECT, expected: 'a case such as { input, seed, faults }' }),
}

export const EXAMPLE_OPTIONS: OptionRules<Example> = {
  cluster: CHECKED_LATER,
  input: CHECKED_LATER,
  seed: CHECK_OPTIONS.seed,
  faults: WORLD_OPTIONS.faults,
}

export const SCENARIO_CHECK_OPTIONS: OptionRules<ScenarioCheckOptions> = {
  ...SCENARIO_SEARCH_OPTIONS,
  seed: CHECK_OPTIONS.seed,
  from: CHECK_OPTIONS.from,
  faults: {
    expected:
      'options such as { kinds: [...] }, or false. Generate your own faults as the steps of an arbitrary of scenarios',
    accepts: (value) => value === false || (OBJECT.accepts(value) && !isArbitrary(value)),
  },
}
