import { enableDiagnosis } from '../../src/harness/run/fixes/enable-diagnosis.ts'
import { diagnoseAndVerify } from '../../src/harness/run/fixes/verified-diagnoses.ts'
import { evaluateRun } from '../../src/harness/run/run.ts'
import { Simulation } from '../../src/harness/run/simulation.ts'
import { explainFirstFailure } from '../../src/harness/run/view/violation-timeline.ts'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'
import { SCENARIO_SOURCES, type ScenarioSource } from '../../src/harness/scenario/source.ts'

enableDiagnosis()

/**
 * Runs a scenario and returns `facts`, which must not depend on the wording of our messages, and
 * the messages themselves as `prose`.
 */
export function runAndCollect(scenario: Scenario, source: ScenarioSource | undefined) {
  // The reworded build has its own copy of this map.
  if (source !== undefined) SCENARIO_SOURCES.set(scenario, source)
  const simulation = Simulation.start(scenario)
  const run = evaluateRun(simulation, simulation.runUntil(scenario.endsAt))
  const diagnoses = diagnoseAndVerify(simulation)
  return {
    facts: {
      fingerprint: run.fingerprint,
      assertions: run.expectations.map(({ holds, at }) => ({ holds, at })),
      violations: run.violations.map(({ invariant, at, data }) => ({ invariant, at, data })),
      timelineTimes: explainFirstFailure(run).map((line) => line.trim().split('  ')[0]),
      diagnoses: diagnoses.map(({ name, machines, fix }) => ({
        name,
        machines,
        fix: fix?.kind,
      })),
    },
    prose: [
      ...run.violations.map(({ message }) => message),
      ...diagnoses.map(({ cause }) => cause),
    ],
  }
}
