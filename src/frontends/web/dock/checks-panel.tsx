import type { PlaybackViolation } from '../../../analysis/render/playback/violations.ts'
import { saveRun, seek } from '../player.ts'
import { violations, playback, positionOf, reel, sayTime } from '../state.ts'

/** What must always be true, and how it came to it when it was not. */
export function Checks() {
  const { checks, fingerprint, seed } = reel.value
  const broken = violations.value
  const last = broken.at(-1)
  const held = checks.filter(({ name }) => !broken.some(({ rule }) => rule === name))
  return (
    <>
      {last !== undefined && <Broken key={last.rule} violation={last} />}
      {broken.length > 1 && <h3>Broken before</h3>}
      {broken.slice(0, -1).map(({ rule, seq, short }) => (
        <p key={rule}>
          <button type="button" class="link" onClick={() => seek(pictureOf(seq))}>
            {short}
          </button>
        </p>
      ))}
      <h3>{broken.length === 0 ? 'All checks hold' : `The other ${held.length} checks hold`}</h3>
      <ul class="held">
        {held.map(({ name, claim }) => (
          <li key={name}>{claim}</li>
        ))}
      </ul>
      <p class="quiet">
        Seed {seed}, fingerprint <span class="code">{fingerprint}</span>.
      </p>
      <p class="quiet">
        <button type="button" class="link" onClick={() => void saveRun('yaml')}>
          Save this run as a story
        </button>
        , and <span class="code">etcdsim run</span> gives the same.
      </p>
    </>
  )
}

const pictureOf = (seq: number): number => positionOf(playback.value.pictures, seq)

function Broken({ violation }: { violation: PlaybackViolation }) {
  const { rule, claim, causes, seq } = violation
  const words = rule.replaceAll('-', ' ')
  return (
    <section>
      <p class="bad">✕ Broken rule</p>
      <h2>
        <button type="button" onClick={() => seek(pictureOf(seq))}>
          {words.charAt(0).toUpperCase() + words.slice(1)}
        </button>
      </h2>
      <p>{claim}</p>
      <h3>How it came to this</h3>
      <ol class="causes">
        {causes.map(({ t, say }, position) => (
          <li
            key={`${t} ${say}`}
            aria-current={position === causes.length - 1 ? 'step' : undefined}
          >
            <time>{sayTime(t)}</time>
            <span>{say}</span>
          </li>
        ))}
      </ol>
    </section>
  )
}
