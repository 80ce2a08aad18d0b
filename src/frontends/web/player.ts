import type { Issue } from '../../base/errors.ts'
import type { Difference } from './difference.ts'
import { STORY } from './documents.ts'
import { type Fault, WEEK } from './fault.ts'
import { lens } from './machine-view.ts'
import type { Ask, Reel } from './play.ts'
import { askAgain, guess, guessOn, isAsked } from './quiz.ts'
import type { SavedAs } from './save.ts'
import {
  ask,
  asTold,
  chosen,
  cursor,
  playback,
  here,
  isBusy,
  isDockOpen,
  isPlaying,
  issues,
  original,
  picture,
  pointed,
  positionOf,
  preview,
  reel,
  tab,
} from './state.ts'
import type { Granted, Wish } from './worker.ts'

/** What a message takes, and the longest that a step may take; milliseconds. */
const [MESSAGE_MS, STEP_MS] = [400, 6000]

let timer = 0

/** Shows the picture at a position, or the nearest there is. */
export function seek(to: number): void {
  clearInterval(timer)
  isPlaying.value = false
  pointed.value = null
  // Through its eyes nobody reads what others write.
  chosen.value = lens.value?.name ?? null
  const from = cursor.value
  cursor.value = Math.max(0, Math.min(playback.value.pictures.length - 1, to))
  askAgain(from)
}

/** Plays to the end of the step, or the next one when it has been told. While it plays: jumps there. */
export function next(): void {
  // Whoever goes on does not want to guess.
  if (isAsked.value) guess.value = null
  const { stops } = playback.value
  const isTold = cursor.value >= (stops[here.value]?.last ?? 0)
  const end = stops[isTold && !isPlaying.value ? here.value + 1 : here.value]?.last
  if (end === undefined) return
  const stop = violationBefore(end) ?? end
  const isKnown = stops.find(({ last }) => last === end)?.isKnown === true
  if (isPlaying.value || isKnown || matchMedia('(prefers-reduced-motion: reduce)').matches) {
    seek(stop)
    return
  }
  play(stop)
}

/** Position of the next broken rule up to a position: it stops the film. */
function violationBefore(end: number): number | undefined {
  const { pictures, violations } = playback.value
  const next = violations.find(({ seq }) => seq > picture.value.seq)
  if (next === undefined) return undefined
  const at = positionOf(pictures, next.seq)
  return at <= end ? at : undefined
}

function play(end: number): void {
  seek(cursor.value)
  isPlaying.value = true
  const count = end - cursor.value
  const each = Math.max(40, Math.min(MESSAGE_MS, STEP_MS / count))
  const stride = Math.max(1, Math.ceil((count * each) / STEP_MS))
  const forward = (): void => {
    cursor.value = Math.min(end, cursor.value + stride)
    if (cursor.value >= end) seek(end)
  }
  timer = window.setInterval(forward, each)
  forward()
}

/** Goes to the end of the step before; from the first one to the very beginning. */
export const back = (): void => seek(playback.value.stops[here.value - 1]?.last ?? 0)

let worker: Worker | undefined
let count = 0
const waiting = new Map<number, (granted: Granted) => void>()

/** Starts the worker on first use, from the engine source that the page embeds as text. */
function engine(): Worker {
  if (worker !== undefined) return worker
  const source = document.getElementById('engine')?.textContent ?? ''
  const started = new Worker(URL.createObjectURL(new Blob([source])))
  started.onmessage = ({ data }: MessageEvent<Granted>) => {
    waiting.get(data.id)?.(data)
    waiting.delete(data.id)
  }
  // A defect of ours: what was shown stays, and the browser's console tells more.
  started.onerror = () => {
    isBusy.value = false
    preview.value = undefined
  }
  worker = started
  return started
}

type WishOf<W> = W extends Wish ? Omit<W, 'id'> : never

function grant(wish: WishOf<Wish>): Promise<Granted> {
  count += 1
  const id = count
  return new Promise((resolve) => {
    waiting.set(id, resolve)
    engine().postMessage({ ...wish, id })
  })
}

/** Starts the engine, so that it is warm when somebody breaks something. */
export const warmUp = (): void => void grant({ kind: 'look', file: STORY, text: 'title: none' })

/** What is wrong with a text. */
export async function lintText(file: string, text: string): Promise<readonly Issue[]> {
  const granted = await grant({ kind: 'look', file, text })
  return granted.kind === 'issues' ? granted.issues : []
}

/** Hands a file to whoever watches. */
export function handOut(content: BlobPart, ending: string): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([content]))
  link.download = `${ask.value.story}.${ending}`
  link.click()
  URL.revokeObjectURL(link.href)
}

/** Saves the run: as a story that a terminal can run, its events, or a recording. */
export async function saveRun(as: SavedAs): Promise<void> {
  const granted = await grant({ kind: 'save', ask: ask.value, as })
  if (granted.kind === 'text') handOut(granted.text, as)
}

/** Shows the stage as one machine sees it, or as it is again. */
export async function seeAs(name: string): Promise<void> {
  const wanted = ask.value
  if (lens.value?.name === name) lens.value = null
  else {
    isBusy.value = true
    const granted = await grant({ kind: 'hear', ask: wanted })
    isBusy.value = false
    const isStillShown = ask.value === wanted
    if (granted.kind !== 'hearings' || !isStillShown) return
    lens.value = { name, hearings: granted.hearings }
    chosen.value = name
  }
}

