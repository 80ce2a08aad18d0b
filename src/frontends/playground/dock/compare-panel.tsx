import type { Frame } from '../../../analysis/render/playback/frames.ts'
import type { Participant } from '../../../analysis/render/playback/scene.ts'
import { timeOf } from '../added-step.ts'
import type { PlaygroundRun } from '../play.ts'
import { seek } from '../player/player.ts'
import {
  baselineRun,
  currentFrame,
  currentRun,
  formatTimestamp,
  knownUntil,
  nextQuestion,
  playback,
  runSpec,
} from '../state.ts'

/** Compares the current run with its baseline: their outcomes, and their roles at the same time. */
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
  const at = first > knownUntil.value ? undefined : frames[first]?.t
  const { differences } = currentRun.value
  return (
    <>
      {differences !== null &&
        nextQuestion.value === undefined &&
        differences.map((text) => <p key={text}>{text}</p>)}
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
      {at !== undefined && (
        <p>
          <button type="button" class="link" onClick={() => seek(first)}>
            First visible difference at {formatTimestamp(at)}.
          </button>
        </p>
      )}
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
