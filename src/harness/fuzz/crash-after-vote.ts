import { ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { Aftermath, Strike, Target } from './fault-generator.ts'
import type { FuzzRandom } from './prng-streams.ts'

const STARTED = ms(3)
/** Members that have just started find each other first. */
const CONNECTED = ms(60)
const CAUGHT_UP = seconds(3)

/**
 * Strikes at the moment of an election. Of three members one is off, and the disk of another, the voter, is slow: so
 * the third one wins by its vote alone, and leads before the voter's disk has a single entry of that term. Just then the
 * voter loses its power, the winner its connections; the voter is asked by the one who slept through it all.
 *
 * All processes end at the beginning, so that nobody leads; for a moment none runs.
 *
 * Source: Raft paper, figure 2: term and vote are persistent.
 */
export function secondVote(random: FuzzRandom, target: Target): Strike | undefined {
  const { machines, room, electionUs, leftUs, starting } = target
  const span = 8 * electionUs
  if (machines.length !== 3 || room < 1 || starting === undefined || leftUs < span) {
    return undefined
  }
  const [winner = '', voter = '', sleeper = ''] = random.shuffle('election', machines)
  const kill = (machine: string): Action => {
    return { kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' }
  }
  // The votes are asked for when a timeout has passed, or up to two; the voter's disk takes most of a further one.
  const syncUs = Math.floor((electionUs * 4) / 5)
  const slowUs = STARTED + CONNECTED + Math.floor((electionUs * 3) / 5)
  // Who starts later asks for votes later.
  const headStartUs = Math.floor((electionUs * 2) / 5)
  const share = random.between('election struck', 24, 31)
  const struckUs = STARTED + CONNECTED + Math.floor((electionUs * share) / 10)
  const slow = { kind: 'slow-disk', machine: voter, byUs: syncUs } as const
  const apart = { kind: 'partition', groups: [[winner], [voter, sleeper]] } as const
  const crash = { kind: 'crash', machine: voter, disk: 'unsynced-lost' } as const
  const later: readonly Aftermath[] = [
    { afterUs: 0, does: kill(winner) },
    { afterUs: 0, does: kill(voter) },
    { afterUs: STARTED, does: starting(winner) },
    { afterUs: STARTED + headStartUs, does: starting(voter) },
    { afterUs: slowUs, does: { ...slow, lastsUs: struckUs - slowUs } },
    { afterUs: struckUs, does: { ...apart, lastsUs: 4 * electionUs } },
    { afterUs: struckUs, does: { ...crash, lastsUs: ms(1) } },
    { afterUs: struckUs + STARTED, does: starting(sleeper) },
    { afterUs: struckUs + STARTED + headStartUs, does: starting(voter) },
  ]
  return { does: kill(sleeper), later, lastsUs: span, hits: room, afterUs: CAUGHT_UP }
}
