import type { KeyValue } from './event.ts'

/** Why the key space refuses a request. */
export type KeyRefusal =
  | 'compacted'
  | 'future-revision'
  | 'key-not-found'
  | 'lease-not-found'
  | 'key-not-provided'
  | 'value-provided'
  | 'lease-provided'
  | 'too-many-operations'
  | 'duplicate-key'

/** A refusal, in place of a response. */
export interface Refused<Reason extends string = KeyRefusal> {
  readonly refused: Reason
}

/** Whether a request was refused. */
export function isRefused<R extends object, Reason extends string>(
  outcome: R | Refused<Reason>,
): outcome is Refused<Reason> {
  return 'refused' in outcome
}

/** What the key space knows of an answer's header; the header of a nested transaction is empty. */
export interface RevisionHeader {
  readonly revision?: number
}

/** What a read found. */
export interface RangeResponse {
  readonly header: RevisionHeader
  readonly kvs: readonly KeyValue[]
  readonly more: boolean
  /** Keys of the range, whatever limit and filters have left of them. */
  readonly count: number
}

/** What came of a write. */
export interface PutResponse {
  readonly header: RevisionHeader
  readonly prevKv: KeyValue | undefined
}

/** What came of a deletion. */
export interface DeleteRangeResponse {
  readonly header: RevisionHeader
  readonly deleted: number
  readonly prevKvs: readonly KeyValue[]
}

/** What came of one operation of a transaction. */
export interface ResponseOp {
  readonly responseRange?: RangeResponse
  readonly responsePut?: PutResponse
  readonly responseDeleteRange?: DeleteRangeResponse
  readonly responseTxn?: TxnResponse
}

/** What came of a transaction; one for each operation of the branch that was taken. */
export interface TxnResponse {
  readonly header: RevisionHeader
  readonly succeeded: boolean
  readonly responses: readonly ResponseOp[]
}
