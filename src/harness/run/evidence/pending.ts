import { formatDuration } from '../../../base/text/duration.ts'
import { formatPattern } from '../../../world/runtime/pattern.ts'
import type { FailureFacts } from '../failure.ts'
import type { EvidenceInput, Finding } from './finding.ts'

/** Evidence that nothing was pending at the end of a run. */
export interface PendingEvidence {
  /** The number of steps with `when` that were still waiting. */
  readonly triggers: number
}

export function examinePending(input: EvidenceInput): Finding<PendingEvidence> {
  const { simulation, hasGeneratedFaults } = input
  const triggers = simulation.armedTriggers.filter(({ trigger }) => trigger.withinUs === undefined)
  const failures = triggers.map(({ trigger, since, dueAt }): FailureFacts => {
    const events = trigger.when.map(formatPattern).join(', then ')
    const reason =
      dueAt === undefined
        ? `it is still waiting for ${events}`
        : `it is due at ${formatDuration(dueAt)}, after the end`
    const message = `A step at ${formatDuration(since)} never ran: ${reason}.`
    return { kind: 'step', name: 'when', message, at: simulation.now, location: null }
  })
  return { counts: { triggers: triggers.length }, failures: hasGeneratedFaults ? [] : failures }
}
