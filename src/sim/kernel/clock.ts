import { assert } from '../../base/assert.ts'
import type { Micros, SimTime } from '../../base/time.ts'

const MILLION = 1_000_000

/** A machine's wall clock and monotonic clock, relative to true (virtual) time. Immutable. */
export interface MachineClock {
  /** Rate of the wall clock relative to true time, in parts per million; -100000 to 100000. */
  readonly driftPpm: number
  /** The true time at which this drift took effect. */
  readonly sinceUs: SimTime
  /** The monotonic clock at `sinceUs`. */
  readonly monotonicUs: Micros
  /** The wall clock at `sinceUs`, relative to the start of the run. */
  readonly wallUs: Micros
}

/** A clock without skew or drift. */
export const TRUE_CLOCK: MachineClock = { driftPpm: 0, sinceUs: 0, monotonicUs: 0, wallUs: 0 }

/**
 * The drift of the monotonic clock, and thus of timers, truncated to multiples of 1000 ppm.
 *
 * Quartz drifts by tens of ppm. That accumulates in timestamps, but within a timeout it is less
 * than network jitter. Ignoring it keeps an idle cluster periodic, which fast-forwarding requires;
 * see docs/internals/fast-forward.md.
 */
const timerDrift = ({ driftPpm }: MachineClock): number => driftPpm - (driftPpm % 1000)

/** Returns the monotonic clock at true time `now`, which must not precede `clock.sinceUs`. */
export function monotonicAt(clock: MachineClock, now: SimTime): Micros {
  return clock.monotonicUs + toMonotonicDelay(clock, sinceSkew(clock, now))
}

function sinceSkew({ sinceUs }: MachineClock, now: SimTime): Micros {
  assert(now >= sinceUs, 'a clock must not be read before its last adjustment')
  return now - sinceUs
}

/**
 * Returns the wall clock in microseconds since the Unix epoch.
 *
 * @param startUs The true wall-clock time at the start of the run.
 */
export function wallClockAt(clock: MachineClock, now: SimTime, startUs: Micros): Micros {
  return startUs + clock.wallUs + applyDrift(sinceSkew(clock, now), clock.driftPpm)
}

/**
 * Steps the wall clock by `byUs` and sets the drift of both clocks from `now` on. The monotonic
 * clock never jumps.
 *
 * @param driftPpm The new absolute drift; -100000 to 100000.
 */
export function adjustClock(
  clock: MachineClock,
  now: SimTime,
  byUs: Micros,
  driftPpm: number,
): MachineClock {
  assert(
    Number.isInteger(driftPpm) && Math.abs(driftPpm) <= 100_000,
    'clock drift must be an integer within 100000 ppm',
  )
  return {
    driftPpm,
    sinceUs: now,
    monotonicUs: monotonicAt(clock, now),
    wallUs: wallClockAt(clock, now, byUs),
  }
}

/**
 * Converts a delay on the monotonic clock to true time. Rounds up, so that a timer never fires
 * early. A negative delay becomes 0.
 */
export function toTrueDelay(clock: MachineClock, delay: Micros): Micros {
  const drift = timerDrift(clock)
  if (delay <= 0) return 0
  if (drift === 0) return delay
  // Divide first: delay * 10^6 exceeds the safe integer range after 2.5 hours.
  const rate = MILLION + drift
  const rest = delay % rate
  return ((delay - rest) / rate) * MILLION + Math.ceil((rest * MILLION) / rate)
}

/** Converts a duration in true time to the monotonic clock, rounding down. */
export function toMonotonicDelay(clock: MachineClock, duration: Micros): Micros {
  return applyDrift(duration, timerDrift(clock))
}

/** Scales a duration by a drift, rounding down. */
function applyDrift(duration: Micros, driftPpm: number): Micros {
  if (driftPpm === 0) return duration
  const rest = duration % MILLION
  const whole = (duration - rest) / MILLION
  return duration + whole * driftPpm + Math.floor((rest * driftPpm) / MILLION)
}
