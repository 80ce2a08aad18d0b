import { type Micros, minutes, ms, type SimTime, seconds } from '../../base/time.ts'

/** Retries that continue for this long are a loop. Shorter runs are not affected by this file. */
const SETTLING_US = minutes(10)
/** A retry loop counts as ended if it has made no attempt for this long. */
const MAX_GAP_US = minutes(5)
/** After an action, its consequences get fresh random values and exact delays for this long. */
const AFTER_ACTION_US = minutes(1)

/**
 * Recognizes that processes keep restarting or retrying, and makes such loops periodic. Like the
 * rewinding of the PRNG, this happens in every run, whether or not it is fast-forwarded.
 */
export class RetryLoops {
  /** When a retry timer was last set. */
  private lastRetryAt: SimTime = -MAX_GAP_US
  private readonly lastRetryByHost = new Map<number, SimTime>()
  /** From when the current series of retries counts as a loop. */
  settlesAt: SimTime = 0

  isLooping(now: SimTime): boolean {
    return now >= this.settlesAt && this.isRetrying(now)
  }

  /**
   * Notes a retry, and returns when it is due. An attempt lasts a few latencies longer than its
   * timeouts, so a loop would drift against all other timers forever. Its retries are therefore
   * moved to the nearest whole second, or to a tenth if that would change the delay by over 5%.
   */
  schedule(host: number, now: SimTime, delayUs: Micros, minDelayUs: Micros): SimTime {
    if (!this.isRetrying(now)) this.settlesAt = now + SETTLING_US
    this.lastRetryAt = now
    this.lastRetryByHost.set(host, now)
    if (!this.isLooping(now)) return now + delayUs
    const dueAt = now + delayUs
    const roundTo = (gridUs: Micros): SimTime =>
      gridUs * Math.max(Math.round(dueAt / gridUs), Math.ceil((now + minDelayUs) / gridUs))
    const second = roundTo(seconds(1))
    return Math.abs(second - dueAt) <= delayUs / 20 ? second : roundTo(ms(100))
  }

  /** Identifies how far each host is in its loop. It is equal at the start and end of a cycle. */
  phaseAt(now: SimTime): string {
    return [...this.lastRetryByHost.values()].map((at) => Math.min(now - at, MAX_GAP_US)).join()
  }

  noteAction(now: SimTime): void {
    if (this.isRetrying(now)) this.settlesAt = Math.max(this.settlesAt, now + AFTER_ACTION_US)
  }

  clone(): RetryLoops {
    return Object.assign(new RetryLoops(), this, { lastRetryByHost: new Map(this.lastRetryByHost) })
  }

  private isRetrying(now: SimTime): boolean {
    return now - this.lastRetryAt < MAX_GAP_US
  }
}
