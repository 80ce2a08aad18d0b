import type { ViolationData } from '../../../analysis/invariants/invariant.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import type { Evaluation } from './evaluate.ts'

/**
 * Returns the machines, keys and requests that failed assertions refer to, in the format used by
 * invariant violations.
 */
export function collectFailureData(
  assertions: readonly Assertion[],
  { view, aliases, linearizability }: Evaluation,
): ViolationData {
  if (assertions.some(({ kind }) => kind === 'linearizable') && view.isTraceComplete) {
    const verdict = linearizability()
    if (verdict.kind === 'violated') return { requests: [verdict.operation], ...verdict.data }
  }
  return {
    machines: assertions.flatMap((assertion) =>
      'on' in assertion && assertion.on !== null ? (aliases.get(assertion.on) ?? assertion.on) : [],
    ),
    keys: assertions.flatMap((assertion) => ('key' in assertion ? (assertion.key ?? []) : [])),
    requests: assertions.flatMap((assertion) => ('id' in assertion ? (assertion.id ?? []) : [])),
  }
}
