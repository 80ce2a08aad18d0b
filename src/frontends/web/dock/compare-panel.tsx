import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import type { Picture } from '../../../analysis/render/playback/frames.ts'
import type { Actor } from '../../../analysis/render/playback/scene.ts'
import type { Difference } from '../difference.ts'
import type { Reel } from '../play.ts'
import { firstDifference, seek } from '../player.ts'
import { ask, playback, original, picture, positionOf, reel, sayTime } from '../state.ts'

/** The same moment with and without what was broken. */
export function Compare() {
  const other = original.value
  if (other === null) return <p class="quiet">The story is being played …</p>
  const { t, actors } = picture.value
  const then = pictureAt(other, t)
  const { pictures } = playback.value
  const changedAt = ask.value.faults[0]?.at ?? 0
  // Of several pictures of one instant the last one counts: the story may tell them apart in another way.
  const first = pictures.findIndex(
    (one, at) =>
      one.t > changedAt && one.t !== pictures[at + 1]?.t && !isAlike(one, pictureAt(other, one.t)),
  )
  const at = pictures[first]?.t
  return (
    <>
      <table class="compare">
        <caption>At {sayTime(t)}</caption>
        <thead>
          <tr>
            <td />
            <th scope="col">in the story</th>
            <th scope="col">here</th>
          </tr>
        </thead>
        <tbody>
          {reel.value.machines.map(({ name }) => {
            const [one, here] = [sayActor(then?.actors[name]), sayActor(actors[name])]
            return (
              <tr key={name} class={one === here ? '' : 'other'}>
                <th scope="row">{name}</th>
                <td>{one}</td>
                <td>{here}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
      <First />
      {at !== undefined && (
        <p>
          <button type="button" class="link" onClick={() => seek(first)}>
            It is first seen at {sayTime(at)}.
          </button>
        </p>
      )}
      <p class="quiet">
        Fingerprints <span class="code">{other.fingerprint}</span> and{' '}
        <span class="code">{reel.value.fingerprint}</span>.
      </p>
    </>
  )
}

/** The very first event that differs, long before anybody may see it. */
function First() {
  const found = useSignal<Difference | null>(null)
  const asked = ask.value
  useEffect(() => {
    let isLatest = true
    void firstDifference().then((difference) => {
      if (isLatest) found.value = difference
    })
    return () => {
      isLatest = false
    }
  }, [asked, found])
  if (found.value === null) return null
  const { seq, here, there } = found.value
  return (
    <>
      <p>
        <button
          type="button"
          class="link"
          data-event={seq}
          onClick={() => seek(positionOf(playback.value.pictures, seq))}
        >
          The runs part at event {seq}.
        </button>
      </p>
      <dl class="first">
        <dt>in the story</dt>
        <dd class="code">{there}</dd>
        <dt>here</dt>
        <dd class="code">{here}</dd>
      </dl>
    </>
  )
}

const pictureAt = ({ playback: { pictures } }: Reel, t: number): Picture | undefined =>
  pictures.findLast((one) => one.t <= t)

const isAlike = (one: Picture, other: Picture | undefined): boolean =>
  one.islands.join('|') === other?.islands.join('|') &&
  Object.keys(one.actors).every(
    (name) => sayActor(one.actors[name]) === sayActor(other?.actors[name]),
  )

const sayActor = (actor: Actor | undefined): string =>
  actor === undefined ? 'off' : actor.word + (actor.term ? `, term ${actor.term}` : '')
