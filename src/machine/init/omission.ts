/** Something that could affect etcd on a real machine, and is not simulated. */
export interface Omission {
  /** The item of `allow-skipped` that accepts it, such as `certs.service` or `ProtectSystem`. */
  readonly item: string
  /** The subject of a sentence that ends in "is not simulated". */
  readonly what: string
  /** How to do without it, in sentences without the last full stop. Absent if it can only be accepted. */
  readonly fix?: string
}
