import { readFaults, writeFaults } from './fault.ts'
import { lens } from './machine-view.ts'
import type { Ask } from './play.ts'
import { ask, asTold, chosen, cursor, picture, tab } from './state.ts'

/** What an address asks for. */
export interface Asked {
  readonly ask: Ask
  /** Number of the event up to which it is shown. */
  readonly seq: number
  readonly tab: string
  /** The machine that was chosen, and the one through whose eyes the stage is seen; null for none. */
  readonly chosen: string | null
  readonly eyes: string | null
}

/** Version of the address. */
const VERSION = '1'

/** The part behind `#` for what is shown: story, seed, faults, moment and view. What was edited is not in it. */
function hashNow(): string {
  const { story, seed, faults } = ask.value
  const parts = new URLSearchParams({ p: VERSION, s: story })
  if (seed !== undefined) parts.set('seed', seed)
  if (faults.length > 0) parts.set('x', writeFaults(faults))
  if (cursor.value > 0) parts.set('c', String(picture.value.seq))
  if (tab.value !== 'journal') parts.set('v', tab.value)
  if (chosen.value !== null) parts.set('m', chosen.value)
  if (lens.value !== null) parts.set('l', lens.value.name)
  return parts.toString()
}

/** The whole address of what is shown. */
export const addressNow = (): string => `${location.href.replace(/#.*$/, '')}#${hashNow()}`

/** Writes the address into the window, without a step in its history. */
export function writeAddress(): void {
  history.replaceState(null, '', `#${hashNow()}`)
}

/** Reads the part behind `#`; undefined when it names no story. */
export function readAddress(hash: string): Asked | undefined {
  const parts = new URLSearchParams(hash.replace(/^#/, ''))
  const story = parts.get('s')
  if (story === null) return undefined
  const seed = parts.get('seed')
  const faults = readFaults(parts.get('x') ?? '')
  return {
    ask: { ...asTold(story), faults, ...(seed === null ? {} : { seed }) },
    seq: Number(parts.get('c') ?? 0) || 0,
    tab: parts.get('v') ?? '',
    chosen: parts.get('m'),
    eyes: parts.get('l'),
  }
}
