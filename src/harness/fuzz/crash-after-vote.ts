import { ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { FaultContext, FollowUp, GeneratedFault } from './fault-generator.ts'
import type { FuzzRandom } from './prng-streams.ts'

const START_US = ms(3)
/** Time for newly started members to connect to each other. */
const CONNECT_US = ms(60)
const CATCH_UP_US = seconds(3)

/**
 * Crashes a voter right after it has voted, to check that its term and vote were persisted.
 *
 * All three members are killed so that there is no leader, and two are restarted. The voter has a
 * slow disk, so the winner becomes leader before the voter has synced any entry of the new term. At
 * that point the voter loses power and the winner is partitioned. The third member then starts and
 * requests the voter's vote.
 *
 * Source: Raft paper, figure 2: term and vote are persistent state.
 */
export function crashAfterVote(
  random: FuzzRandom,
  target: FaultContext,
): GeneratedFault | undefined {
  const { machines, budget, electionUs, remainingUs, startAction } = target
  const totalUs = 8 * electionUs
  if (machines.length !== 3 || budget < 1 || startAction === undefined || remainingUs < totalUs) {
    return undefined
  }
  const [winner = '', voter = '', lateCandidate = ''] = random.shuffle('election', machines)
  const kill = (machine: string): Action => {
    return { kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' }
  }
  // An election starts after one to two election timeouts. The voter's fsync takes most of another.
  const syncUs = Math.floor((electionUs * 4) / 5)
  const slowUs = START_US + CONNECT_US + Math.floor((electionUs * 3) / 5)
  // The voter starts later, so that the winner campaigns first.
  const headStartUs = Math.floor((electionUs * 2) / 5)
  const tenths = random.between('election struck', 24, 31)
  const crashUs = START_US + CONNECT_US + Math.floor((electionUs * tenths) / 10)
  const slow = { kind: 'slow-disk', machine: voter, byUs: syncUs } as const
  const partition = { kind: 'partition', groups: [[winner], [voter, lateCandidate]] } as const
  const crash = { kind: 'crash', machine: voter, disk: 'unsynced-lost' } as const
  const followUps: readonly FollowUp[] = [
    { afterUs: 0, action: kill(winner) },
    { afterUs: 0, action: kill(voter) },
    { afterUs: START_US, action: startAction(winner) },
    { afterUs: START_US + headStartUs, action: startAction(voter) },
    { afterUs: slowUs, action: { ...slow, durationUs: crashUs - slowUs } },
    { afterUs: crashUs, action: { ...partition, durationUs: 4 * electionUs } },
    { afterUs: crashUs, action: { ...crash, durationUs: ms(1) } },
    { afterUs: crashUs + START_US, action: startAction(lateCandidate) },
    { afterUs: crashUs + START_US + headStartUs, action: startAction(voter) },
  ]
  return {
    action: kill(lateCandidate),
    followUps,
    durationUs: totalUs,
    affected: budget,
    recoveryUs: CATCH_UP_US,
  }
}
