import { memberAt } from '../../../src/analysis/render/playback/raft-state.ts'
import type { PlaybackStep } from '../../../src/analysis/render/playback/steps.ts'
import { assertDefined } from '../../../src/base/assert.ts'
import type { PlaygroundRun } from '../../../src/frontends/playground/play.ts'
import type { Run } from '../../../src/index.ts'

/** Returns what the frame on which a step stops fails to show of the last event that its caption names. */
export function listMissing(
  { playback }: PlaygroundRun,
  { trace }: Run,
  step: PlaybackStep,
): string[] {
  const frame = playback.frames[step.last]
  if (frame === undefined || step.endSeq === null) return ['an event']
  // A skipped week is no event.
  if (step.text.endsWith('Seven days have passed.')) return []
  const { t, machine, event } = assertDefined(trace.at(step.endSeq), 'an event of the run')
  const state = frame.actors[machine ?? '']?.state
  const member = playback.raft && memberAt(playback.raft, machine ?? '', frame)
  const hasEntry = 'index' in event && (member?.lastIndex ?? 0) >= Number(event.index)
  const shows: Readonly<Record<string, boolean>> = {
    'raft.became-leader': state === 'leader',
    'raft.became-follower': state === 'follower',
    'raft.became-candidate': state === 'candidate',
    'raft.became-pre-candidate': state === 'candidate',
    'machine.crashed': state === 'off',
    'raft.appended': hasEntry,
    'raft.applied': hasEntry && (member?.commitIndex ?? 0) >= Number(Object(event).index),
  }
  return [
    ...(frame.t === t && frame.seq >= step.endSeq ? [] : [`the time ${t}, but ${frame.t}`]),
    ...(shows[event.kind] === false ? [`${event.kind} on ${machine}`] : []),
  ]
}
