import type { Checker } from '../invariants/checker.ts'
import { v3Api } from '../invariants/v3/v3-api.ts'
import type { LinearizabilityResult } from './v2-checker.ts'

/**
 * Returns the linearizability result of the v3 history. No search is needed, because the invariants
 * of the v3 API have already checked the history.
 * @param isPerEra If true, each disaster recovery begins a history of its own.
 */
export function checkV3Linearizability(checker: Checker, isPerEra = false): LinearizabilityResult {
  const state = checker.stateOf(v3Api)
  const anomaly = isPerEra ? state.anomalyInEra : state.anomaly
  if (anomaly === undefined)
    return { kind: 'linearizable', operations: state.checked['kv-matches-model'] }
  const { message, data = {} } = anomaly
  return { kind: 'violated', message, operation: '', data }
}
