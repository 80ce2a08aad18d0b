import { type Divergence, findDivergence } from './compare-lines.ts'
import { bootKey, drawKey, type Guess, NO_GUESS, nextGuesses } from './guess.ts'
import { inferPollReads } from './poll-reads.ts'
import type { DrawnTimeout } from './recorded-draws.ts'
import type { Recording, TimeoutDraw } from './recording.ts'
import { type ReplayResult, replayRecording } from './replay.ts'
import { MAX_TICK_SHIFT_MS, TICK_TOLERANCE_MS } from './rules.ts'

/** Budget of replays for one recording. */
const MAX_REPLAYS = 150
/** How far past the current divergence a candidate guess is replayed. */
const LOOKAHEAD_MS = 3000
const TICK_MS = 100

/** A replay with the guess that produced it. */
interface Attempt {
  readonly guess: Guess
  readonly replay: ReplayResult
  readonly divergence: Divergence
  /** Number of replays spent on this attempt. */
  readonly replays: number
}

/**
 * Replays a recording with its recorded random values. If the Raft logs diverge, searches for
 * values of the unrecorded timing (see `Guess`) that make them match. Returns the replay that
 * matches longest, so any remaining divergence is reported as a difference.
 */
export function replayBestFit(recording: Recording): ReplayResult {
  const first = attempt(recording, NO_GUESS)
  const counted = inferPollReads(recording, first.guess, first.replay)
  let best = counted === undefined ? first : attempt(recording, counted)
  for (let replays = best.replays; replays < MAX_REPLAYS && !matchesRecording(best); ) {
    const { guess, tried } = betterGuess(recording, best, MAX_REPLAYS - replays)
    replays += tried
    if (guess === undefined) break
    best = attempt(recording, guess)
    replays += best.replays
  }
  return best.replay
}

function matchesRecording({ divergence }: Attempt): boolean {
  return divergence.atMs === Number.POSITIVE_INFINITY
}

/**
 * Replays with a guess, then keeps correcting election timeouts while that postpones the
 * divergence.
 */
function attempt(recording: Recording, guess: Guess, untilMs?: number): Attempt {
  let best = replayOnce(recording, guess, untilMs)
  for (let replays = 1; ; replays += 1) {
    const corrected = matchesRecording(best) ? undefined : correctTimeouts(recording, best)
    const next = corrected === undefined ? undefined : replayOnce(recording, corrected, untilMs)
    if (next === undefined || next.divergence.atMs <= best.divergence.atMs)
      return { ...best, replays: replays }
    best = next
  }
}

function replayOnce(recording: Recording, guess: Guess, untilMs?: number): Attempt {
  const replay = replayRecording(recording, guess, untilMs)
  const loosely = findDivergence(recording, replay, MAX_TICK_SHIFT_MS)
  // A replay with the same Raft log lines matches, even if it is one tick off.
  const isSame = loosely.atMs === Number.POSITIVE_INFINITY
  const divergence = isSame ? loosely : findDivergence(recording, replay, TICK_TOLERANCE_MS)
  return { guess, replay, divergence: divergence, replays: 1 }
}

/**
 * Returns the first neighbouring guess that removes the divergence, or else the one that postpones
 * it most.
 */
function betterGuess(
  recording: Recording,
  best: Attempt,
  maxReplays: number,
): { readonly guess: Guess | undefined; readonly tried: number } {
  let furthestMs = best.divergence.atMs
  let guess: Guess | undefined
  let tried = 0
  for (const next of nextGuesses(recording, best.guess, best.divergence)) {
    if (tried >= maxReplays) break
    const { divergence, replays } = attempt(recording, next, best.divergence.atMs + LOOKAHEAD_MS)
    const reachedMs = divergence.atMs
    tried += replays
    if (reachedMs <= furthestMs) continue
    furthestMs = reachedMs
    guess = next
    if (reachedMs === Number.POSITIVE_INFINITY) break
  }
  return { guess, tried }
}

/**
 * Adjusts election timeouts so that members campaign at the recorded times. Only draws made at the
 * recorded time are adjusted: the others are consequences of an earlier error. Returns undefined if
 * there is nothing to adjust.
 */
function correctTimeouts(recording: Recording, { guess, replay }: Attempt): Guess | undefined {
  const corrected = recording.expectedRandom.boots.flatMap((boot) => {
    const name = bootKey(boot.machine, boot.boot)
    const drawn = replay.drawn.get(name) ?? []
    return (boot.timeouts ?? []).flatMap((draw, position) => {
      const actual = drawn[position]
      const ticks =
        actual && correctedTicks(draw, actual, firstCampaignMs(boot.machine, actual, replay))
      return ticks === undefined || ticks === actual?.ticks
        ? []
        : [[drawKey(name, position), ticks] as const]
    })
  })
  return corrected.length === 0
    ? undefined
    : { ...guess, ticks: new Map([...guess.ticks, ...corrected]) }
}

/** Returns the time of a member's first campaign after a draw. */
function firstCampaignMs(machine: string, { atMs: drawnMs }: DrawnTimeout, { run }: ReplayResult) {
  const campaign = run.lines
    .get(machine)
    ?.find(({ atMs, text }) => atMs >= drawnMs && text.includes(' is starting a new election at '))
  return campaign?.atMs
}

/**
 * Returns the ticks that a draw should have yielded, or undefined if it was made at another time or
 * led to no campaign.
 */
function correctedTicks(
  { t_ms: recordedMs, campaign_ms: recordedCampaignMs, timeout_ms: bounds }: TimeoutDraw,
  { atMs: drawnMs, ticks }: DrawnTimeout,
  atMs: number | undefined,
): number | undefined {
  if (Math.abs(drawnMs - recordedMs) > TICK_MS) return undefined
  if (recordedCampaignMs === undefined || atMs === undefined || bounds === undefined)
    return undefined
  const corrected = ticks + Math.round((recordedCampaignMs - atMs) / TICK_MS)
  return Math.min(bounds.max / TICK_MS, Math.max(bounds.min / TICK_MS, corrected))
}
