import { diagnose } from '../../../analysis/diagnosis/diagnosis.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import { setDiagnoser } from '../simulation.ts'
import { assessHealth } from './health.ts'
import { diagnoseAndVerify } from './verified-diagnoses.ts'

/** Lets the engine evaluate `diagnosis` assertions, and report diagnoses and health. Idempotent. */
export function enableDiagnosis(): void {
  setDiagnoser({
    diagnose: (run) => diagnose([...run.trace.unrepeated()], createDiagnosisContext(run)),
    diagnoseAndVerify,
    assessHealth,
  })
}
