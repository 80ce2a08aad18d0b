// The runs of `fuzz FILE`, which add a fault to a scenario. The faults that are possible with a
// seed are numbered in order of time. `--every-step` plans a run for each number, and without it
// the seed selects one.

import { createHash } from 'node:crypto'
import { formatDuration } from '../../../base/text/duration.ts'
import type { InjectedFault } from '../../../harness/explore/enumerate.ts'
import {
  ScenarioSearch,
  type ScenarioSearchOptions,
} from '../../../harness/explore/enumerate-scenario.ts'
import type { Extensions } from '../../../harness/explore/failure.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { formatFields } from '../../../harness/scenario/serialize/assertions.ts'
import { loadDiagnoserIfAsserted } from '../load-diagnosis.ts'
import type { RunReport } from '../reporters/run-report.ts'
import { loadScenarioSource } from '../scenario-files.ts'
import { iterateSeeds, type SeedRange } from '../seed-range.ts'
import type { RunTask, ScenarioRequest } from './plan.ts'

export interface FaultSettings {
  readonly search: ScenarioSearchOptions
  /**
   * The command-line options from which `search` was parsed. They are repeated in the command that
   * reproduces a run.
   */
  readonly args: readonly string[]
}

/**
 * Runs each scenario with each seed, to count its faults.
 * @throws {SimError} ENUMERATION_NO_STEPS.
 */
export async function requestEveryStep(
  scenarios: readonly Scenario[],
  search: ScenarioSearchOptions,
  options: { readonly seed?: string; readonly seeds?: SeedRange },
): Promise<readonly ScenarioRequest[]> {
  const requests: ScenarioRequest[] = []
  for (const scenario of scenarios) {
    const source = await loadScenarioSource(scenario)
    const diagnoser = await loadDiagnoserIfAsserted(scenario)
    const { seeds, seed: only = scenario.seed } = options
    for (const seed of seeds === undefined ? [only] : iterateSeeds(seeds)) {
      const { count } = new ScenarioSearch(source(seed), { ...search, seed, diagnoser })
      requests.push({ scenario, seed, faultCount: count })
    }
  }
  return requests
}

export const NO_FAULT_INJECTED = 'The scenario fails without any fault, so none was injected.'

/** Executes runs with added faults. Consecutive runs of one seed share the run without faults. */
export class FaultRunner {
  private readonly options: ScenarioSearchOptions
  private latest: { readonly task: RunTask; readonly search: ScenarioSearch } | undefined

  constructor({ search }: FaultSettings, extensions: Extensions) {
    this.options = { ...search, ...extensions }
  }

  /**
   * Returns the parts of a run's report that describe its faults and its outcome. A stuck cluster
   * is an expected failure, because real etcd gets stuck in the same cases. Returns undefined if
   * the scenario fails as it is written, which is reported as by `run`.
   */
  async report(scenario: Scenario, task: RunTask): Promise<Partial<RunReport> | undefined> {
    const { faults, outcome, counts: generatedFaults } = await this.run(scenario, task)
    if (this.latest?.search.failsAsWritten === true) return undefined
    const injected = faults.map(describeFault).join(', then ') || 'none'
    const names = this.options.invariants?.map(({ name }) => name) ?? []
    const idleInvariants = names.filter((name) => this.latest?.search.isIdle(name))
    const warnings = this.latest?.search.warnings ?? []
    const counted = {
      injected,
      warnings,
      generatedFaults,
      ...(names.length > 0 && { idleInvariants }),
    }
    if (outcome.kind === 'passed') return counted
    const steps = faults
      .flatMap((fault) => fault.steps)
      .map((step) => `  - { ${formatFields(step)} }`)
    return {
      ...counted,
      problem: outcome.name,
      verdict: outcome.kind === 'stuck' ? 'expected-failure' : 'failed',
      reasons: [`${outcome.name}: ${outcome.message}`],
      details:
        faults.length === 0
          ? [NO_FAULT_INJECTED]
          : ['To keep this run, add these steps to the scenario:', ...steps],
    }
  }

  /**
   * Returns a run as a scenario that contains its faults, and the steps of those faults. Returns
   * undefined if the scenario fails as it is written.
   */
  async toScenario(
    scenario: Scenario,
    task: RunTask,
  ): Promise<{ readonly scenario: Scenario; readonly addedSteps: readonly Step[] } | undefined> {
    const { faults, outcome } = await this.run(scenario, task)
    if (this.latest?.search.failsAsWritten === true) return undefined
    const faulty = (await this.createSearch(scenario, task)).toScenario(faults)
    // Without client requests, the expectation of a linearizable history would itself fail.
    const needsExpectation = outcome.kind !== 'passed' && outcome.name === 'linearizable'
    return {
      scenario: needsExpectation ? faulty : { ...faulty, expect: [] },
      addedSteps: faults.flatMap(({ steps }) => steps),
    }
  }

  private async run(scenario: Scenario, task: RunTask): ReturnType<ScenarioSearch['try']> {
    const { latest } = this
    const canContinue =
      latest?.task.scenario === task.scenario &&
      latest.task.seed === task.seed &&
      (latest.task.fault ?? 0) < (task.fault ?? 0)
    const search = canContinue ? latest.search : await this.createSearch(scenario, task)
    this.latest = { task, search }
    const drawn = createHash('sha256').update(task.seed).digest().readUInt32BE() % search.count
    return search.try(task.fault === undefined ? drawn : task.fault - 1)
  }

  private async createSearch(scenario: Scenario, { seed }: RunTask): Promise<ScenarioSearch> {
    const diagnoser = await loadDiagnoserIfAsserted(scenario)
    return new ScenarioSearch(scenario, { ...this.options, seed, diagnoser })
  }
}

const describeFault = ({ label, step }: InjectedFault): string =>
  `${label} after ${step.description} on ${step.machine} at ${formatDuration(step.at)}`
