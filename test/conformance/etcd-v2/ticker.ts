import type { BootRandom, TimeoutDraw } from './recording.ts'

const TICK_MS = 100

/** Upper bound on the delay from a tick to a log line that it causes. */
const MAX_LATE_MS = 75

/**
 * Infers when a recorded process started its Raft ticker, in milliseconds. Campaigns start at
 * ticks, so their times give the phase, and the first one gives the number of elapsed ticks. The
 * ticker starts right after Raft's first log line, but that line may have been recorded late.
 */
export function inferTickerStart(boot: BootRandom, raftStartMs: number): number {
  const afterMs = phase(boot, raftStartMs)
  const later = raftStartMs + afterMs
  const earlier = later - TICK_MS
  const nearest = afterMs > TICK_MS - MAX_LATE_MS ? [earlier, later] : [later, earlier]
  return nearest.find((startMs) => fitsFirstCampaign(boot, startMs)) ?? nearest[0] ?? later
}

/** Counts the ticks after `fromMs`, up to the tick that caused the line logged at `lineMs`. */
function ticksBetween(startMs: number, fromMs: number, lineMs: number): number {
  const last = Math.floor((lineMs - startMs + TICK_MS - MAX_LATE_MS) / TICK_MS)
  return last - Math.floor((fromMs - startMs) / TICK_MS)
}

/**
 * Returns true if, with this ticker start, the boot's first campaign is within the recorded timeout
 * bounds.
 */
function fitsFirstCampaign(
  { timeouts = [], fastForward = [] }: BootRandom,
  startMs: number,
): boolean {
  const first = timeouts.findLast(({ t_ms: atMs }) => atMs <= startMs + TICK_MS)
  if (first?.campaign_ms === undefined || first.timeout_ms === undefined) return true
  const { campaign_ms: campaignMs, timeout_ms: bounds } = first
  const skipped = fastForward
    .filter(({ t_ms: atMs }) => atMs <= campaignMs)
    .reduce((total, { ticks }) => total + ticks, 0)
  const ticks = ticksBetween(startMs, startMs, campaignMs) + skipped
  return isWithin(ticks, bounds)
}

function isWithin(ticks: number, { min, max }: NonNullable<TimeoutDraw['timeout_ms']>): boolean {
  return ticks >= min / TICK_MS && ticks <= max / TICK_MS
}

/**
 * Returns the tick phase, relative to `startMs`, that minimizes the total logging delay of all
 * campaigns.
 */
function phase({ timeouts = [] }: BootRandom, startMs: number): number {
  const phases = timeouts.flatMap(({ campaign_ms: campaignMs }) =>
    campaignMs === undefined ? [] : [phaseAfter(startMs, campaignMs)],
  )
  const [best = 0] = phases
    .map((candidate) => ({
      candidate,
      delay: sum(phases.map((other) => phaseAfter(candidate, other))),
    }))
    .sort((a, b) => a.delay - b.delay || a.candidate - b.candidate)
    .map(({ candidate }) => candidate)
  return best
}

/** Returns `toMs - fromMs` modulo the tick interval. */
function phaseAfter(fromMs: number, toMs: number): number {
  return (((toMs - fromMs) % TICK_MS) + TICK_MS) % TICK_MS
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}

/**
 * Returns the election timeout, in ticks, that makes a member campaign at the recorded time if
 * drawn now. Returns undefined if that is out of bounds, which means the timer was reset in
 * between, for example by a heartbeat.
 */
export function ticksUntilCampaign(
  { campaign_ms: campaignMs, timeout_ms: bounds }: TimeoutDraw,
  startMs: number,
  nowMs: number,
): number | undefined {
  if (campaignMs === undefined || bounds === undefined) return undefined
  const ticks = ticksBetween(startMs, nowMs, campaignMs)
  return isWithin(ticks, bounds) ? ticks : undefined
}
