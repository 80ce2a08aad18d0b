import type { Recorded } from '../../../world/trace/event.ts'
import type { Cast } from './messages.ts'
import { islandsOf } from './partitions.ts'
import { Director, type Scene } from './scene.ts'

/** A moment worth stopping at: all that changes in one instant, or under one message. */
export interface Picture extends Scene {
  /** The last event of this moment. */
  readonly seq: number
  /** The machine that it is about; its journal is shown. */
  readonly focus: string
  /** Machines that are cut off, by group. */
  readonly islands: readonly (readonly string[])[]
}

/**
 * The moments of a run in order; the first one is before anything has happened.
 *
 * @param begins Numbers of events that begin a picture of their own, whatever is seen.
 */
export function picturesOf(
  events: Iterable<Recorded>,
  cast: readonly Cast[],
  begins: ReadonlySet<number>,
): readonly Picture[] {
  const director = new Director(cast)
  const names = new Set(cast.map(({ name }) => name))
  let scene = Director.first(cast)
  let acting = cast[0]?.name ?? ''
  let last = pictureOf(scene, 0, acting, [])
  const pictures = [last]
  for (const recorded of events) {
    const { seq, t, machine } = recorded
    if (machine !== null && names.has(machine)) acting = machine
    const before = scene
    scene = director.next(before, recorded)
    const isNew = begins.has(seq)
    if (scene === before && !isNew) {
      if (last.t === t && last.seq > 0) last = replaceLast(pictures, { ...last, seq })
      continue
    }
    // Who joins two sides may have been switched off.
    const isSameSea = scene.cuts === before.cuts && scene.actors === before.actors
    const islands = isSameSea ? last.islands : islandsOf(scene.cuts, scene.actors)
    const next = pictureOf({ ...scene, t }, seq, acting, islands)
    const isSame = last.seq > 0 && !isNew && isOneMoment(last, next)
    last = next
    if (isSame) replaceLast(pictures, next)
    else pictures.push(next)
  }
  return pictures
}

function replaceLast(pictures: Picture[], picture: Picture): Picture {
  pictures[pictures.length - 1] = picture
  return picture
}

function pictureOf(
  { t, actors, talk, list, cuts }: Scene,
  seq: number,
  acting: string,
  islands: Picture['islands'],
): Picture {
  const speaker = talk === null ? acting : talk.question === null ? talk.from : talk.to
  return { t, seq, actors, talk, list, cuts, islands, focus: speaker in actors ? speaker : acting }
}

function isOneMoment(last: Picture, next: Picture): boolean {
  if (last.cuts !== next.cuts) return false
  const isSameTalk =
    last.talk === next.talk ||
    (last.t === next.t && last.talk?.from === next.talk?.from && last.talk?.to === next.talk?.to)
  return isSameTalk && (last.t === next.t || last.actors === next.actors)
}

/** A stretch of time in which a machine is the same. */
export interface Span {
  readonly mark: Scene['actors'][string]['mark']
  readonly word: string
  readonly term: number | null
  /** First picture, and the one after the last. */
  readonly from: number
  readonly to: number
}

/** What a machine was from picture to picture. */
export function laneOf(name: string, pictures: readonly Picture[]): readonly Span[] {
  const spans: Span[] = []
  for (const [at, { actors }] of pictures.entries()) {
    const actor = actors[name]
    const open = spans.at(-1)
    if (actor === undefined) continue
    const goesOn =
      open !== undefined &&
      open.mark === actor.mark &&
      (open.term === actor.term || actor.mark !== 'leader') &&
      (open.word === 'off') === (actor.word === 'off')
    if (goesOn) spans[spans.length - 1] = { ...open, to: at + 1 }
    else spans.push({ ...actor, from: at, to: at + 1 })
  }
  return spans
}
