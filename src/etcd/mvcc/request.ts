import type { Int64Text } from './event.ts'
import type { KeyRange } from './key-range.ts'

// Requests as the cores read them. Enumerations are numbers, since clients may send any. Names and meaning:
// etcd v3.4.23, etcdserver/etcdserverpb/rpc.proto.

/** How a range is sorted. */
export const SORT_ORDER = { NONE: 0, ASCEND: 1, DESCEND: 2 } as const

/** By what a range is sorted. */
export const SORT_TARGET = { KEY: 0, VERSION: 1, CREATE: 2, MOD: 3, VALUE: 4 } as const

/** What a comparison has to give. */
export const COMPARE_RESULT = { EQUAL: 0, GREATER: 1, LESS: 2, NOT_EQUAL: 3 } as const

/** What of a key is compared. */
export const COMPARE_TARGET = { VERSION: 0, CREATE: 1, MOD: 2, VALUE: 3, LEASE: 4 } as const

/** A read. Revisions of 0 or less: the present one; as limits of a filter 0 is none. */
export interface RangeRequest extends KeyRange {
  readonly limit: number
  readonly revision: number
  readonly sortOrder: number
  readonly sortTarget: number
  /** Answered by the member that is asked from what it has, which may be old. */
  readonly serializable: boolean
  readonly keysOnly: boolean
  readonly countOnly: boolean
  readonly minModRevision: number
  readonly maxModRevision: number
  readonly minCreateRevision: number
  readonly maxCreateRevision: number
}

/** A write of one key. */
export interface PutRequest {
  readonly key: string
  readonly value: string
  readonly lease: Int64Text
  readonly prevKv: boolean
  /** The value stays as it is; so does the lease with the next one. */
  readonly ignoreValue: boolean
  readonly ignoreLease: boolean
}

/** The deletion of a range. */
export interface DeleteRangeRequest extends KeyRange {
  readonly prevKv: boolean
}

/** One condition of a transaction. */
export interface Compare extends KeyRange {
  readonly result: number
  readonly target: number
  readonly version: number
  readonly createRevision: number
  readonly modRevision: number
  readonly value: string
  readonly lease: Int64Text
}

/** One operation of a transaction: the member that is set. */
export interface RequestOp {
  readonly requestRange?: RangeRequest | undefined
  readonly requestPut?: PutRequest | undefined
  readonly requestDeleteRange?: DeleteRangeRequest | undefined
  readonly requestTxn?: TxnRequest | undefined
}

/** Conditions, and what is done when all of them hold and when not. */
export interface TxnRequest {
  readonly compare: readonly Compare[]
  readonly success: readonly RequestOp[]
  readonly failure: readonly RequestOp[]
}

/** What a read asks for unless it says otherwise. */
export const PLAIN_RANGE: RangeRequest = {
  key: '',
  rangeEnd: '',
  limit: 0,
  revision: 0,
  sortOrder: SORT_ORDER.NONE,
  sortTarget: SORT_TARGET.KEY,
  serializable: false,
  keysOnly: false,
  countOnly: false,
  minModRevision: 0,
  maxModRevision: 0,
  minCreateRevision: 0,
  maxCreateRevision: 0,
}
