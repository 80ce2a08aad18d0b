// Members that cannot win an election would take hours to return to the same state, and so could not
// be fast-forwarded.
//
// Departure: after ten minutes without a leader, an election timeout ends early if a new minute
// begins. Each minute then starts alike. The other timeouts stay random, so candidates cannot tie
// forever. See `rate-of-endless-retries` in docs/fidelity.md.

import { type Micros, minutes } from '../../../base/time.ts'
import { RETRY_LOOP_AFTER_US, type System } from '../../../sim/host/system.ts'
import { ticksUntilDue } from '../../raft/node.ts'
import type { RaftMember } from './state.ts'

/** Marks the elections as a retry loop. It needs no handling. */
export const MINUTE_TIMER = 'endless-elections'

const PERIOD_US = minutes(1)

/** See `Program.fastForwardLimits`. */
export function timeUntilAlignment({ driver }: RaftMember, system: System): Micros {
  const { leaderlessSinceUs } = driver.ticker
  return (
    RETRY_LOOP_AFTER_US - (leaderlessSinceUs === null ? 0 : system.monotonic() - leaderlessSinceUs)
  )
}

/** Must be called before the timer for Raft's next tick is set. */
export function alignEndlessElections(server: RaftMember, system: System): void {
  const { raft, config } = server
  const { ticker } = server.driver
  if (raft.leader !== 0) {
    ticker.leaderlessSinceUs = null
    return
  }
  ticker.leaderlessSinceUs ??= system.monotonic()
  if (timeUntilAlignment(server, system) >= 0) return
  const minuteEndsUs = system.monotonic() + PERIOD_US - (system.wallClock() % PERIOD_US)
  const ticksLeft = Math.ceil((minuteEndsUs - ticker.startUs) / config.tickUs) - ticker.done
  const excess = ticksUntilDue(raft) - ticksLeft
  if (excess <= 0 || excess === Infinity) return
  raft.electionElapsed += excess
  // Without pre-votes, the members of a minority keep voting for each other. Those events count as
  // new activity unless they belong to a retry loop.
  if (raft.role === 'follower') system.setRetryTimer(MINUTE_TIMER, 0, PERIOD_US)
}
