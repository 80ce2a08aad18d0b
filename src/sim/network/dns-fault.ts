/** Makes lookups time out (`silent`), find no record, or return `address`. */
export type DnsFault = {
  /** The host whose lookups are affected, or `*` for all. */
  readonly from: string
  /** The affected name. Default: all names. */
  readonly name?: string
} & (
  | { readonly state: 'silent' | 'unknown-host' }
  | { readonly state: 'wrong-address'; readonly address: string }
)
