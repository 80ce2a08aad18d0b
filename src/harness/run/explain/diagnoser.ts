import { diagnose } from '../../../analysis/diagnosis/diagnosis.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import type { Diagnoser } from '../simulation.ts'
import { explain } from './explain.ts'
import { assessHealth } from './health.ts'

/** The value of `EngineOptions.diagnoser`. Importing it loads all diagnosis rules. */
export const diagnoser: Diagnoser = {
  diagnose: (run) => diagnose([...run.trace.unrepeated()], createDiagnosisContext(run)),
  explain,
  assessHealth,
}
