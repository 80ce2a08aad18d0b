import { assert } from '../../base/assert.ts'
import type { Micros, SimTime } from '../../base/time.ts'

const MILLION = 1_000_000

/** Both clocks of a machine. Plain data: a changed clock is a new value. */
export interface MachineClock {
  /** How much faster than true time the wall clock runs, in parts per million; -100000..100000. */
  readonly driftPpm: number
  /** True time from which this drift holds. */
  readonly sinceUs: SimTime
  /** What the monotonic clock showed then. */
  readonly monotonicUs: Micros
  /** How long after the start of the run the wall clock was then. */
  readonly wallUs: Micros
}

/** A clock that shows true time, from the start of the run on. */
export const TRUE_CLOCK: MachineClock = { driftPpm: 0, sinceUs: 0, monotonicUs: 0, wallUs: 0 }

/**
 * How much faster the monotonic clock runs, and with it all timers: by whole thousandths.
 *
 * Quartz is wrong by some ten parts per million. In dates that adds up; in a timeout it is less than what the
 * network takes now and then. A cluster whose timers keep in step all the same repeats itself, see docs/internals/fast-forward.md.
 */
const timerDrift = ({ driftPpm }: MachineClock): number => driftPpm - (driftPpm % 1000)

/** What the monotonic clock shows at a true time not before the last `skew`. */
export function monotonicAt(clock: MachineClock, now: SimTime): Micros {
  return clock.monotonicUs + monotonicDelay(clock, sinceSkew(clock, now))
}

function sinceSkew({ sinceUs }: MachineClock, now: SimTime): Micros {
  assert(now >= sinceUs, 'a clock is read forwards')
  return now - sinceUs
}

/**
 * What the wall clock shows, in microseconds since 1970.
 *
 * @param startUs True wall-clock time of the start of the run.
 */
export function wallClockAt(clock: MachineClock, now: SimTime, startUs: Micros): Micros {
  return startUs + clock.wallUs + advance(sinceSkew(clock, now), clock.driftPpm)
}

/**
 * The clock after someone sets it: the wall clock jumps by `byUs`, and from `now` on both clocks
 * run with the given drift, the monotonic one in whole thousandths. It never jumps.
 *
 * @param driftPpm The new drift, not a change of it; -100000..100000.
 */
export function skew(
  clock: MachineClock,
  now: SimTime,
  byUs: Micros,
  driftPpm: number,
): MachineClock {
  assert(Number.isInteger(driftPpm) && Math.abs(driftPpm) <= 100_000, 'a drift is at most 10 %')
  return {
    driftPpm,
    sinceUs: now,
    monotonicUs: monotonicAt(clock, now),
    wallUs: wallClockAt(clock, now, byUs),
  }
}

/**
 * How long a delay on the machine's monotonic clock lasts in true time, rounded up: afterwards that
 * clock has certainly advanced by the delay. Whole microseconds, at least 0; a longer delay never
 * lasts shorter. A negative delay gives 0.
 */
export function trueDelay(clock: MachineClock, delay: Micros): Micros {
  const drift = timerDrift(clock)
  if (delay <= 0) return 0
  if (drift === 0) return delay
  // Split before multiplying: delay * 10^6 would leave the exact integers after 2.5 hours.
  const rate = MILLION + drift
  const rest = delay % rate
  return ((delay - rest) / rate) * MILLION + Math.ceil((rest * MILLION) / rate)
}

/** How far the monotonic clock advances in a span of true time, rounded down. */
export function monotonicDelay(clock: MachineClock, span: Micros): Micros {
  return advance(span, timerDrift(clock))
}

/** How far a clock with a drift advances in a span of true time, rounded down. */
function advance(span: Micros, driftPpm: number): Micros {
  if (driftPpm === 0) return span
  const rest = span % MILLION
  const whole = (span - rest) / MILLION
  return span + whole * driftPpm + Math.floor((rest * driftPpm) / MILLION)
}
