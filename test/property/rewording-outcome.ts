import { evaluateRun } from '../../src/harness/run/run.ts'
import { explainFirstFailure } from '../../src/harness/run/view/violation-timeline.ts'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'
import { Simulation } from '../../src/library.ts'

/**
 * Runs a scenario and returns `facts`, which must not depend on the wording of our messages, and
 * the messages themselves as `prose`.
 */
export function runAndCollect(scenario: Scenario) {
  const simulation = Simulation.start(scenario)
  const run = evaluateRun(simulation, simulation.runUntil(scenario.endsAt))
  const diagnoses = run.explain()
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
