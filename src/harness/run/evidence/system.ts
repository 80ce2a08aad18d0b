import type { EvidenceInput, Finding } from './finding.ts'

/** Evidence that the system ran. */
export interface SystemEvidence {
  /** The number of members that were running at the end. */
  readonly members: number
}

export function examineSystem({ simulation }: EvidenceInput): Finding<SystemEvidence> {
  return { counts: { members: simulation.members().length }, failures: [] }
}
