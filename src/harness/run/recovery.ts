// The wait for a cluster to recover from its faults, which `eventually` and the search share.

import { MIN_RECOVERY_US } from '../../analysis/invariants/tolerance.ts'
import { type Micros, ms } from '../../base/time.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import { describeViolation, type FailureFacts } from './failure.ts'
import { explainStuckCluster } from './known-bugs/explain.ts'
import type { Simulation } from './simulation.ts'

/**
 * Returns the time that a cluster gets to recover after an outage. It allows for TCP's backoff, a
 * restart by systemd, the backoff of discovery, a slow join and several split votes.
 */
export const recoveryTimeAfter = (outageUs: Micros): Micros =>
  maxStallAfter(outageUs) + MIN_RECOVERY_US

/** The name of the audit that a search adds after a test's body or a command. */
export const RECOVERY_AUDIT = 'recovery-audit'

/** Advances a simulation until the faults that have a duration have ended. */
export function outlastFaults(simulation: Simulation): void {
  const ends = simulation.activeFaults.map(({ since, action }) => since + (action.durationUs ?? 0))
  simulation.runUntil(Math.max(simulation.now, ...ends))
}

/** Advances a simulation until it has recovered, or the time for that is up. Returns true if it has. */
export function awaitRecovery(
  simulation: Simulation,
  hasRecovered: () => boolean,
  withinUs = recoveryTimeAfter(simulation.now),
): boolean {
  const deadline = simulation.now + withinUs
  for (let waitUs = ms(100); !hasRecovered(); waitUs += ms(100)) {
    if (simulation.now >= deadline || simulation.isFlooded) return false
    simulation.runUntil(Math.min(deadline, simulation.now + waitUs))
  }
  return true
}

/** Returns the failures of the `eventually` properties of a run that ends now. It continues in a fork. */
export function checkEventually(simulation: Simulation): readonly FailureFacts[] {
  if (!simulation.properties.hasEventually || simulation.isFlooded) return []
  const fork = simulation.fork()
  outlastFaults(fork)
  if (awaitRecovery(fork, () => fork.properties.checkEventually())) return []
  const knownBug = explainStuckCluster(fork)
  return fork.properties.describeUnmet().map((violation) => {
    const failure = describeViolation(violation)
    return { ...failure, at: simulation.now, isEventual: true, ...(knownBug && { knownBug }) }
  })
}
