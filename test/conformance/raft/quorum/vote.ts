import { CORRECT_RAFT_HOOKS } from '../../../../src/etcd/raft/bug-hooks.ts'
import { voteResult } from '../../../../src/etcd/raft/quorum.ts'
import { type QuorumCase, YES } from './quorum-case.ts'

const RESULT_NAMES = { won: 'VoteWon', lost: 'VoteLost', pending: 'VotePending' } as const

/**
 * Prints the vote result and checks that swapping the two majorities does not change it. Source:
 * etcd-io/raft, quorum/.
 */
export function describeVote({ incoming, outgoing, values }: QuorumCase): string {
  const voteOf = (id: number) => {
    const value = values.get(id)
    return value === undefined ? undefined : value === YES
  }
  const other = outgoing ?? []
  const result = voteResult({ incoming, outgoing: other }, CORRECT_RAFT_HOOKS, voteOf)
  const mirrored = voteResult({ incoming: other, outgoing: incoming }, CORRECT_RAFT_HOOKS, voteOf)
  const mismatch = mirrored === result ? '' : `${RESULT_NAMES[mirrored]} <-- via symmetry\n`
  return `${RESULT_NAMES[result]}\n${mismatch}`
}
