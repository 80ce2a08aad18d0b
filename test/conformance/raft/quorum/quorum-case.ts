/** The parsed arguments of one directive. */
export interface QuorumCase {
  /** The incoming voters, in source order. */
  readonly incoming: readonly number[]
  /** Undefined for a simple majority. Empty for a joint configuration with no outgoing voters. */
  readonly outgoing: readonly number[] | undefined
  /** Each voter's index or vote. Voters whose value is `_` have no entry. */
  readonly values: ReadonlyMap<number, number>
}

/** Upstream's numeric encoding of votes. */
export const NO = 1
export const YES = 2
