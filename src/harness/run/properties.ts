// Decides the properties that stay open until a run ends: `eventually` and `sometimes`.

import {
  evaluateProperty,
  formatProperty,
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

/** Returns the failures of the `eventually` properties of a run that ends now. It continues in a fork. */
export function checkEventually(simulation: Simulation): readonly FailureFacts[] {
  const { now, options, activeFaults } = simulation
  const properties = options.properties?.filter(isStateProperty) ?? []
  let pending = properties.filter(({ kind }) => kind === 'eventually')
  if (pending.length === 0 || simulation.isFlooded) return []
  const fork = simulation.fork()
  const evaluate = (property: StateProperty) =>
    evaluateProperty(property, new LazyClusterView(fork))
  const ends = activeFaults.map(({ since, action }) => since + (action.durationUs ?? 0))
  fork.runUntil(Math.max(now, ...ends))
  const deadline = fork.now + recoveryTimeAfter(fork.now)
  for (let waitUs = ms(100); fork.now < deadline; waitUs *= 2) {
    pending = pending.filter((property) => evaluate(property) !== true)
    if (pending.length === 0) return []
    fork.runUntil(Math.min(deadline, fork.now + waitUs))
  }
  const knownBug = explainStuckCluster(fork)
  return pending.flatMap((property) => {
    const result = evaluate(property)
    if (result === true) return []
    const failure = describeViolation(describePropertyFailure(fork, property, result))
    return { ...failure, at: now, isEventual: true, ...(knownBug && { knownBug }) }
  })
}

/** Returns the failures of the `sometimes` properties of a run that is not part of a search. */
export const checkSometimes = ({ checks, now }: Simulation): readonly FailureFacts[] =>
  checks.results.flatMap(({ kind, name, checked, violations }) => {
    if (kind !== 'sometimes' || checked + violations.length > 0) return []
    const message = `The property ${formatProperty({ kind, name })} was never true.`
    return { kind: 'invariant', name, message, at: now, location: null }
  })
