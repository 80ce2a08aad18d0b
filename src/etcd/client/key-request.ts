// The request and the result of a `put`, `get`, `delete` or `watch` step, independent of the API.
// `v2-requests.ts` sends a request through the v2 API, and `etcdctl/key-request.ts` through v3.

export type KeyOperation = 'put' | 'get' | 'delete' | 'watch'

/** A request for one key, or for the keys below it. Keys and values are text, not byte strings. */
export interface KeyRequest {
  readonly operation: KeyOperation
  readonly key: string
  readonly value?: string
  /** The TTL of the key, in seconds. */
  readonly ttl?: number
  readonly recursive?: boolean
  readonly serializable?: boolean
  readonly prevValue?: string
  readonly prevIndex?: number
  readonly prevExist?: boolean
  readonly waitIndex?: number
}

/** The result of a `put`, `get`, `delete` or `watch` step, in the same form for both APIs. */
export interface KeyResult {
  /** The key of the request or, for a watch, the key that changed. */
  readonly key: string
  /** The value of the key. Null if the key does not exist, was deleted or is a v2 directory. */
  readonly value: string | null
  /**
   * The revision (v3) or index (v2) at which the key last changed, or 0 if the key was not found.
   * It can be passed to a later step as `prev-index` or `wait-index`.
   */
  readonly index: number
  /** The values of all the keys that a `get` found, by key. Absent for the other steps. */
  readonly values?: Readonly<Record<string, string>>
}
