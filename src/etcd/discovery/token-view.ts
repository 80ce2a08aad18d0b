/** One address under a token. */
export interface TokenEntry {
  /** Where it stands, from the root on. */
  readonly key: string
  /** etcd's name of the machine. */
  readonly name: string
  readonly url: string
  /** Whole seconds left; null when no machine put the address there, and in 3.4: there it stays for ever. */
  readonly ttlSeconds: number | null
}

/** What stands under a token at the discovery service. */
export interface TokenView {
  readonly token: string
  /** Its key, from the root on. */
  readonly directory: string
  /** `_config/size` as it was written: how many members found the cluster; null without one. */
  readonly size: string | null
  /** Whether `_state` is recorded: somebody has founded, or tried to. */
  readonly isFounded: boolean
  /** By key in code unit order. */
  readonly entries: readonly TokenEntry[]
}