let latest = 0

/**
 * Has something played; what was shown stays until it is there.
 *
 * @param where Chooses the first position in the new reel; its beginning when left out.
 */
export async function load(wanted: Ask, where: (reel: Reel) => number = () => 0): Promise<void> {
  seek(cursor.value)
  latest += 1
  const turn = latest
  isBusy.value = true
  const granted = await grant({ kind: 'play', ask: wanted })
  if (turn !== latest) return
  isBusy.value = false
  if (granted.kind === 'invalid') issues.value = granted.issues
  if (granted.kind !== 'reel') return
  const before = ask.value
  const root = rootOf(wanted)
  if (!isSame(root, rootOf(before))) original.value = isSame(root, before) ? reel.value : null
  issues.value = []
  preview.value = undefined
  guess.value = null
  lens.value = null
  ask.value = wanted
  reel.value = granted.reel
  seek(where(granted.reel))
  if (root !== undefined && original.value === null) void loadOriginal(root, turn)
}

/**
 * What a fork is compared with: the run without its faults, or the story's own seed, or its own user-data; undefined
 * for the story itself.
 */
function rootOf({ seed, ...told }: Ask): Ask | undefined {
  if (told.faults.length === 0 && seed === undefined) {
    const own = asTold(told.story)
    return STORY in told.edits || isSame(own, told) ? undefined : own
  }
  if (told.faults.length === 0) return told
  return { ...told, faults: [], ...(seed === undefined ? {} : { seed }) }
}

const isSame = (one: Ask | undefined, other: Ask | undefined): boolean =>
  JSON.stringify(one) === JSON.stringify(other)

async function loadOriginal(root: Ask, turn: number): Promise<void> {
  const granted = await grant({ kind: 'play', ask: root })
  if (turn === latest && granted.kind === 'reel') original.value = granted.reel
}

/** Where the fork that is shown leaves its story; null when it does not. */
export async function firstDifference(): Promise<Difference | null> {
  const from = rootOf(ask.value)
  if (from === undefined) return null
  const granted = await grant({ kind: 'differ', ask: ask.value, from })
  return granted.kind === 'difference' ? granted.difference : null
}

/** Plays a story from a file, as *Save* gives it. Gives its mistakes; then what was shown stays. */
export async function openFile(file: File): Promise<readonly Issue[]> {
  const story = file.name.replace(/\.ya?ml$/, '')
  const wanted = { story, faults: [], edits: { [STORY]: await file.text() } }
  await load(wanted)
  const found = ask.value === wanted ? [] : issues.value
  issues.value = []
  // An editor would still have the text of before.
  if (found.length === 0) tab.value = 'journal'
  return found
}

/** Position of the last picture at a time. */
const positionAt =
  (t: number) =>
  ({ playback: { pictures } }: Reel): number =>
    pictures.findLastIndex((one) => one.t <= t)

/** Lets chance decide in another way, or as the story does when no seed is given. */
export function playSeed(seed?: string): void {
  isDockOpen.value = false
  const { seed: _, ...told } = ask.value
  void load(seed === undefined ? told : { ...told, seed }, positionAt(picture.value.t))
}

/** Breaks something right now: the story goes on from here in another way. */
export async function breakNow({ does, who }: Pick<Fault, 'does' | 'who'>): Promise<void> {
  isDockOpen.value = false
  const before = picture.value
  const { t } = before
  const { faults } = ask.value
  const fault = { at: t, does, who }
  const wanted = { ...ask.value, faults: [...faults.filter(({ at }) => at <= t), fault] }
  await load(wanted, ({ playback: { pictures } }) =>
    does === 'week'
      ? pictures.findLastIndex((one) => one.t <= t + WEEK)
      : pictures.findIndex((one) => one.t > t),
  )
  if (ask.value === wanted) guess.value = guessOn(reel.value, before, { does, who })
}

/** Goes over to another story; the step stays, and the machine that was chosen. */
export async function switchTo(story: string): Promise<void> {
  const [step, name] = [cursor.value === 0 ? -1 : here.value, chosen.value]
  await load(
    asTold(story),
    ({ playback: { stops } }) => stops[Math.min(step, stops.length - 1)]?.last ?? 0,
  )
  if (reel.value.machines.some((machine) => machine.name === name)) chosen.value = name
}

/** Types a command on a machine right now, and shows the moment of its answer; false when it cannot be read. */
export async function typeOn(machine: string, line: string): Promise<boolean> {
  const { t } = picture.value
  const faults = ask.value.faults.filter(({ at }) => at <= t)
  const fault = { at: t, does: 'type', who: `${machine} ${line}` } as const
  const wanted = { ...ask.value, faults: [...faults, fault] }
  await load(wanted, ({ playback: { pictures }, answered }) => positionOf(pictures, answered ?? 0))
  if (ask.value !== wanted) return false
  chosen.value = machine
  return true
}

/** Takes back all that was typed; what was broken stays. */
export function takeBackCommands(): void {
  const faults = ask.value.faults.filter(({ does }) => does !== 'type')
  void load({ ...ask.value, faults }, positionAt(picture.value.t))
}

/** Takes a fault back, and all that came after it. */
export function takeBack(position: number): void {
  const { faults } = ask.value
  const at = faults[position]?.at ?? 0
  void load({ ...ask.value, faults: faults.slice(0, position) }, positionAt(at))
}
