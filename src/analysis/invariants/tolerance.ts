// Measures how long a state has been wrong without interruption.
//
// The owner of a timer calls `observe` whenever the state may have changed, and also at `dueAt`,
// because a stuck system may have no event then. `TimeControl` stops the world at that time. It also
// skips only cycles that began after `since`, so a state that is wrong for part of each cycle is not
// taken for one that stays wrong.

import { type Micros, type SimTime, seconds } from '../../base/time.ts'
import type { Measurement } from './margin.ts'

/** The least time that a cluster gets to recover once its faults have ended. */
export const MIN_RECOVERY_US = seconds(60)

/** An interval in which a state was wrong for longer than its tolerance. */
export interface Overrun {
  readonly since: SimTime
  readonly lengthUs: Micros
  readonly toleranceUs: Micros
  /** True if the state is still wrong, so that the length is a lower bound. */
  readonly isOngoing: boolean
}

export class ToleranceTimer {
  /** When the state became wrong. Undefined while it is right. */
  since: SimTime | undefined
  /** The lowest tolerance that the state would have met so far. */
  private neededUs: Micros = 0
  private isExceeded = false
  private readonly toleranceUs: Micros

  constructor(toleranceUs: Micros) {
    this.toleranceUs = toleranceUs
  }

  /** The first time at which the current interval is too long. Infinity if that is not ahead. */
  get dueAt(): SimTime {
    if (this.since === undefined || this.isExceeded) return Number.POSITIVE_INFINITY
    return this.since + this.toleranceUs + 1
  }

  /** Returns the current interval from when it is too long, up to and including the call that ends it. */
  observe(now: SimTime, isWrong: boolean): Overrun | undefined {
    const { since = now, toleranceUs } = this
    const isTooLong = this.isExceeded || (isWrong && now >= this.dueAt)
    // A state that becomes right was last wrong in the microsecond before.
    this.neededUs = Math.max(this.neededUs, now - since - (isWrong ? 0 : 1))
    this.since = isWrong ? since : undefined
    this.isExceeded = isWrong && isTooLong
    return isTooLong ? { since, lengthUs: now - since, toleranceUs, isOngoing: isWrong } : undefined
  }

  /** @param now The time up to which a state that is still wrong has lasted. Default: that of the last call. */
  measure(now = 0): Measurement {
    const value = Math.max(this.neededUs, now - (this.since ?? now))
    return { kind: 'tolerance', bound: this.toleranceUs, value, origin: 0 }
  }

  fork(): ToleranceTimer {
    return Object.assign(new ToleranceTimer(this.toleranceUs), this)
  }
}
