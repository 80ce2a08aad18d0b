import { createPlayback, type Playback } from '../../../analysis/render/playback/playback.ts'
import type { SimTime } from '../../../base/time.ts'
import type { RaftHistory } from '../../../world/raft-history.ts'
import type { Run } from '../run.ts'

/** User interactions that the scenario's narration does not cover. */
export interface UserChanges {
  /** The time of the first change, or null if there is none. */
  readonly changedAt: SimTime | null
  /** Times at which a skip of seven days was completed. */
  readonly pauses: readonly SimTime[]
  /** Sequence numbers of events that need a frame, such as responses to the user's commands. */
  readonly frameStarts: readonly number[]
  /** The times of assertions and failures that need a frame. Default: none. */
  readonly checkTimes?: readonly SimTime[]
}

/** Creates the playback of a run. With `raft`, it includes the Raft view. */
export function createRunPlayback(
  run: Pick<Run, 'scenario' | 'trace' | 'violations'> & { readonly raft?: RaftHistory | undefined },
  changes: UserChanges,
): Playback {
  const { scenario, trace, violations, raft } = run
  return createPlayback({
    events: trace.unrepeated(),
    machines: scenario.machines.map(({ name, privateIpv4, publicIpv4 }) => ({
      name,
      ip: privateIpv4 ?? publicIpv4 ?? '',
    })),
    narration: scenario.narration,
    violations,
    raft,
    ...changes,
  })
}
