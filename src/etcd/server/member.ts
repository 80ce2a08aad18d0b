import type { HexId } from './ids.ts'
import { compareIds } from './ids.ts'

/** An entry of the cluster's member list. Immutable. */
export interface Member {
  readonly id: HexId
  /** Peer URLs, sorted. */
  readonly peerUrls: readonly string[]
  /** Empty until the member has published its attributes. */
  readonly name: string
  readonly clientUrls: readonly string[]
  readonly isLearner: boolean
}

/** Returns the members in ascending order of ID. */
export function sortedMembers(members: Iterable<Member>): readonly Member[] {
  return [...members].sort((a, b) => compareIds(a.id, b.id))
}

/** Returns true if the member has started at least once, that is, has published its name. */
export function isMemberStarted(member: Member): boolean {
  return member.name !== ''
}

/** Formats a member like Go's `%+v`, with field names. */
export function formatMember({ id, peerUrls, isLearner, name, clientUrls }: Member): string {
  const raft = `{PeerURLs:[${peerUrls.join(' ')}] IsLearner:${isLearner}}`
  const attributes = `{Name:${name} ClientURLs:[${clientUrls.join(' ')}]}`
  return `{ID:${id} RaftAttributes:${raft} Attributes:${attributes}}`
}
