import type { SimTime } from '../../base/time.ts'

/** A machine's clock as the events of a run tell it. */
export class MachineClock {
  /** When its drift was last another one. */
  private since: SimTime = 0
  private driftPpm = 0
  /** What it had drifted by then, in microseconds. */
  private drifted = 0
  private setAhead = 0

  /** Takes a change: the clock jumps, and drifts otherwise from now on. */
  skew(now: SimTime, byUs: number, driftPpm: number): void {
    this.drifted = this.driftAt(now)
    this.since = now
    this.driftPpm = driftPpm
    this.setAhead += byUs
  }

  /** What its monotonic clock shows. */
  monotonic(now: SimTime): SimTime {
    return now + Math.round(this.driftAt(now))
  }

  /** How far its wall clock is from the true one. */
  aheadAt(now: SimTime): number {
    return this.setAhead + Math.round(this.driftAt(now))
  }

  /**
   * True microseconds in which the clock goes so far.
   *
   * Departure: a timer that is set already does not feel a change of the drift.
   */
  trueSpan(span: SimTime): SimTime {
    return Math.round((span * 1_000_000) / (1_000_000 + this.driftPpm))
  }

  private driftAt(now: SimTime): number {
    return this.drifted + ((now - this.since) * this.driftPpm) / 1_000_000
  }
}
