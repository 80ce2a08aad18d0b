import { type Diagnosis, toDiagnosis } from '../../../analysis/diagnosis/diagnosis.ts'
import {
  causeKey,
  explainSymptoms,
  findIncidents,
  type Incident,
} from '../../../analysis/diagnosis/engine.ts'
import type { Explanation } from '../../../analysis/diagnosis/ranking.ts'
import { isMemberSymptom } from '../../../analysis/diagnosis/symptom.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import type { Simulation } from '../simulation.ts'
import { collectFacts, type HealthOptions } from './facts.ts'
import { examine } from './health.ts'

/** Diagnoses a run. The simulation itself does not advance. */
export const diagnoseAndVerify = (
  simulation: Simulation,
  options: HealthOptions = {},
): readonly Diagnosis[] => findProblems(simulation, options).map(toDiagnosis)

/** A cause, its effects, and whether it still applies. */
export type Problem = Omit<Incident, 'first'>

/**
 * Returns the problems that the trace shows and those that only a health check does, open ones
 * first. A cluster that is not healthy always has one, if only `unexplained`, unless the scenario
 * itself has stopped the missing members.
 */
export function findProblems(simulation: Simulation, options: HealthOptions): readonly Problem[] {
  const context = { ...createDiagnosisContext(simulation), members: options.members ?? [] }
  const incidents = findIncidents([...simulation.trace.unrepeated()], context)
  const open = incidents.filter(isOpen)
  const hidden = open.some(affectsMembers) ? [] : findHiddenProblems(simulation, options)
  return [
    ...open,
    ...hidden.filter((problem) => !hasSameCause(open, problem)),
    ...incidents.filter((incident) => !isOpen(incident) && !hasSameCause(hidden, incident)),
  ]
}

/** Whether a problem still has an effect at the end of the run. */
export const isOpen = ({ resolvedAt, effects }: Problem): boolean =>
  resolvedAt === null && effects.length > 0

const hasSameCause = (problems: readonly Problem[], { cause }: Problem): boolean =>
  problems.some((other) => causeKey(other.cause) === causeKey(cause))

const affectsMembers = ({ effects }: Explanation): boolean => effects.some(isMemberSymptom)

function findHiddenProblems(simulation: Simulation, options: HealthOptions): readonly Problem[] {
  const fork = simulation.fork()
  const { problems } = examine(fork, options)
  if (problems.every(({ kind }) => kind === 'stopped')) return []
  return explainSymptoms({ ...collectFacts(fork, options), problems })
    .filter(affectsMembers)
    .map((explanation) => ({ ...explanation, resolvedAt: null }))
}
