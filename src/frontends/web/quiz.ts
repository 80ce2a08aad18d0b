import { computed, signal } from '@preact/signals'
import type { Picture } from '../../analysis/render/playback/frames.ts'
import type { Fault } from './fault.ts'
import type { Reel } from './play.ts'
import { cursor, here } from './state.ts'

/** A question about what will come of a fault; the run itself has the answer. */
export interface Guess {
  readonly answers: readonly string[]
  /** Usually one; more after a split brain. */
  readonly right: readonly string[]
  /** What was answered; null before. */
  readonly said: string | null
  /** Position of the step at which it is asked. */
  readonly step: number
}

/** Null when nothing is asked. */
export const guess = signal<Guess | null>(null)

/** Whether an answer is awaited now. */
export const isAsked = computed(() => guess.value?.said === null && guess.value.step === here.value)

/** Who went on and comes back to the question may answer anew. */
export function askAgain(from: number): void {
  const asked = guess.value
  if (asked !== null && cursor.value < from && here.value <= asked.step) {
    guess.value = { ...asked, said: null }
  }
}

const NOBODY = 'nobody else'
/** With more machines it would be a lottery. */
const MAX_ANSWERS = 6

/** Asks who will lead when the leader is lost; null for faults that leave it in its place, or another one. */
export function guessOn(
  { playback: { pictures, lanes } }: Reel,
  before: Picture,
  { does, who }: Pick<Fault, 'does' | 'who'>,
): Guess | null {
  const leads = (picture: Picture | undefined, name: string): boolean =>
    picture?.actors[name]?.mark === 'leader'
  const others = Object.keys(lanes).filter(
    (name) =>
      name !== who && lanes[name]?.some(({ mark }) => /^(asks|follower|leader)$/.test(mark)),
  )
  const isLost = (does === 'off' || does === 'cut') && leads(before, who)
  const isOver = cursor.value === pictures.length - 1
  const answers = [...others, NOBODY]
  if (!isLost || isOver || others.some((name) => leads(before, name))) return null
  if (others.length < 2 || answers.length > MAX_ANSWERS) return null
  const right = others.filter((name) => leads(pictures.at(-1), name))
  return { answers, right: right.length > 0 ? right : [NOBODY], said: null, step: here.value }
}

/** What a guess has come to; empty before the end. */
export function sayGuess({ said, right }: Guess, isOver: boolean): string {
  if (said === null) return ''
  if (!isOver) return `You expect that ${said} will lead.`
  return right.includes(said)
    ? `You were right: ${said} leads.`
    : `You expected ${said}, but ${right.join(' and ')} ${right.length > 1 ? 'lead' : 'leads'}.`
}
