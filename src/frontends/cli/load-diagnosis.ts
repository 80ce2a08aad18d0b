import type { Scenario } from '../../harness/scenario/scenario.ts'

/** Loads the diagnosis rules, which most commands and most passing runs do not need. */
export async function loadDiagnosis(): Promise<void> {
  const { enableDiagnosis } = await import('../../harness/run/fixes/enable-diagnosis.ts')
  enableDiagnosis()
}

/** Loads the diagnosis rules if the scenario has a `diagnosis` assertion. */
export async function loadDiagnosisIfAsserted({ expect }: Scenario): Promise<void> {
  const assertions = expect.flatMap((expectation) => expectation.assertions)
  if (assertions.some(({ kind }) => kind === 'diagnosed')) await loadDiagnosis()
}
