// Counts events for event-budget.ts. Vitest evaluates a setup file again for each test file, but this
// module only once, so `step` is wrapped only once.

import { SimulatedWorld } from '../../src/world/world.ts'

let events = 0

const { step } = SimulatedWorld.prototype
SimulatedWorld.prototype.step = function () {
  events += 1
  return step.call(this)
}

/** Returns the number of events that all worlds of this worker have handled, without skipped ones. */
export const countEvents = (): number => events
