import { computed, signal } from '@preact/signals'
import type { Picture } from '../../analysis/render/playback/frames.ts'
import type { Stop } from '../../analysis/render/playback/playback.ts'
import type { Issue } from '../../base/errors.ts'
import type { Fault } from './fault.ts'
import type { Lesson } from './lesson.ts'
import type { Ask, Reel } from './play.ts'

/** What the build has put into the page. */
export interface Given {
  readonly ask: Ask
  readonly reel: Reel
  /** Lessons, each with its stories in the order in which they are told. */
  readonly lessons: readonly Lesson[]
}

/** A tab of the dock. */
export type Tab = 'journal' | 'messages' | 'list' | 'checks' | 'config' | 'compare' | 'reach'

declare const GIVEN: Given

/** A story of one's own that `etcdsim play` has put into the page. */
interface Own {
  readonly name: string
  readonly title: string
  readonly edits: Ask['edits']
}

function readOwn(): Own | null {
  const text = document.getElementById('own')?.textContent
  return text ? JSON.parse(text) : null
}

const own = readOwn()

/** All stories, one's own first. */
export const lessons: readonly Lesson[] = [
  ...(own === null ? [] : [{ title: 'Your own', stories: [own] }]),
  ...GIVEN.lessons,
]

/** A story as it is told, with nothing broken. */
export const asTold = (story: string): Ask => ({
  story,
  faults: [],
  edits: story === own?.name ? own.edits : {},
})

/** What is played. The reel follows from it, and all that is shown from reel and cursor. */
export const ask = signal<Ask>(GIVEN.ask)
/** The run that is shown. */
export const reel = signal<Reel>(GIVEN.reel)
/** The story as it goes without the faults; null while nothing is broken. */
export const original = signal<Reel | null>(null)
/** Position of the picture that is shown. */
export const cursor = signal(0)
/** Why the last wish could not be played; empty when it was. */
export const issues = signal<readonly Issue[]>([])
/** Number of the event whose line was pressed; null: the last one of the picture. */
export const pointed = signal<number | null>(null)
/** True while the engine runs something that was wished for. */
export const isBusy = signal(false)
/** True while a step is played. */
export const isPlaying = signal(false)
/** What would be broken: its button is pointed at. Undefined: nobody asks what should break. */
export const preview = signal<Pick<Fault, 'does' | 'who'> | null | undefined>(undefined)
/** The tab that was chosen last; it may have nothing to say just now. */
export const tab = signal<Tab>('journal')
/** On narrow windows the dock is one line until it is opened. */
export const isDockOpen = signal(false)
/** The machine whose journal somebody has asked for; null: that of the picture. */
export const chosen = signal<string | null>(null)

const NOTHING: Picture = {
  t: 0,
  seq: 0,
  actors: {},
  talk: null,
  list: {},
  islands: [],
  cuts: [],
  focus: '',
}

/** The film of the run that is shown. */
export const playback = computed(() => reel.value.playback)
/** The moment that is shown. */
export const picture = computed(() => playback.value.pictures[cursor.value] ?? NOTHING)
/** Position of the step that is told; -1 for a film without any. */
export const here = computed(() => stopAt(playback.value.stops, cursor.value))
/** Broken rules up to now. */
export const violations = computed(() =>
  playback.value.violations.filter(({ seq }) => seq <= picture.value.seq),
)
/** The machine whose journal is shown. */
export const focus = computed(() => chosen.value ?? picture.value.focus)

/** Whether a machine has had a vote up to now: clients and standbys never have one. */
export const hasVote = (name: string): boolean =>
  playback.value.lanes[name]?.some(
    ({ mark, from }) => from <= cursor.value && /^(asks|follower|leader)$/.test(mark),
  ) === true

/** Whether machines that reach each other are a majority: `2 of 3 can commit`; empty when none has a vote. */
export function sayVotes(group: readonly string[]): string {
  if (!group.some(hasVote)) return ''
  const count = Object.keys(playback.value.lanes).filter(hasVote).length
  const { actors } = picture.value
  const running = group.filter((name) => hasVote(name) && actors[name]?.term !== null).length
  return `${running} of ${count} ${running * 2 > count ? 'can' : 'cannot'} commit`
}

/** True when texts were changed: an address does not hold them. */
export const isEdited = computed(() => {
  const { story, edits } = ask.value
  const told = asTold(story).edits
  return Object.entries(edits).some(([file, text]) => told[file] !== text)
})

/** Position of the last step that has begun; -1 for none. */
const stopAt = (stops: readonly Stop[], at: number): number =>
  stops.findLastIndex(({ first }) => first <= at)

/** Position of the picture that shows an event. */
export function positionOf(pictures: readonly Picture[], seq: number): number {
  let [low, high] = [0, pictures.length - 1]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((pictures[middle]?.seq ?? 0) < seq) low = middle + 1
    else high = middle
  }
  return low
}

/** The same within a sentence: `4.974 s`. */
export const formatTime = (t: number): string => `${sayTime(t)}${t < 3_600_000_000 ? ' s' : ''}`

/** Seconds with three digits: `4.974`; in long runs days and hours stand before them. */
export function sayTime(t: number): string {
  const seconds = (Math.floor(t / 1000) / 1000).toFixed(3)
  if (t < 3_600_000_000) return seconds
  const hours = Math.floor(t / 3_600_000_000)
  const rest = [Math.floor(t / 60_000_000) % 60, Math.floor(t / 1_000_000) % 60]
  const clock = [hours % 24, ...rest].map((part) => String(part).padStart(2, '0')).join(':')
  return hours < 24 ? clock : `${Math.floor(hours / 24)} d ${clock}`
}
