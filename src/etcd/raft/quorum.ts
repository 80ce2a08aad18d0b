import type { RaftHooks } from './bug-hooks.ts'

/**
 * The voters of a configuration. A quorum is a majority of each half (Raft paper, section 6). An
 * empty half imposes no condition, so `outgoing` is empty unless the configuration is joint.
 */
interface Voters<Voter> {
  readonly incoming: readonly Voter[]
  readonly outgoing: readonly Voter[]
}

/** `pending` means that the missing votes can still decide the election either way. */
export type VoteResult = 'won' | 'lost' | 'pending'

/** Returns true if the voters that satisfy `agrees` form a quorum. */
export function hasQuorum<Voter>(
  { incoming, outgoing }: Voters<Voter>,
  hooks: RaftHooks,
  agrees: (voter: Voter) => boolean,
): boolean {
  const hasMajority = (half: readonly Voter[]) =>
    half.length === 0 || half.filter(agrees).length >= hooks.majority(half.length)
  return hasMajority(incoming) && hasMajority(outgoing)
}

/** @param voteOf - Returns whether a voter granted its vote, or undefined if it has not responded. */
export function voteResult<Voter>(
  voters: Voters<Voter>,
  hooks: RaftHooks,
  voteOf: (voter: Voter) => boolean | undefined,
): VoteResult {
  if (hasQuorum(voters, hooks, (voter) => voteOf(voter) === true)) return 'won'
  return hasQuorum(voters, hooks, (voter) => voteOf(voter) !== false) ? 'pending' : 'lost'
}

/**
 * Returns the highest index that a quorum has acknowledged, but at least `floor`. Returns Infinity
 * if there are no voters.
 */
export function quorumIndex(
  { incoming, outgoing }: Voters<{ readonly match: number }>,
  hooks: RaftHooks,
  floor: number,
): number {
  return Math.min(majorityIndex(incoming, hooks, floor), majorityIndex(outgoing, hooks, floor))
}

/**
 * Climbs from `floor`: while a majority is past the index, moves up to the slowest of them. Most
 * acknowledgements commit nothing, and then this takes a single pass.
 */
function majorityIndex(
  half: readonly { readonly match: number }[],
  hooks: RaftHooks,
  floor: number,
): number {
  if (half.length === 0) return Number.POSITIVE_INFINITY
  const needed = Math.max(1, hooks.majority(half.length))
  let index = floor
  while (true) {
    let ahead = 0
    let slowest = 0
    for (const { match } of half) {
      if (match <= index) continue
      if (ahead === 0 || match < slowest) slowest = match
      ahead += 1
    }
    if (ahead < needed) return index
    index = slowest
  }
}
