import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import type { Frame } from '../../../analysis/render/playback/frames.ts'
import type { Participant } from '../../../analysis/render/playback/scene.ts'
import { timeOf } from '../added-step.ts'
import type { PlaygroundRun } from '../play.ts'
import { findFirstDifference, seek } from '../player/player.ts'
import type { RunDifference } from '../report/difference.ts'
import {
  baselineRun,
  currentFrame,
  currentRun,
  formatTimestamp,
  frameIndexOf,
  playback,
  runSpec,
} from '../state.ts'

/** Compares the current run with its baseline at the same virtual time. */
export function ComparePanel() {
  const other = baselineRun.value
  if (other === null) return <p class="quiet">Running the original scenario …</p>
  const { t, actors } = currentFrame.value
  const then = frameAt(other, t)
  const { frames } = playback.value
  const [firstStep] = runSpec.value.steps
  const changedAt = firstStep === undefined ? 0 : timeOf(firstStep) - 1
  // Compare only the last frame of each instant, because the two runs may split an instant
  // differently.
  const first = frames.findIndex(
    (frame, at) =>
      frame.t > changedAt &&
      frame.t !== frames[at + 1]?.t &&
      !isAlike(frame, frameAt(other, frame.t)),
  )
  const at = frames[first]?.t
  return (
    <>
      <table class="compare">
        <caption>At {formatTimestamp(t)}</caption>
        <thead>
          <tr>
            <td />
            <th scope="col">Original run</th>
            <th scope="col">This run</th>
          </tr>
        </thead>
        <tbody>
          {currentRun.value.machines.map(({ name }) => {
            const [baseline, current] = [
              formatParticipant(then?.actors[name]),
              formatParticipant(actors[name]),
            ]
            return (
              <tr key={name} class={baseline === current ? '' : 'other'}>
                <th scope="row">{name}</th>
                <td>{baseline}</td>
                <td>{current}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
      <FirstDifference />
      {at !== undefined && (
        <p>
          <button type="button" class="link" onClick={() => seek(first)}>
            First visible difference at {formatTimestamp(at)}.
          </button>
        </p>
      )}
      <p class="quiet">
        Fingerprints <span class="code">{other.fingerprint}</span> and{' '}
        <span class="code">{currentRun.value.fingerprint}</span>.
      </p>
    </>
  )
}

/** Shows the first trace event that differs, which may be long before any visible difference. */
function FirstDifference() {
  const found = useSignal<RunDifference | null>(null)
  const spec = runSpec.value
  useEffect(() => {
    let isLatest = true
    void findFirstDifference().then((difference) => {
      if (isLatest) found.value = difference
    })
    return () => {
      isLatest = false
    }
  }, [spec, found])
  if (found.value === null) return null
  const { seq, current, baseline } = found.value
  return (
    <>
      <p>
        <button
          type="button"
          class="link"
          data-event={seq}
          onClick={() => seek(frameIndexOf(playback.value.frames, seq))}
        >
          The traces diverge at event {seq}.
        </button>
      </p>
      <dl class="difference">
        <dt>Original run</dt>
        <dd class="code">{baseline}</dd>
        <dt>This run</dt>
        <dd class="code">{current}</dd>
      </dl>
    </>
  )
}

const frameAt = ({ playback: { frames } }: PlaygroundRun, t: number): Frame | undefined =>
  frames.findLast((frame) => frame.t <= t)

const isAlike = (frame: Frame, other: Frame | undefined): boolean =>
  frame.isolatedGroups.join('|') === other?.isolatedGroups.join('|') &&
  Object.keys(frame.actors).every(
    (name) => formatParticipant(frame.actors[name]) === formatParticipant(other?.actors[name]),
  )

const formatParticipant = (actor: Participant | undefined): string =>
  actor === undefined ? 'off' : actor.status + (actor.term ? `, term ${actor.term}` : '')
