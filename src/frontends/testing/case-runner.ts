// Runs one case of a `check` with a body: a scenario, an input, faults and a seed.

import type * as fc from 'fast-check'
import { validateOptions } from '../../base/arguments.ts'
import { SimError, throwIssue } from '../../base/errors.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { type Baseline, observeBaseline } from '../../harness/verdict/baseline.ts'
import type { FaultList } from '../../search/shrink/faults.ts'
import { watchBugs } from '../../search/tally.ts'
import { type CheckOptions, EXAMPLE_OPTIONS, type Example } from './check-options.ts'
import { blameArbitrary, type Drawn, draw, isArbitrary } from './fault-arbitrary.ts'
import { drawInput, type Input, throwChangedInput, toInput } from './inputs.ts'
import { identifyTest, type Replay, type TestIdentity } from './replay.ts'
import { type Outcome, replayWorld, runWorld } from './simulate.ts'
import type { World } from './world.ts'

export interface Case {
  readonly scenario: Drawn<ScenarioArgument>
  readonly input: Input | undefined
  readonly isExample?: boolean
  readonly faults: FaultList
  /** Present if `faults` come from the user's arbitrary. */
  readonly drawnFaults?: Drawn<readonly Step[]>
  /** The seed of the world. */
  readonly seed: number
}

export type Body = (world: World, input: unknown) => unknown

/** The run without faults of a scenario and an input. It has no `baseline` if no run with faults follows. */
export interface BaselineRun extends Pick<Case, 'scenario' | 'input'> {
  readonly outcome: Outcome<unknown>
  readonly baseline: Baseline | undefined
}

/** Creates the cases of a body, and runs each against its baseline. */
export class CaseRunner {
  readonly test: TestIdentity
  readonly scenarios: ScenarioArgument | fc.Arbitrary<ScenarioArgument>
  readonly options: CheckOptions & { readonly seed: number; readonly runs: number }
  readonly watched: ReturnType<typeof watchBugs>
  readonly examples: readonly Case[]
  private readonly body: Body
  private cached: BaselineRun | undefined

  constructor(scenarios: CaseRunner['scenarios'], options: CaseRunner['options'], body: Body) {
    this.test = identifyTest(options.name)
    this.scenarios = scenarios
    this.options = options
    this.watched = watchBugs(options.bugs)
    this.body = body
    this.examples = (options.examples ?? []).map((one, index) => this.readExample(one, index))
  }

  /** Returns the case of a seed, without faults. */
  drawCase(seed: number): Case {
    const { inputs } = this.options
    const input = inputs && drawInput(inputs, `${seed}`)
    return { scenario: draw(this.scenarios, seed), input, faults: [], seed }
  }

  private readExample(example: Example, index: number): Case {
    validateOptions(`examples[${index}]`, example, EXAMPLE_OPTIONS)
    const { cluster = this.scenarios, seed = 1, faults = [] } = example
    const { inputs } = this.options
    if (isArbitrary(cluster) || 'input' in example !== (inputs !== undefined))
      throwIssue({
        code: 'BAD_ARGUMENT',
        message: `examples[${index}] does not match what check generates.`,
        hint: 'Give it an "input" if and only if check has "inputs", and a "cluster" if check has an arbitrary of scenarios.',
      })
    const input = inputs && toInput(example.input, index)
    return { scenario: draw(cluster, seed), input, faults: [faults], seed, isExample: true }
  }

  /**
   * Consecutive cases with the same scenario and input share a baseline, which has the seed of the
   * search. In a search without faults, each case is its own baseline.
   */
  async findBaseline(one: Case): Promise<BaselineRun> {
    if (this.options.faults === false) return this.runBaseline(one)
    if (
      this.cached?.scenario.value !== one.scenario.value ||
      this.cached?.input?.text !== one.input?.text
    )
      this.cached = undefined
    this.cached ??= await this.runBaseline({ ...one, seed: this.options.seed })
    // A skipped baseline shows only the start of the body, so the case's own seed gets a try. If that
    // is skipped too, the faults aim at that start.
    const { isSkipped, simulation } = this.cached.outcome
    if (isSkipped && simulation.seed !== `${one.seed}`) this.cached = await this.runBaseline(one)
    return this.cached
  }

  async runBaseline({ scenario, input, seed, isExample = false }: Case): Promise<BaselineRun> {
    const outcome = await this.runOnce({ scenario, input, seed, isExample, faults: [] })
    const isFinal = outcome.failure !== undefined || (this.options.faults === false && !isExample)
    const baseline = isFinal ? undefined : observeBaseline(outcome.simulation)
    return { scenario, input, outcome, baseline }
  }

  /** Runs a case with its faults. If its baseline has failed, or the search has no faults, returns the baseline's outcome. */
  async run(one: Case, first?: BaselineRun): Promise<Outcome<unknown>> {
    const { outcome, baseline } = first ?? (await this.findBaseline(one))
    return baseline === undefined ? outcome : this.runOnce(one, baseline)
  }

  /** A simpler scenario may lack what the faults need, and a signal must not lose the failure. */
  tryRun(one: Case): Promise<Outcome<unknown> | undefined> {
    return this.run(one).catch((thrown) => {
      if (!(thrown instanceof SimError || this.options.signal?.aborted)) throw thrown
      return undefined
    })
  }

  async runOnce(one: Case, baseline?: Baseline): Promise<Outcome<unknown>> {
    const { test, options, watched } = this
    const { scenario, input, seed, isExample = false } = one
    watched.setScenario(scenario.value)
    const world = { echo: false, ...options, faults: one.faults.flat(), seed }
    const drawn = scenario.value === this.scenarios ? undefined : scenario.value
    const settings = {
      test,
      signal: options.signal,
      isSearch: true,
      watchBug: watched.watchBug,
      isExample,
      baseline,
      drawn,
      input,
    }
    const outcome = await runWorld(scenario.value, world, this.bindBody(input), settings).catch(
      (thrown) =>
        blameArbitrary(
          thrown,
          isExample ? undefined : (one.drawnFaults?.value ?? drawn),
          options.seed,
        ),
    )
    return outcome.isSkipped ? { ...outcome, failure: undefined } : outcome
  }

  replay(replay: Replay): Promise<Outcome<unknown>> {
    const { inputs, faults: _, ...options } = this.options
    const { origin = '0', text } = replay.input ?? {}
    const input =
      typeof origin === 'number'
        ? this.examples[origin]?.input
        : inputs && drawInput(inputs, origin)
    if (input?.text !== text) throwChangedInput()
    const { value } = draw(this.scenarios, options.seed)
    return replayWorld(value, options, this.bindBody(input), { test: this.test, replay })
  }

  /** The value is created outside the world, so that a generated and a written one give the same run. */
  private bindBody(input: Input | undefined): (world: World) => unknown {
    const { body } = this
    const value = input?.create()
    return (world) => body(world, value)
  }
}
