import type { HexId } from './ids.ts'
import { compareIds } from './ids.ts'

/** A member as the cluster knows it; immutable. */
export interface Member {
  readonly id: HexId
  /** Sorted. */
  readonly peerUrls: readonly string[]
  /** Empty until it has published itself. */
  readonly name: string
  readonly clientUrls: readonly string[]
  readonly isLearner: boolean
}

/** Members by ascending id. */
export function sortedMembers(members: Iterable<Member>): readonly Member[] {
  return [...members].sort((a, b) => compareIds(a.id, b.id))
}

/** Whether a member has ever run: it has published its name. */
export function isStarted(member: Member): boolean {
  return member.name !== ''
}

/** A member as Go prints the structure, names of fields included. */
export function formatMember({ id, peerUrls, isLearner, name, clientUrls }: Member): string {
  const raft = `{PeerURLs:[${peerUrls.join(' ')}] IsLearner:${isLearner}}`
  const attributes = `{Name:${name} ClientURLs:[${clientUrls.join(' ')}]}`
  return `{ID:${id} RaftAttributes:${raft} Attributes:${attributes}}`
}
