import { isSameJson } from '../../base/json.ts'
import type { SimTime } from '../../base/time.ts'
import { Simulation } from './simulation.ts'

/**
 * Repeats a run up to an earlier time. Returns the run itself if its scenario and actions do not
 * reproduce it, as after a fork with another seed.
 */
export function rewind(run: Simulation, at: SimTime): Simulation {
  if (at >= run.now || !run.parts.recording.isSerializable || !run.isTraceComplete) return run
  const earlier = Simulation.start(run.scenario, { ...run.options, properties: [] })
  for (const step of run.actions) earlier.schedule(step.at, step.action)
  earlier.runUntil(at)
  const { length } = earlier.trace
  return isSameJson(earlier.trace.at(length), run.trace.at(length)) ? earlier : run
}
