/** Returns the number of votes that decide among this many voters. */
const majorityOf = (voterCount: number): number => Math.floor(voterCount / 2) + 1

export const isMajority = (count: number, voterCount: number): boolean =>
  count >= majorityOf(voterCount)
