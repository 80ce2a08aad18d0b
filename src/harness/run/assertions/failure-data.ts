import type { ViolationData } from '../../../analysis/invariants/invariant.ts'
import type { Claim } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import { answersOf } from './linearizable.ts'

/** What failed assertions are about, in the form in which a violation of an invariant says it. */
export function failureData(claims: readonly Claim[], view: RunView): ViolationData {
  if (claims.some(({ kind }) => kind === 'linearizable') && view.isWhole) {
    const verdict = answersOf(view)
    if (verdict.kind === 'violated') return { requests: [verdict.operation], ...verdict.data }
  }
  return {
    machines: claims.flatMap((claim) => ('on' in claim ? (claim.on ?? []) : [])),
    keys: claims.flatMap((claim) => ('key' in claim ? (claim.key ?? []) : [])),
    requests: claims.flatMap((claim) => ('id' in claim ? (claim.id ?? []) : [])),
  }
}
