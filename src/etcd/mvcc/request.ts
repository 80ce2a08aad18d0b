import type { Int64Text } from './event.ts'
import type { KeyRange } from './key-range.ts'

// The v3 KV request types. Enums are plain numbers because clients may send any value.
//
// Source: etcd v3.4.23, etcdserver/etcdserverpb/rpc.proto.

export const SORT_ORDER = { NONE: 0, ASCEND: 1, DESCEND: 2 } as const

export const SORT_TARGET = { KEY: 0, VERSION: 1, CREATE: 2, MOD: 3, VALUE: 4 } as const

export const COMPARE_RESULT = { EQUAL: 0, GREATER: 1, LESS: 2, NOT_EQUAL: 3 } as const

export const COMPARE_TARGET = { VERSION: 0, CREATE: 1, MOD: 2, VALUE: 3, LEASE: 4 } as const

/** A `revision` of 0 or less reads the current revision. A min or max filter of 0 is unset. */
export interface RangeRequest extends KeyRange {
  readonly limit: number
  readonly revision: number
  readonly sortOrder: number
  readonly sortTarget: number
  /** Read from the member's local state, which may be stale. */
  readonly serializable: boolean
  readonly keysOnly: boolean
  readonly countOnly: boolean
  readonly minModRevision: number
  readonly maxModRevision: number
  readonly minCreateRevision: number
  readonly maxCreateRevision: number
}

/** A request to write one key. */
export interface PutRequest {
  readonly key: string
  readonly value: string
  readonly lease: Int64Text
  readonly prevKv: boolean
  /** Keep the key's current value. `ignoreLease` keeps its current lease. */
  readonly ignoreValue: boolean
  readonly ignoreLease: boolean
}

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

/** One operation of a transaction. At most one field is set. */
export interface RequestOp {
  readonly requestRange?: RangeRequest | undefined
  readonly requestPut?: PutRequest | undefined
  readonly requestDeleteRange?: DeleteRangeRequest | undefined
  readonly requestTxn?: TxnRequest | undefined
}

/** Executes `success` if all comparisons hold, otherwise `failure`. */
export interface TxnRequest {
  readonly compare: readonly Compare[]
  readonly success: readonly RequestOp[]
  readonly failure: readonly RequestOp[]
}

export const DEFAULT_RANGE_REQUEST: RangeRequest = {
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

/** The differences between releases in how they execute KV requests. */
export interface KvRules {
  /**
   * Whether a transaction's operations are checked in order. Otherwise all puts are checked before
   * the ranges, which can change the error that is reported.
   */
  readonly checksTxnInOrder: boolean
  /** Whether a put in a transaction reports a missing lease before a missing key. */
  readonly checksLeaseBeforeKey: boolean
  /** Whether `keysOnly` also omits the lease, unless the keys are sorted by value (etcd issue 22209). */
  readonly omitsLeaseFromKeysOnly: boolean
}

export const KV_RULES_3_4: KvRules = {
  checksTxnInOrder: false,
  checksLeaseBeforeKey: false,
  omitsLeaseFromKeysOnly: false,
}
