/** Returns the number of votes that decide among this many voters. */
export const majorityOf = (voterCount: number): number => Math.floor(voterCount / 2) + 1

export const isMajority = (count: number, voterCount: number): boolean =>
  count >= majorityOf(voterCount)

/** Formats a quorum as in `2 of 3`: the votes that are needed, never those that are present. */
export const formatQuorumSize = (voterCount: number): string =>
  `${majorityOf(voterCount)} of ${voterCount}`
