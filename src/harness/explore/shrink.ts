// Analysis of fuzz runs. `shrink` reduces a failing scenario to a minimal one that fails the same
// check, by delta debugging. shrinker.ts drives the search, shrink-steps.ts has the
// transformations, scenario-size.ts defines the size to minimize, and failure.ts decides whether
// two runs fail in the same way. A hand-written scenario is shrunk as text instead, by
// shrink-text.ts.
//
// search.ts adds up the runs of a search, and coverage.ts lists the faults and events that it counts.

import { throwIssue } from '../../base/errors.ts'
import type { Action } from '../../world/actions/action.ts'
import { type FailureFacts, failureNameOf, signatureOf } from '../run/failure.ts'
import { withoutChecks } from '../run/recording.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { serializeScenario } from '../scenario/serialize/serialize.ts'
import { Vocabulary } from '../scenario/vocabulary.ts'
import { attempt, type Extensions, extensionsOf, findMainFailure } from './failure.ts'
import { formatScenarioSize, scenarioSize } from './scenario-size.ts'
import { withFixedSteps } from './shrink-steps.ts'
import { Shrinker, type ShrinkerOptions } from './shrinker.ts'

export interface ShrinkOptions extends ShrinkerOptions {
  /** The failing seed. Default: the scenario's seed. */
  readonly seed?: string
}

/** The smallest failing scenario that was found. */
export interface ShrinkResult {
  readonly scenario: Scenario
  readonly failure: FailureFacts
  /** See `scenarioSize`. */
  readonly size: number
  readonly tries: number
  /** Whether removing any single machine, step or flag makes the failure disappear. */
  readonly isMinimal: boolean
}

/**
 * Removes everything that a failing scenario does not need to fail the same check: time after the
 * failure, machines, faults, requests and etcd flags. Then shortens waits and rounds times. The
 * result may have a different seed. It is always a valid scenario, and an expectation fails in it
 * with the same actual value.
 *
 * If bugs are injected, the result must also pass without them, so that it demonstrates the bug.
 *
 * Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input".
 *
 * @throws {SimError} SHRINK_NO_FAILURE if the scenario passes.
 */
export function shrink(scenario: Scenario, options: ShrinkOptions = {}): ShrinkResult {
  const { bugs: extraBugs = [], seed = scenario.seed } = options
  const bugs = [
    ...new Set([...scenario.bugs, ...extraBugs.filter((bug) => typeof bug === 'string')]),
  ]
  const extensions = extensionsOf(options)
  const { fuzz, ...original } = { ...withoutImpossibleSteps(scenario), seed, bugs }
  // Keep `fuzz` for this run. Without it, a generated expectation that had nothing to check would
  // count as a failure.
  const isFuzzRun = fuzz !== undefined && seed === scenario.seed
  const { run, failures } = attempt(isFuzzRun ? { ...original, fuzz } : original, extensions)
  // Prefer the violation of a custom invariant, since the user is searching for it.
  const isOwn = ({ name }: FailureFacts) => options.invariants?.some((own) => own.name === name)
  const first = failures.find(isOwn) ?? findMainFailure(failures)
  if (first === undefined) {
    return throwIssue({
      code: 'SHRINK_NO_FAILURE',
      message: `Nothing fails with seed ${seed}, so there is nothing to shrink.`,
      hint: 'Choose a seed that fails, or add an expectation that fails.',
    })
  }
  const narrationSteps = first.kind === 'narration' ? original.narration.steps : []
  const initial: Scenario = {
    // Removing a step can make another step or etcd fail. That matters only if the failure to
    // shrink is of that kind.
    ...(first.kind === 'step' || first.kind === 'system' ? original : withoutChecks(original)),
    allowsEtcdFailure: first.kind !== 'system',
    expect: original.expect,
    narration: { ...original.narration, description: '', takeaway: '', steps: narrationSteps },
    file: null,
    expectedFailure: null,
  }
  const shrinker = new Shrinker(initial, first, options)
  shrinker.try(withFixedSteps(initial, run))
  shrinker.run()
  const { best, failure, tries, isMinimal } = shrinker
  return {
    scenario: withChecks(best, failure, extensions),
    failure,
    size: scenarioSize(best),
    tries,
    isMinimal,
  }
}

/**
 * Removes the steps that wait for an event which the scenario cannot produce. The fuzzer generates
 * such steps, but a scenario file must not have them.
 */
function withoutImpossibleSteps(scenario: Scenario): Scenario {
  const vocabulary = new Vocabulary(scenario, 'closed')
  const isPossible = (action: Action): boolean =>
    action.kind !== 'trigger' ||
    action.when.every(({ kind }) => vocabulary.checkKind(String(kind)) === undefined)
  return { ...scenario, steps: scenario.steps.filter(({ actions }) => actions.every(isPossible)) }
}

/**
 * Restores the checks for failed steps and failures of etcd, which shrinking has turned off. A
 * check stays off if it reports a failure other than `failure` in the shrunk scenario, with or
 * without the injected bugs. Custom invariants are left out, because their violation would hide that
 * the scenario ends before its cluster is up.
 */
function withChecks(scenario: Scenario, failure: FailureFacts, extensions: Extensions): Scenario {
  if (failure.kind === 'system') return scenario
  const listOthers = (steps: Scenario['steps']): readonly FailureFacts[] =>
    [{}, { bugs: [] }]
      .flatMap(
        (control) =>
          attempt(
            { ...scenario, steps, allowsEtcdFailure: false, ...control },
            { ...extensions, invariants: [], ...control },
          ).failures,
      )
      .filter((other) => signatureOf(other) !== signatureOf(failure))
  const checked = scenario.steps.map((step) => ({ ...step, check: { location: null } }))
  const failing = listOthers(checked).flatMap(({ kind, name }) => (kind === 'step' ? name : []))
  const fails = (action: Action) => failing.includes(failureNameOf(action))
  const steps = checked.map(({ check, ...step }) =>
    step.actions.some(fails) ? step : { ...step, check },
  )
  const allowsEtcdFailure = listOthers(steps).some(({ kind }) => kind === 'system')
  return { ...scenario, steps, allowsEtcdFailure }
}

/** A shrunk scenario, ready to be saved. */
export interface ShrunkFiles extends Pick<ShrinkResult, 'tries' | 'isMinimal'> {
  readonly yaml: string
  /** The files that the scenario includes, by name, with one character per byte. */
  readonly files: ReadonlyMap<string, string>
  /** A phrase such as "size 5 (3 machines, 2 steps)". */
  readonly size: string
}

/** Like `shrink`, but returns the files to save. `label` names the original run. */
export function shrinkToFiles(run: Scenario, label: string, options: ShrinkOptions): ShrunkFiles {
  const shrunk = shrink(run, options)
  return {
    ...shrunk,
    ...serializeScenario(labelShrunkScenario(shrunk, label)),
    size: `size ${shrunk.size} (${formatScenarioSize(shrunk.scenario)})`,
  }
}

/** Gives a shrunk scenario its name, title and source. */
export function labelShrunkScenario({ scenario, failure }: ShrinkResult, from: string): Scenario {
  const other = failure.kind === 'expectation' ? 'fails an expectation' : 'fails'
  const fails = failure.kind === 'invariant' ? `violates ${failure.name}` : other
  return {
    ...scenario,
    name: 'shrunk',
    title: `Minimal scenario that ${fails}`,
    source: from,
  }
}
