import { createFactsBuilder } from '../../../analysis/diagnosis/facts/builder.ts'
import { observeRecord, toRunFacts } from '../../../analysis/diagnosis/facts/collect.ts'
import type { RunFacts } from '../../../analysis/diagnosis/facts/facts.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import type { Simulation } from '../simulation.ts'

/** What is expected of a deployment, beyond what its configuration shows. */
export interface HealthOptions {
  /**
   * Machines that must form one cluster. Default: none, so the intended clusters are inferred from
   * member lists, `--initial-cluster` and discovery tokens.
   */
  readonly members?: readonly string[]
}

/** Collects the facts of a simulation up to now. */
export function collectFacts(simulation: Simulation, { members = [] }: HealthOptions): RunFacts {
  const events = [...simulation.trace.unrepeated()]
  const context = { ...createDiagnosisContext(simulation), members }
  const builder = createFactsBuilder(context)
  for (const event of events) observeRecord(builder, event)
  return toRunFacts(builder, context, events)
}
