import { isSameJson } from '../../base/json.ts'
import type { SimTime } from '../../base/time.ts'
import { Simulation } from './simulation.ts'

/** Starts the scenario of a run again, without the caller's steps, properties and watch of the bugs. */
function startReplay({ scenario, options }: Simulation): Simulation {
  // `allowViolations` may name a property, which would then be unknown.
  const { watchBug: _, ...others } = options
  return Simulation.start(scenario, { ...others, properties: [], allowViolations: true })
}

/**
 * Repeats a run up to an earlier time. Returns the run itself if its scenario and actions do not
 * reproduce it, as after a fork with another seed.
 */
export function rewind(run: Simulation, at: SimTime): Simulation {
  if (at >= run.now || !run.parts.recording.isSerializable || !run.isTraceComplete) return run
  const earlier = startReplay(run)
  for (const step of run.actions) earlier.schedule(step.at, step.action)
  earlier.runUntil(at)
  const { length } = earlier.trace
  return isSameJson(earlier.trace.at(length), run.trace.at(length)) ? earlier : run
}
