import { verifiedDiagnoses } from '../../src/harness/run/fixes/verified-diagnoses.ts'
import { evaluateRun } from '../../src/harness/run/run.ts'
import { Simulation } from '../../src/harness/run/simulation.ts'
import { howItCame } from '../../src/harness/run/view/violation-timeline.ts'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'

/** Runs a scenario. `facts` must not depend on our wording, and `prose` consists of it. */
export function outcomeOf(scenario: Scenario) {
  const simulation = Simulation.start(scenario)
  const run = evaluateRun(simulation, simulation.runUntil(scenario.endsAt))
  const diagnoses = verifiedDiagnoses(simulation)
  return {
    facts: {
      fingerprint: run.fingerprint,
      assertions: run.expectations.map(({ holds, at }) => ({ holds, at })),
      violations: run.violations.map(({ invariant, at, data }) => ({ invariant, at, data })),
      timelineTimes: howItCame(run).map((line) => line.trim().split('  ')[0]),
      diagnoses: diagnoses.map(({ name, machines, tried }) => ({ name, machines, tried })),
    },
    prose: [
      ...run.violations.map(({ claim }) => claim),
      ...diagnoses.map(({ sentence }) => sentence),
    ],
  }
}
