import type { PlaybackViolation } from '../../../analysis/render/playback/violations.ts'
import { saveRun, seek } from '../player.ts'
import { currentRun, formatTimestamp, frameIndexOf, playback, violations } from '../state.ts'

/** Lists the invariants, and the events that led to the latest violation. */
export function ChecksPanel() {
  const { checks, fingerprint, seed } = currentRun.value
  const violated = violations.value
  const last = violated.at(-1)
  const held = checks.filter(({ name }) => !violated.some(({ invariant }) => invariant === name))
  return (
    <>
      {last !== undefined && <ViolationDetails key={last.invariant} violation={last} />}
      {violated.length > 1 && <h3>Earlier violations</h3>}
      {violated.slice(0, -1).map(({ invariant, seq, short }) => (
        <p key={invariant}>
          <button type="button" class="link" onClick={() => seek(frameIndexOfEvent(seq))}>
            {short}
          </button>
        </p>
      ))}
      <h3>
        {violated.length === 0 ? 'All invariants hold' : `The other ${held.length} invariants hold`}
      </h3>
      <ul class="invariants">
        {held.map(({ name, description }) => (
          <li key={name}>{description}</li>
        ))}
      </ul>
      <p class="quiet">
        Seed {seed}, fingerprint <span class="code">{fingerprint}</span>.
      </p>
      <p class="quiet">
        <button type="button" class="link" onClick={() => void saveRun('yaml')}>
          Save this run as a scenario
        </button>{' '}
        to reproduce it with <span class="code">etcdsim run</span>.
      </p>
    </>
  )
}

const frameIndexOfEvent = (seq: number): number => frameIndexOf(playback.value.frames, seq)

function ViolationDetails({ violation }: { violation: PlaybackViolation }) {
  const { invariant, message: description, causes, seq } = violation
  const title = invariant.replaceAll('-', ' ')
  return (
    <section>
      <p class="bad">✕ Invariant violated</p>
      <h2>
        <button type="button" onClick={() => seek(frameIndexOfEvent(seq))}>
          {title.charAt(0).toUpperCase() + title.slice(1)}
        </button>
      </h2>
      <p>{description}</p>
      <h3>Events leading to the violation</h3>
      <ol class="causes">
        {causes.map(({ t, text }, position) => (
          <li
            key={`${t} ${text}`}
            aria-current={position === causes.length - 1 ? 'step' : undefined}
          >
            <time>{formatTimestamp(t)}</time>
            <span>{text}</span>
          </li>
        ))}
      </ol>
    </section>
  )
}
