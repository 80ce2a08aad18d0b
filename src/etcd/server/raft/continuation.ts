import type { Micros } from '../../../base/time.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import type { MethodName } from '../../api/methods.ts'
import type { Message } from '../../api/schema.ts'
import type { Member } from '../member.ts'

/** A call of version 3's API. */
export interface Call {
  /** 0: nobody waits any more. */
  readonly exchange: ExchangeId
  readonly method: MethodName
  /** `gateway`: JSON over HTTP/1.1. `rpc`: gRPC, each message as a line of JSON. */
  readonly face: 'gateway' | 'rpc'
  /** Empty: none was sent. */
  readonly token: string
}

/** Somebody who wants a lock, or to lead an election. */
export interface Candidate {
  readonly call: Call
  /** Of the lock or election, with a slash at its end. */
  readonly prefix: string
  /** `0` until one is granted. */
  readonly lease: string
  /** What its key holds; always empty for a lock. */
  readonly value: string
  /** Empty until there is a lease. */
  readonly key: string
  /** Revision that made its key; 0 until there is one. */
  readonly revision: number
  /** Of the answer to its first transaction. */
  readonly headerRevision: number
}

/** What a leader wants to be done with its key: another value, or none to resign. */
export interface Speech {
  readonly key: string
  readonly createRevision: number
  readonly lease: string
  readonly value: string | null
}

/** What goes on when an entry is applied, or when a read may be served. */
interface Tasks {
  /** The call is answered by what came of its entry. */
  readonly answer: { readonly call: Call }
  /** The alarm about a full database stands: now the write that caused it is refused. */
  readonly 'refuse-write': { readonly call: Call }
  /** `sinceUs`: monotonic clock of the call. */
  readonly range: {
    readonly call: Call
    readonly request: Message<'RangeRequest'>
    readonly sinceUs: Micros
  }
  readonly 'read-transaction': {
    readonly call: Call
    readonly request: Message<'TxnRequest'>
    readonly sinceUs: Micros
  }
  /** A password is looked at when that cannot be an old one. */
  readonly 'log-in': { readonly call: Call; readonly request: Message<'AuthenticateRequest'> }
  /** `added`: the new member, which the answer shows. */
  readonly 'change-members': { readonly call: Call; readonly added: Member | undefined }
  /** A request that ends the member which was asked. */
  readonly panic: unknown
  /** The time of a lease is over. */
  readonly 'end-lease': { readonly id: string }
  /** The leader has asked all members for the hashes of their keys. */
  readonly 'compare-hashes': unknown
  /** The leader compacts by itself. */
  readonly compact: { readonly revision: number }
  readonly 'begin-candidacy': { readonly candidate: Candidate }
  readonly 'enter-candidacy': { readonly candidate: Candidate }
  readonly 'change-value': { readonly candidate: Candidate }
  /** Looks whether anybody is before the candidate. */
  readonly 'await-turn': { readonly candidate: Candidate }
  /** A leader that has named no lease has one now. */
  readonly speak: { readonly call: Call; readonly speech: Speech }
  /** A transaction of a leader: `isStrict`: it fails when the call does not come from the leader. */
  readonly 'speak-as-leader': { readonly call: Call; readonly isStrict: boolean }
  readonly 'find-leader': { readonly call: Call; readonly prefix: string }
  readonly observe: { readonly call: Call; readonly prefix: string }
}

/** Names of what goes on. */
export type TaskKind = keyof Tasks

/** What goes on; of one kind, or of any. */
export type Task<K extends TaskKind = TaskKind> = {
  [Kind in K]: { readonly kind: Kind } & Tasks[Kind]
}[K]
