import type { BootRandom, TimeoutDraw } from './recording.ts'

const TICK_MS = 100

/** A line about a tick is printed at it or later, by less than this. */
const MAX_LATE_MS = 75

/**
 * When the ticker of a recorded process began, in milliseconds: elections begin at ticks, so the
 * recorded ones give away when those are, and the first of them how many there had been. That is
 * right after Raft's first line, which may have arrived late in the first second of a recording.
 */
export function tickerStart(boot: BootRandom, raftStartMs: number): number {
  const afterMs = phase(boot, raftStartMs)
  const later = raftStartMs + afterMs
  const earlier = later - TICK_MS
  const nearest = afterMs > TICK_MS - MAX_LATE_MS ? [earlier, later] : [later, earlier]
  return nearest.find((startMs) => fitsFirst(boot, startMs)) ?? nearest[0] ?? later
}

/** Ticks that come after one time and until another, which is that of a line about a tick. */
function ticksBetween(startMs: number, fromMs: number, lineMs: number): number {
  const last = Math.floor((lineMs - startMs + TICK_MS - MAX_LATE_MS) / TICK_MS)
  return last - Math.floor((fromMs - startMs) / TICK_MS)
}

/** Whether a member that stood before it ever heard of another did so after a timeout as recorded. */
function fitsFirst({ timeouts = [], fastForward = [] }: BootRandom, startMs: number): boolean {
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

/** From a time to the tick that makes all lines about ticks least late. */
function phase({ timeouts = [] }: BootRandom, startMs: number): number {
  const phases = timeouts.flatMap(({ campaign_ms: campaignMs }) =>
    campaignMs === undefined ? [] : [phaseAfter(startMs, campaignMs)],
  )
  const [best = 0] = phases
    .map((one) => ({ one, late: sum(phases.map((other) => phaseAfter(one, other))) }))
    .sort((a, b) => a.late - b.late || a.one - b.one)
    .map(({ one }) => one)
  return best
}

/** From a time to the next one that is whole ticks away from another. */
function phaseAfter(fromMs: number, toMs: number): number {
  return (((toMs - fromMs) % TICK_MS) + TICK_MS) % TICK_MS
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}

/**
 * The election timeout, in ticks, that lets a member stand at the recorded time when it is drawn now
 * and nothing puts the election off; undefined when something did, as a leader does.
 */
export function ticksUntilStanding(
  { campaign_ms: campaignMs, timeout_ms: bounds }: TimeoutDraw,
  startMs: number,
  nowMs: number,
): number | undefined {
  if (campaignMs === undefined || bounds === undefined) return undefined
  const ticks = ticksBetween(startMs, nowMs, campaignMs)
  return isWithin(ticks, bounds) ? ticks : undefined
}
