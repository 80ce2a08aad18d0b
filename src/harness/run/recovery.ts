// The wait for a cluster to recover from its faults, which `eventually` and the search share.

import {
  evaluateProperty,
  isStateProperty,
  type StateProperty,
} from '../../analysis/invariants/property.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import { describePropertyFailure, LazyClusterView } from './cluster-view.ts'
import { describeViolation, type FailureFacts } from './failure.ts'
import { explainStuckCluster } from './known-bugs/explain.ts'
import type { Simulation } from './simulation.ts'

/**
 * Returns the time that a cluster gets to recover after an outage. It allows for TCP's backoff, a
 * restart by systemd, the backoff of discovery, a slow join and several split votes.
 */
export const recoveryTimeAfter = (outageUs: Micros): Micros => maxStallAfter(outageUs) + seconds(60)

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
  const { now, options } = simulation
  const properties = options.properties?.filter(isStateProperty) ?? []
  let pending = properties.filter(({ kind }) => kind === 'eventually')
  if (pending.length === 0 || simulation.isFlooded) return []
  const fork = simulation.fork()
  const evaluate = (property: StateProperty) =>
    evaluateProperty(property, new LazyClusterView(fork))
  const haveAllHeld = () => {
    pending = pending.filter((property) => evaluate(property) !== true)
    return pending.length === 0
  }
  outlastFaults(fork)
  if (awaitRecovery(fork, haveAllHeld)) return []
  const knownBug = explainStuckCluster(fork)
  return pending.flatMap((property) => {
    const result = evaluate(property)
    if (result === true) return []
    const failure = describeViolation(describePropertyFailure(fork, property, result))
    return { ...failure, at: now, isEventual: true, ...(knownBug && { knownBug }) }
  })
}
