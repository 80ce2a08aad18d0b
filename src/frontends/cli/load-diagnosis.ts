import type { Diagnoser } from '../../harness/run/simulation.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'

/** Loads the diagnosis rules, which most commands and most passing runs do not need. */
export async function loadDiagnoser(): Promise<Diagnoser> {
  return (await import('../../harness/run/explain/diagnoser.ts')).diagnoser
}

/** Loads the diagnosis rules if the scenario has a `diagnosis` assertion. */
export async function loadDiagnoserIfAsserted({
  expect,
}: Scenario): Promise<Diagnoser | undefined> {
  const assertions = expect.flatMap((expectation) => expectation.assertions)
  return assertions.some(({ kind }) => kind === 'diagnosed') ? await loadDiagnoser() : undefined
}
