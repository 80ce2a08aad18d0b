import { type Astray, whereAstray } from './compare-lines.ts'
import { countReads } from './counted-reads.ts'
import { bootName, drawName, type Guess, NO_GUESS, nextGuesses } from './guess.ts'
import { type Played, playRecording } from './played.ts'
import type { MadeDraw } from './recorded-draws.ts'
import type { Recording, TimeoutDraw } from './recording.ts'
import { MAX_UNTIMELY_MS, TURN_TOLERANCE_MS } from './rules.ts'

/** Most simulations of one recording. */
const MAX_PLAYS = 150
/** How far beyond the place where a run goes astray others are played to see whether they do not. */
const AHEAD_MS = 3000
const TICK_MS = 100

/** A run with what was guessed for it. */
interface Attempt {
  readonly guess: Guess
  readonly played: Played
  readonly astray: Astray
  /** Simulations that it took. */
  readonly plays: number
}

/**
 * Plays a recording with the recorded chance. Where elections then take another course it is played
 * with what chance may have decided besides, until they take the recorded one. What no choice
 * reaches is a difference, and the run that keeps to the recording longest shows it.
 */
export function playFitting(recording: Recording): Played {
  const first = attempt(recording, NO_GUESS)
  const counted = countReads(recording, first.guess, first.played)
  let best = counted === undefined ? first : attempt(recording, counted)
  for (let plays = best.plays; plays < MAX_PLAYS && !isOnCourse(best); ) {
    const { guess, tried } = betterGuess(recording, best, MAX_PLAYS - plays)
    plays += tried
    if (guess === undefined) break
    best = attempt(recording, guess)
    plays += best.plays
  }
  return best.played
}

function isOnCourse({ astray }: Attempt): boolean {
  return astray.atMs === Number.POSITIVE_INFINITY
}

/** Plays with a guess, and again while a member that drew in time stood too early or too late. */
function attempt(recording: Recording, guess: Guess, untilMs?: number): Attempt {
  let best = play(recording, guess, untilMs)
  for (let plays = 1; ; plays += 1) {
    const timely = isOnCourse(best) ? undefined : timelyGuess(recording, best)
    const next = timely === undefined ? undefined : play(recording, timely, untilMs)
    if (next === undefined || next.astray.atMs <= best.astray.atMs) return { ...best, plays }
    best = next
  }
}

function play(recording: Recording, guess: Guess, untilMs?: number): Attempt {
  const played = playRecording(recording, guess, untilMs)
  const loosely = whereAstray(recording, played, MAX_UNTIMELY_MS)
  // A run that says what the recording says is on course, be it a tick beside it.
  const isSame = loosely.atMs === Number.POSITIVE_INFINITY
  const astray = isSame ? loosely : whereAstray(recording, played, TURN_TOLERANCE_MS)
  return { guess, played, astray, plays: 1 }
}

/** The first guess that leads past the place where a run goes astray, else the one that leads on. */
function betterGuess(
  recording: Recording,
  best: Attempt,
  mostPlays: number,
): { readonly guess: Guess | undefined; readonly tried: number } {
  let furthestMs = best.astray.atMs
  let guess: Guess | undefined
  let tried = 0
  for (const next of nextGuesses(recording, best.guess, best.astray)) {
    if (tried >= mostPlays) break
    const { astray, plays } = attempt(recording, next, best.astray.atMs + AHEAD_MS)
    const reachedMs = astray.atMs
    tried += plays
    if (reachedMs <= furthestMs) continue
    furthestMs = reachedMs
    guess = next
    if (reachedMs === Number.POSITIVE_INFINITY) break
  }
  return { guess, tried }
}

/**
 * Election timeouts that let members stand when they stood. Only draws made in time are corrected:
 * what follows from a wrong one is no error of its own. Undefined when there is none.
 */
function timelyGuess(recording: Recording, { guess, played }: Attempt): Guess | undefined {
  const corrected = recording.expectedRandom.boots.flatMap((boot) => {
    const name = bootName(boot.machine, boot.boot)
    const drawn = played.drawn.get(name) ?? []
    return (boot.timeouts ?? []).flatMap((draw, position) => {
      const made = drawn[position]
      const ticks = made && timely(draw, made, stoodMs(boot.machine, made, played))
      return ticks === undefined || ticks === made?.ticks
        ? []
        : [[drawName(name, position), ticks] as const]
    })
  })
  return corrected.length === 0
    ? undefined
    : { ...guess, ticks: new Map([...guess.ticks, ...corrected]) }
}

/** When a member first stood for election after a draw. */
function stoodMs(machine: string, { atMs: drawnMs }: MadeDraw, { run }: Played) {
  const stood = run.lines
    .get(machine)
    ?.find(({ atMs, text }) => atMs >= drawnMs && text.includes(' is starting a new election at '))
  return stood?.atMs
}

/** The ticks that a draw should have given; undefined when it was made at another time, or is free. */
function timely(
  { t_ms: recordedMs, campaign_ms: wantedMs, timeout_ms: bounds }: TimeoutDraw,
  { atMs: drawnMs, ticks }: MadeDraw,
  atMs: number | undefined,
): number | undefined {
  if (Math.abs(drawnMs - recordedMs) > TICK_MS) return undefined
  if (wantedMs === undefined || atMs === undefined || bounds === undefined) return undefined
  const wanted = ticks + Math.round((wantedMs - atMs) / TICK_MS)
  return Math.min(bounds.max / TICK_MS, Math.max(bounds.min / TICK_MS, wanted))
}
