import { createPlayback, type Playback } from '../../../analysis/render/playback/playback.ts'
import type { SimTime } from '../../../base/time.ts'
import type { Simulation } from '../simulation.ts'

/** User interactions that the scenario's narration does not cover. */
export interface UserChanges {
  /** The time of the first change, or null if there is none. */
  readonly changedAt: SimTime | null
  /** Times at which the user skipped ahead seven days. */
  readonly pauses: readonly SimTime[]
  /** Sequence numbers of the responses to commands that the user typed. */
  readonly responses: readonly number[]
}

/** Creates the playback of a simulation up to its current time. */
export function createRunPlayback(simulation: Simulation, changes: UserChanges): Playback {
  const { scenario, trace } = simulation
  const { changedAt, pauses, responses } = changes
  return createPlayback({
    events: trace.unrepeated(),
    machines: scenario.machines.map(({ name, privateIpv4, publicIpv4 }) => ({
      name,
      ip: privateIpv4 ?? publicIpv4 ?? '',
    })),
    narration: scenario.narration,
    violations: simulation.violations(),
    changedAt,
    pauses,
    frameStarts: responses,
  })
}
