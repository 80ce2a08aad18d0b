import { computed, signal } from '@preact/signals'
import type { Picture } from '../../analysis/render/playback/frames.ts'
import type { Actor } from '../../analysis/render/playback/scene.ts'
import type { Hearings } from './contact-intervals.ts'
import { cursor, playback, picture } from './state.ts'

/** The machine through whose eyes the stage is seen, with all that it heard; null for nobody's. */
export const lens = signal<{ readonly name: string; readonly hearings: Hearings } | null>(null)

/** After this long without a word nobody knows whether the other one lives; as in `contact-intervals.ts`. */
const SILENCE = 1_000_000

/** The moment as the stage shows it: everything, or what one machine knows of it. */
export const seen = computed((): Picture => {
  const eyes = lens.value
  if (eyes === null) return picture.value
  const { name, hearings } = eyes
  const { actors, t } = picture.value
  const before = playback.value.pictures.slice(0, cursor.value + 1)
  const heard = hearings[name] ?? []
  const actorOf = (other: string, actor: Actor): Actor => {
    if (other === name) return actor
    const last = heard.findLast(({ who, from }) => who === other && from <= t)
    // What has become of it since its last word, nobody else knows.
    const known = last && before.findLast((one) => one.t <= last.to)?.actors[other]
    if (last !== undefined && t - last.to <= SILENCE) return known ?? actor
    return { mark: 'off', word: last === undefined ? 'never heard' : 'silent', term: null }
  }
  return {
    ...picture.value,
    actors: Object.fromEntries(
      Object.entries(actors).map(([other, actor]) => [other, actorOf(other, actor)]),
    ),
    // Its own last message is news to it until the next one, whatever others say meanwhile.
    talk: before.findLast(({ talk }) => talk?.from === name || talk?.to === name)?.talk ?? null,
    list: listKnownTo(name, before),
    // Nobody can see a cut: only that no answer comes.
    islands: [],
    cuts: [],
  }
})

/** The list as a machine has read it last. */
function listKnownTo(name: string, before: readonly Picture[]): Picture['list'] {
  const read = before.findLast(
    ({ talk }) => talk?.to === name && talk.from.startsWith('discovery') && !talk.isLost,
  )
  return read?.list ?? {}
}
