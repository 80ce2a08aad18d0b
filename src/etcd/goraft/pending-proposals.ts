import type { RequestId } from './effect.ts'

/** Somebody who waits for an entry. */
export interface PendingProposal {
  readonly index: number
  readonly requestId: RequestId
}

/**
 * Who waits for entries, by ascending index, at most one for each. A list: a map that one entry
 * after the other enters and leaves builds itself anew each time, and few wait at once.
 */
export type PendingProposals = PendingProposal[]

/** Notes who waits for the entry at `index`, instead of whoever waited there before. */
export function addProposal(
  proposals: PendingProposals,
  index: number,
  requestId: RequestId,
): void {
  const before = proposals.findLastIndex((proposal) => proposal.index < index) + 1
  const replaced = proposals[before]?.index === index ? 1 : 0
  proposals.splice(before, replaced, { index, requestId })
}

/** Takes the ticket that waits for the entry at `index`; undefined when nobody waits. */
export function removeProposal(proposals: PendingProposals, index: number): RequestId | undefined {
  if (proposals.length === 0) return undefined
  const position = proposals.findIndex((proposal) => proposal.index >= index)
  if (proposals[position]?.index !== index) return undefined
  return proposals.splice(position, 1)[0]?.requestId
}

/** Takes the tickets from one index to another, both included, in their order. */
export function removeProposals(
  proposals: PendingProposals,
  from: number,
  to: number,
): readonly RequestId[] {
  const removed = proposals.filter(({ index }) => index >= from && index <= to)
  for (const { index } of removed) removeProposal(proposals, index)
  return removed.map(({ requestId }) => requestId)
}
