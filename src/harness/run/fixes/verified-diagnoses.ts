import { type Diagnosis, toDiagnosis, withoutEdit } from '../../../analysis/diagnosis/diagnosis.ts'
import {
  causeKey,
  explainSymptoms,
  findIncidents,
  type Incident,
} from '../../../analysis/diagnosis/engine.ts'
import type { Explanation } from '../../../analysis/diagnosis/ranking.ts'
import { isMemberSymptom } from '../../../analysis/diagnosis/symptom.ts'
import { parseScenario } from '../../scenario/parse.ts'
import { SCENARIO_SOURCES } from '../../scenario/source.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import { Simulation } from '../simulation.ts'
import { collectFacts, type HealthOptions } from './facts.ts'
import { assessHealth, examine } from './health.ts'
import { locateInScenario } from './scenario-text.ts'
import { type EditableFiles, type Proposal, verifyEdits } from './verify.ts'

/**
 * Diagnoses a run, and verifies the edits of its scenario file if it has one. The simulation itself
 * does not advance.
 */
export function diagnoseAndVerify(simulation: Simulation): readonly Diagnosis[] {
  const problems = findProblems(simulation, {})
  const fixes = verifyEdits(simulation, problems.map(toProposal), openScenarioFiles(simulation))
  return problems.map((problem, index) => ({ ...toDiagnosis(problem), fix: fixes[index] ?? null }))
}

/**
 * Verify only the edits for open problems. For a problem that is already resolved, a rerun would be
 * healthy with or without the edit.
 */
export const toProposal = (problem: Problem): Proposal => ({
  name: problem.cause.name,
  fix: isOpen(problem) ? problem.cause.fix : withoutEdit(problem),
})

function openScenarioFiles({ scenario, options }: Simulation): EditableFiles | undefined {
  const source = SCENARIO_SOURCES.get(scenario)
  if (source === undefined) return undefined
  return {
    ...locateInScenario(scenario, source),
    readOriginal: (file) => source.texts.get(file) ?? '',
    rerun(patched) {
      const simulation = Simulation.start(parseScenario(...source.withFiles(patched)), options)
      simulation.runToEnd()
      const remaining = findProblems(simulation, {})
        .filter(isOpen)
        .map(({ cause }) => cause.name)
      const isHealthy = remaining.length === 0 && assessHealth(simulation).isHealthy
      return { simulation, remaining: isHealthy ? null : remaining }
    },
  }
}

/** A cause, its effects, and whether it still applies. */
export type Problem = Omit<Incident, 'first'>

/**
 * Returns the problems that the trace shows and those that only a health check finds, with open
 * problems first. An unhealthy cluster always has at least one problem (`unexplained` if no rule
 * applies), unless the scenario itself has stopped the missing members.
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
const isOpen = ({ resolvedAt, effects }: Problem): boolean =>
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
