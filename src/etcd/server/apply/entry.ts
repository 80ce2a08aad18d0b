import { hashText } from '../../../base/hash.ts'
import { memoize } from '../../../base/memoize.ts'
import type { ConfChange } from '../../raft/conf-change.ts'
import type { Entry } from '../../raft/log/entry.ts'
import { type ClusterRequest, decodeClusterProposal } from './cluster-request.ts'
import { decodeConfChangeContext } from './conf-change.ts'
import type { MemberChange } from './membership.ts'
import { decodeV2Proposal, type V2LogRequest } from './v2.ts'
import {
  decodeOperation,
  type InternalRaftRequest,
  isV3Payload,
} from './v3/internal-raft-request.ts'

/** The decoded payload of a log entry, tagged with the API whose state it changes. */
export type EntryCommand =
  /** The empty entry that a new leader appends. */
  | { readonly api: 'none' }
  | { readonly api: 'members'; readonly change: ConfChange; readonly memberChange: MemberChange }
  | { readonly api: 'cluster'; readonly request: ClusterRequest }
  | { readonly api: 'v2'; readonly request: V2LogRequest }
  | { readonly api: 'v3'; readonly logged: InternalRaftRequest }

/** A decoded log entry, used for applying and tracing. */
export interface DecodedEntry {
  readonly command: EntryCommand
  /** The request ID; empty for an initial member's entry and for a new leader's empty entry. */
  readonly id: string
  /** True for SYNC entries, which recur even in an idle cluster. */
  readonly isSync: boolean
  /** A short label, such as "PUT" or "add member"; empty for a new leader's empty entry. */
  readonly name: string
  /** 32-bit hash of the term and payload, identical on all members. */
  readonly digest: number
}

/**
 * Decodes an entry. Members share entry objects, and each needs the view when it appends the entry
 * and again when it applies it, so recent entries are decoded once for all of them.
 */
export const decodeEntry = memoize(decodeEntryUncached, { maxEntries: 256 })

function decodeEntryUncached({ term, data, change }: Entry): DecodedEntry {
  if (change !== undefined) {
    const { id, change: memberChange } = decodeConfChangeContext(change)
    // The digest of the entry that adds an initial member omits the member's name. Members may
    // disagree about the initial names, as they do after SRV discovery.
    const { id: memberId, peerUrls } = memberChange.member
    const content = id === '' ? `${memberChange.kind} ${memberId} ${peerUrls}` : change.context
    const digest = hashText(content, term)
    const command = { api: 'members', change, memberChange } as const
    return { command, id, isSync: false, name: `${memberChange.kind} member`, digest }
  }
  const digest = hashText(data, term)
  if (data === '') return { command: { api: 'none' }, id: '', isSync: false, name: '', digest }
  if (isV3Payload(data)) {
    const logged = decodeOperation(data)
    const { kind: name } = logged.operation
    return { command: { api: 'v3', logged }, id: logged.id, isSync: false, name, digest }
  }
  const proposal = decodeClusterProposal(data)
  if (proposal !== undefined) {
    const { id, cluster: request } = proposal
    return { command: { api: 'cluster', request }, id, isSync: false, name: request.kind, digest }
  }
  const { id, request } = decodeV2Proposal(data)
  const { method: name } = request
  return { command: { api: 'v2', request }, id, isSync: name === 'SYNC', name, digest }
}
