import type { Micros } from '../../../base/time.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import type { MethodName } from '../../api/methods.ts'
import type { Message } from '../../api/schema.ts'
import type { Member } from '../member.ts'

/** An in-progress v3 API call. */
export interface V3Call {
  /** The HTTP exchange to respond on, or 0 if no client is waiting. */
  readonly exchange: ExchangeId
  readonly method: MethodName
  /**
   * `gateway` is JSON over HTTP/1.1. `rpc` is gRPC, whose messages travel as objects.
   */
  readonly protocol: 'gateway' | 'rpc'
  /** Auth token, or empty if the client sent none. */
  readonly token: string
  /** Set if a Snapshot call has the `PLAIN_SNAPSHOT_HEADER`. */
  readonly wantsPlainSnapshot?: true
}

/** The state of a Lock or Campaign request. */
export interface LockCandidate {
  readonly call: V3Call
  /** Key prefix of the lock or election, with a trailing slash. */
  readonly prefix: string
  /** Lease ID, or `0` until a lease is granted. */
  readonly lease: string
  /** Value of the candidate's key. Always empty for a lock. */
  readonly value: string
  /** The candidate's key. Empty until it has a lease. */
  readonly key: string
  /** Create revision of the key, or 0 until the key exists. */
  readonly revision: number
  /** Header revision of the response to the candidate's first transaction. */
  readonly headerRevision: number
}

/** A Proclaim or Resign request on a leader key. `value` is the new value, or null to resign. */
export interface LeaderKeyUpdate {
  readonly key: string
  readonly createRevision: number
  readonly lease: string
  readonly value: string | null
}

/**
 * The continuations of v3 requests, by kind. A continuation runs when its entry has been applied or
 * its ReadIndex has completed.
 */
interface Continuations {
  /** Responds with the result of applying the entry. */
  readonly respond: { readonly call: V3Call }
  /** Discards the result of an operation that the member proposed on its own behalf. */
  readonly discard: unknown
  /** Rejects the write that exceeded the quota, after the NOSPACE alarm has been raised. */
  readonly 'reject-write': { readonly call: V3Call }
  /** `sinceUs` is the monotonic time at which the call arrived. */
  readonly range: {
    readonly call: V3Call
    readonly request: Message<'RangeRequest'>
    readonly sinceUs: Micros
  }
  readonly 'read-transaction': {
    readonly call: V3Call
    readonly request: Message<'TxnRequest'>
    readonly sinceUs: Micros
  }
  /** Checks the password after a ReadIndex, so that it is not compared with a stale one. */
  readonly authenticate: { readonly call: V3Call; readonly request: Message<'AuthenticateRequest'> }
  /** `added` is the new member, which the response includes. */
  readonly 'change-members': { readonly call: V3Call; readonly added: Member | undefined }
  readonly 'list-members': { readonly call: V3Call }
  readonly 'check-downgrade': {
    readonly call: V3Call
    readonly request: Message<'DowngradeRequest'>
  }
  readonly 'finish-downgrade': { readonly call: V3Call }
  /** Crashes the member that received the request. */
  readonly panic: unknown
  /** `sinceUs` is the monotonic time at which the defragmentation took the locks. */
  readonly 'finish-defragment': { readonly call: V3Call; readonly sinceUs: Micros }
  /** Revocation of an expired lease. The next one of the same `scan` follows it. */
  readonly 'revoke-expired-lease': { readonly id: string; readonly scan: number }
  /** Compares the KV hashes that the leader collected from its peers. */
  readonly 'compare-hashes': unknown
  /** Auto-compaction, proposed by the leader. */
  readonly compact: { readonly revision: number }
  readonly 'begin-candidacy': { readonly candidate: LockCandidate }
  readonly 'enter-candidacy': { readonly candidate: LockCandidate }
  readonly 'change-value': { readonly candidate: LockCandidate }
  /** Checks whether an earlier candidate still holds a key under the prefix. */
  readonly 'await-turn': { readonly candidate: LockCandidate }
  /** Continues a Proclaim or Resign that carried no lease ID, after a lease has been granted. */
  readonly 'update-leader-key': { readonly call: V3Call; readonly update: LeaderKeyUpdate }
  /**
   * The transaction of a Proclaim or Resign. With `isStrict`, the call fails if the caller is not
   * the election leader.
   */
  readonly 'leader-key-txn': { readonly call: V3Call; readonly isStrict: boolean }
  readonly 'find-leader': { readonly call: V3Call; readonly prefix: string }
  readonly observe: { readonly call: V3Call; readonly prefix: string }
}

export type ContinuationKind = keyof Continuations

/** The remaining work of a v3 request, optionally narrowed to one kind. */
export type Continuation<K extends ContinuationKind = ContinuationKind> = {
  [Kind in K]: { readonly kind: Kind } & Continuations[Kind]
}[K]
