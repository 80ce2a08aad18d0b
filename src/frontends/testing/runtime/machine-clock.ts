import type { SimTime } from '../../../base/time.ts'

/** Tracks the skew and drift of a machine's clock from `clock.skewed` events. */
export class MachineClock {
  /** Time of the last change of the drift rate. */
  private since: SimTime = 0
  private driftPpm = 0
  /** Drift accumulated before `since`, in microseconds. */
  private accumulatedDriftUs = 0
  private offsetUs = 0

  /** Steps the wall clock by `byUs` and sets a new drift rate. */
  skew(now: SimTime, byUs: number, driftPpm: number): void {
    this.accumulatedDriftUs = this.driftAt(now)
    this.since = now
    this.driftPpm = driftPpm
    this.offsetUs += byUs
  }

  /** Returns the reading of the monotonic clock, which drifts but never steps. */
  monotonic(now: SimTime): SimTime {
    return now + Math.round(this.driftAt(now))
  }

  /** Returns how far the wall clock is ahead of virtual time, in microseconds. */
  offsetAt(now: SimTime): number {
    return this.offsetUs + Math.round(this.driftAt(now))
  }

  /**
   * Converts a duration on this clock to virtual time.
   * Departure: a timer that is already set is not affected by a later change of the drift rate.
   */
  toVirtualDuration(duration: SimTime): SimTime {
    return Math.round((duration * 1_000_000) / (1_000_000 + this.driftPpm))
  }

  private driftAt(now: SimTime): number {
    return this.accumulatedDriftUs + ((now - this.since) * this.driftPpm) / 1_000_000
  }
}
