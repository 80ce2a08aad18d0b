import {
  checkV2Linearizability,
  type LinearizabilityResult,
} from '../../../analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../../analysis/linearizability/v2-history.ts'
import { checkV3Linearizability } from '../../../analysis/linearizability/v3-checker.ts'
import type { RunView } from '../run-view.ts'

/** Event kinds that make up a v2 client history. */
const V2_KINDS: ReadonlySet<string> = new Set([
  'client.requested',
  'client.responded',
  'client.failed',
  'store.changed',
  'store.expired',
])

/** Event kinds that make up a v3 client history. */
const V3_KINDS: ReadonlySet<string> = new Set(['http.requested', 'http.responded'])

/** Checks the v2 and v3 client histories so far, each against its own store. */
export function checkRunLinearizability(view: RunView): LinearizabilityResult {
  const result = checkV2Linearizability(clientHistory(view.eventsOfKind(V2_KINDS)))
  if (result.kind !== 'linearizable') return result
  const v3 = checkV3Linearizability(view.eventsOfKind(V3_KINDS), { members: view.members() })
  if (v3.kind !== 'linearizable') return v3
  return { ...result, operations: result.operations + v3.operations }
}

export function formatLinearizability(result: LinearizabilityResult): string {
  switch (result.kind) {
    case 'linearizable':
      return `all ${result.operations} operations were linearizable`
    case 'violated':
      return result.message.replace(/\.$/, '')
    case 'unknown':
      return `the result is unknown: the search gave up after ${result.steps} steps`
  }
}
