import type { RequestId } from './effect.ts'

/** A request that waits for the log entry at `index` to be applied. */
export interface PendingProposal {
  readonly index: number
  readonly requestId: RequestId
}

/** Sorted by index, with at most one per index. An array, because few are pending at a time. */
export type PendingProposals = PendingProposal[]

/** Replaces any proposal that is pending at the same index. */
export function addProposal(
  proposals: PendingProposals,
  index: number,
  requestId: RequestId,
): void {
  const before = proposals.findLastIndex((proposal) => proposal.index < index) + 1
  const replaced = proposals[before]?.index === index ? 1 : 0
  proposals.splice(before, replaced, { index, requestId })
}

export function removeProposal(proposals: PendingProposals, index: number): RequestId | undefined {
  if (proposals.length === 0) return undefined
  const position = proposals.findIndex((proposal) => proposal.index >= index)
  if (proposals[position]?.index !== index) return undefined
  return proposals.splice(position, 1)[0]?.requestId
}

/**
 * Removes the proposals from `from` to `to` inclusive, and returns their request IDs in log order.
 */
export function removeProposals(
  proposals: PendingProposals,
  from: number,
  to: number,
): readonly RequestId[] {
  const removed = proposals.filter(({ index }) => index >= from && index <= to)
  for (const { index } of removed) removeProposal(proposals, index)
  return removed.map(({ requestId }) => requestId)
}
