import {
  createPlayback,
  type Playback,
  type PlaybackSource,
} from '../../analysis/render/playback/playback.ts'
import type { Run } from '../run/run.ts'

/** User interactions that the scenario's narration does not cover. */
export type UserChanges = Pick<
  PlaybackSource,
  'changedAt' | 'narratedSeq' | 'whatIf' | 'skipped' | 'pauses' | 'frameStarts' | 'checkTimes'
>

/** Creates the playback of a run. With `raft`, it includes the Raft view. */
export function createRunPlayback(
  run: Pick<Run, 'scenario' | 'trace' | 'violations'> & Pick<PlaybackSource, 'raft' | 'history'>,
  changes: UserChanges,
): Playback {
  const { scenario, trace, violations, raft, history } = run
  return createPlayback({
    events: trace.unrepeated(),
    machines: scenario.machines.map(({ name, privateIpv4, publicIpv4 }) => ({
      name,
      ip: privateIpv4 ?? publicIpv4 ?? '',
    })),
    narration: scenario.narration,
    violations,
    raft,
    history,
    ...changes,
  })
}
