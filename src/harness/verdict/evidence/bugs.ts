import type { UnusedBug } from '../../../world/hook-users.ts'
import type { RunWarning } from '../../engine/failure.ts'
import type { EvidenceInput } from './finding.ts'

/** Finds the injected bugs that cannot act. A search fails if one is `unused` in all of its runs. */
export function examineBugs({ simulation: { scenario, world } }: EvidenceInput): {
  readonly unused: readonly UnusedBug[]
  readonly warnings: readonly RunWarning[]
} {
  // A generated scenario gets no warning: it is enough that the bug can act in some run of the search.
  if (scenario.fuzz !== undefined) return { unused: world.unusedBugs, warnings: [] }
  return {
    // The author may mean to test a faulty discovery service, so a bug that acts there only warns.
    unused: world.unusedBugs.filter(({ actsInService }) => !actsInService),
    warnings: world.unusedBugs.map(toWarning),
  }
}

function toWarning({ name, explanation, actsInService }: UnusedBug): RunWarning {
  const problem = actsInService ? 'can act only in the discovery service' : 'cannot act in this run'
  const message = `The bug "${name}" ${problem}. ${explanation}`
  return { kind: 'idle-fault', subject: `bug ${name}`, message, location: null }
}
