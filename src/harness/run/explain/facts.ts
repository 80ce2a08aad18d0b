import { createFactsBuilder } from '../../../analysis/diagnosis/facts/builder.ts'
import { observeRecord, toRunFacts } from '../../../analysis/diagnosis/facts/collect.ts'
import type { RunFacts } from '../../../analysis/diagnosis/facts/facts.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import type { Simulation } from '../simulation.ts'

/** Collects the facts of a simulation up to now. */
export function collectFacts(simulation: Simulation): RunFacts {
  const events = [...simulation.trace.unrepeated()]
  const context = createDiagnosisContext(simulation)
  const builder = createFactsBuilder(context)
  for (const event of events) observeRecord(builder, event)
  return toRunFacts(builder, context, events)
}
