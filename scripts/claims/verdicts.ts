import type { ClaimVerdict } from '../../src/analysis/render/claims.ts'
import { capabilitiesOf, type EtcdVersion } from '../../src/base/version.ts'
import { type Run, runScenario, SimError, scenario } from '../../src/index.ts'
import type { ExpectationInput, Experiment } from './experiments.ts'
import { createPlatform } from './platform.ts'

export interface ExperimentResult {
  readonly run: Run
  /** By topic. */
  readonly verdicts: ReadonlyMap<string, ClaimVerdict>
}

/**
 * Runs an experiment on one version of etcd. Returns undefined if it does not apply to that version.
 *
 * @throws {Error} if the set-up failed, because every claim would then look false.
 */
export function runExperiment(
  experiment: Experiment,
  version: EtcdVersion,
): ExperimentResult | undefined {
  const { name, appliesTo, build, conditions } = experiment
  const capabilities = capabilitiesOf(version)
  if (appliesTo?.(capabilities) === false) return undefined
  const { expect: setUp = [], ...input } = build(createPlatform(version), capabilities)
  const toScenario = (expect: ExpectationInput[]) =>
    scenario({ ...input, title: name, 'etcd-version': version, expect })
  // A condition is false if it refers to a feature that this etcd version lacks.
  const isPossible = (condition: ExpectationInput): boolean => {
    try {
      toScenario([condition])
      return true
    } catch (thrown) {
      if (thrown instanceof SimError && thrown.issues[0]?.code === 'SCENARIO_IMPOSSIBLE')
        return false
      throw thrown
    }
  }
  const tested = Object.values(conditions)
    .flat()
    .filter((condition): condition is ExpectationInput => typeof condition !== 'function')
    .filter(isPossible)
  const expect = [...setUp, ...tested]
  const run = runScenario(toScenario(expect))
  const broken = run.expectations.slice(0, setUp.length).find(({ holds }) => !holds)
  if (broken !== undefined) {
    throw new Error(
      `The set-up of the experiment "${name}" failed on etcd ${version}: ${broken.actual}`,
    )
  }
  const verdicts = Object.entries(conditions).map(([topic, all]): [string, ClaimVerdict] => {
    const held = all.filter((condition) =>
      typeof condition === 'function'
        ? condition(run)
        : run.expectations[expect.lastIndexOf(condition)]?.holds,
    )
    return [topic, held.length === all.length ? 'yes' : held.length === 0 ? 'no' : 'partly']
  })
  return { run, verdicts: new Map(verdicts) }
}
