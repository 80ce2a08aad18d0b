import type { ViolationData } from '../../../analysis/invariants/invariant.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import { checkRunLinearizability } from './linearizable.ts'

/**
 * Returns the machines, keys and requests that failed assertions refer to, in the format used by
 * invariant violations.
 */
export function collectFailureData(assertions: readonly Assertion[], view: RunView): ViolationData {
  if (assertions.some(({ kind }) => kind === 'linearizable') && view.isTraceComplete) {
    const verdict = checkRunLinearizability(view)
    if (verdict.kind === 'violated') return { requests: [verdict.operation], ...verdict.data }
  }
  return {
    machines: assertions.flatMap((assertion) => ('on' in assertion ? (assertion.on ?? []) : [])),
    keys: assertions.flatMap((assertion) => ('key' in assertion ? (assertion.key ?? []) : [])),
    requests: assertions.flatMap((assertion) => ('id' in assertion ? (assertion.id ?? []) : [])),
  }
}
