import type { EvidenceInput, Finding } from './finding.ts'

/** Evidence that every fault touched something. */
export interface FaultEvidence {
  /** The number of steps that had no effect. */
  readonly ineffective: number
}

export function examineFaults({ simulation }: EvidenceInput): Finding<FaultEvidence> {
  return { counts: { ineffective: simulation.ineffectiveSteps.length }, failures: [] }
}
