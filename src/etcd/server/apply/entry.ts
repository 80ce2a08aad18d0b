import { hashText } from '../../../base/hash.ts'
import { memoize } from '../../../base/memoize.ts'
import type { ConfChange } from '../../raft/conf-change.ts'
import type { Entry } from '../../raft/log/entry.ts'
import { contextIn } from './conf-change.ts'
import type { MemberChange } from './membership.ts'
import { decodeRequest, type LogRequest } from './v2.ts'
import { decodeOperation, isOperation, type LoggedOperation } from './v3/internal-raft-request.ts'

/** What an entry asks of a member, by the API whose state it changes. */
export type Command =
  /** A leader's first entry. */
  | { readonly api: 'none' }
  | { readonly api: 'members'; readonly change: ConfChange; readonly wanted: MemberChange }
  | { readonly api: 'v2'; readonly request: LogRequest }
  | { readonly api: 'v3'; readonly logged: LoggedOperation }

/** An entry as members carry it out and tell of it. */
export interface EntryView {
  readonly command: Command
  /** Of the request, for who waits for it; empty for a founding member and a leader's first entry. */
  readonly id: string
  /** Whether it comes again and again in an idle cluster: the leader's clock. */
  readonly isRoutine: boolean
  /** What it does, in a word or two: "PUT", "add member", "" for a leader's first entry. */
  readonly name: string
  /** 32-bit hash of term and content, equal on all members that hold it. */
  readonly digest: number
}

/**
 * Decodes an entry. Members share entry objects, and each needs the view when it appends the entry
 * and again when it applies it, so recent entries are decoded once for all of them.
 */
export const viewEntry = memoize(readEntry, { maxEntries: 256 })

function readEntry({ term, data, change }: Entry): EntryView {
  if (change !== undefined) {
    const { id, change: wanted } = contextIn(change)
    const digest = hashText(change.context, term)
    const command = { api: 'members', change, wanted } as const
    return { command, id, isRoutine: false, name: `${wanted.kind} member`, digest }
  }
  const digest = hashText(data, term)
  if (data === '') return { command: { api: 'none' }, id: '', isRoutine: false, name: '', digest }
  if (isOperation(data)) {
    const logged = decodeOperation(data)
    const { kind: name } = logged.operation
    return { command: { api: 'v3', logged }, id: logged.id, isRoutine: false, name, digest }
  }
  const { id, request } = decodeRequest(data)
  const { method: name } = request
  return { command: { api: 'v2', request }, id, isRoutine: name === 'SYNC', name, digest }
}
