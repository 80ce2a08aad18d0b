import {
  checkV2Linearizability,
  type LinearizabilityResult,
} from '../../../analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../../analysis/linearizability/v2-history.ts'
import { checkV3Linearizability } from '../../../analysis/linearizability/v3-checker.ts'
import type { RunView } from '../run-view.ts'

/** What a history of clients is read from. */
const KINDS: ReadonlySet<string> = new Set([
  'client.requested',
  'client.responded',
  'client.failed',
  'store.changed',
  'store.expired',
])

/** The same for clients of version 3. */
const CALLS: ReadonlySet<string> = new Set(['http.requested', 'http.responded'])

/** Whether all answers that clients had so far could come from one key space, or one for each version. */
export function answersOf(view: RunView): LinearizabilityResult {
  const found = checkV2Linearizability(clientHistory(view.happened(KINDS)))
  if (found.kind !== 'linearizable') return found
  const other = checkV3Linearizability(view.happened(CALLS), { members: view.members() })
  if (other.kind !== 'linearizable') return other
  return { ...found, operations: found.operations + other.operations }
}

/** The same in a few words. */
export function sayAnswers(found: LinearizabilityResult): string {
  switch (found.kind) {
    case 'linearizable':
      return `one key space could have given all ${found.operations} answers`
    case 'violated':
      return found.claim.replace(/\.$/, '')
    case 'undecided':
      return `nobody can tell: ${found.steps} steps were not enough`
  }
}
