import { type Playback, playbackOf } from '../../../analysis/render/playback/playback.ts'
import type { SimTime } from '../../../base/time.ts'
import type { Simulation } from '../simulation.ts'

/** What was done to a run that its story does not know. */
export interface Changes {
  /** When it began; null for never. */
  readonly changedAt: SimTime | null
  /** When seven days were let pass. */
  readonly pauses: readonly SimTime[]
  /** Numbers of the events that answer what was typed. */
  readonly answers: readonly number[]
}

/** The film of a run so far. */
export function playbackRun(simulation: Simulation, changes: Changes): Playback {
  const { scenario, trace } = simulation
  const { changedAt, pauses, answers } = changes
  return playbackOf({
    events: trace.unrepeated(),
    cast: scenario.machines.map(({ name, privateIpv4, publicIpv4 }) => ({
      name,
      ip: privateIpv4 ?? publicIpv4 ?? '',
    })),
    story: scenario.story,
    violations: simulation.violations(),
    changedAt,
    pauses,
    moments: answers,
  })
}
