import { Simulation } from '../../src/harness/engine/simulation.ts'
import { evaluateRun } from '../../src/harness/run/run.ts'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'

/**
 * Runs a scenario and returns `facts`, which must not depend on the wording of our messages, and
 * the messages themselves as `prose`.
 */
export function runAndCollect(scenario: Scenario) {
  const simulation = Simulation.start(scenario)
  const run = evaluateRun(simulation, simulation.runUntil(scenario.endsAt))
  const { events, diagnoses, isHealthy, outcome } = run.report()
  return {
    facts: {
      fingerprint: run.fingerprint,
      assertions: run.expectations.map(({ holds, at }) => ({ holds, at })),
      violations: run.violations.map(({ invariant, at, data }) => ({ invariant, at, data })),
      events: events.map(({ seq, isMinor }) => ({ seq, isMinor })),
      diagnoses,
      isHealthy,
    },
    prose: [...run.violations.map(({ message }) => message), outcome],
  }
}
