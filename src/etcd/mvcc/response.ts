import type { KeyValue } from './event.ts'

/** The reasons for which a KV request is rejected. */
export type KvError =
  | 'compacted'
  | 'future-revision'
  | 'key-not-found'
  | 'lease-not-found'
  | 'key-not-provided'
  | 'value-provided'
  | 'lease-provided'
  | 'too-many-operations'
  | 'invalid-sort-option'
  | 'duplicate-key'

/** Returned instead of a response when a request is rejected. */
export interface Rejected<Reason extends string = KvError> {
  readonly error: Reason
}

export function isRejected<R extends object, Reason extends string>(
  outcome: R | Rejected<Reason>,
): outcome is Rejected<Reason> {
  return 'error' in outcome
}

/** The part of the response header that the store fills in. Empty for a nested transaction. */
export interface RevisionHeader {
  readonly revision?: number
}

export interface RangeResponse {
  readonly header: RevisionHeader
  readonly kvs: readonly KeyValue[]
  readonly more: boolean
  /** Number of keys in the range, before the limit and filters are applied. */
  readonly count: number
}

export interface PutResponse {
  readonly header: RevisionHeader
  readonly prevKv: KeyValue | undefined
}

export interface DeleteRangeResponse {
  readonly header: RevisionHeader
  readonly deleted: number
  readonly prevKvs: readonly KeyValue[]
}

/** The response to one operation of a transaction. */
export interface ResponseOp {
  readonly responseRange?: RangeResponse
  readonly responsePut?: PutResponse
  readonly responseDeleteRange?: DeleteRangeResponse
  readonly responseTxn?: TxnResponse
}

/** `responses` has one entry per operation of the executed branch. */
export interface TxnResponse {
  readonly header: RevisionHeader
  readonly succeeded: boolean
  readonly responses: readonly ResponseOp[]
}
