import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import type { Session } from './session.ts'

/** The speed of virtual time relative to real time. */
export type Speed =
  /** `factor` virtual seconds pass per real second. */
  | { readonly kind: 'scaled'; readonly factor: number }
  /** Time advances only to serve a request or a step, or through `POST /_sim/advance`. */
  | { readonly kind: 'manual' }

/** The simulation cannot keep up with higher speeds. */
export const MAX_SPEED_FACTOR = 10_000

/** @throws {SimError} SERVE_BAD_OPTION unless `speed` is "real", "manual" or a factor. */
export function toSpeed(speed: unknown): Speed {
  if (speed === 'manual') return { kind: 'manual' }
  const factor = speed === 'real' ? 1 : speed
  if (typeof factor === 'number' && factor > 0 && factor <= MAX_SPEED_FACTOR)
    return { kind: 'scaled', factor }
  return throwIssue({
    code: 'SERVE_BAD_OPTION',
    message: `Invalid speed ${String(speed).slice(0, 60)}.`,
    hint: `Use "manual", or a factor up to ${MAX_SPEED_FACTOR}.`,
  })
}

/** Formats a speed as a value of `--speed`. */
export function formatSpeed(speed: Speed): string {
  if (speed.kind === 'manual') return 'manual'
  return speed.factor === 1 ? 'real' : String(speed.factor)
}

/** Events to process before yielding to the event loop. */
const MAX_EVENTS_PER_TICK = 5_000
/** Maximum sleep between ticks, since faults and ports can change without a request. */
const MAX_SLEEP_MS = 200
/** If the simulation falls further behind real time than this, it stops trying to catch up. */
const MAX_LAG_US = 2_000_000

/** Advances a session's virtual time in step with real time. Does nothing at manual speed. */
export class Ticker {
  private readonly session: Session
  private factor = 0
  /** Called after each tick. */
  private readonly onTick: () => void
  private timer: NodeJS.Timeout | undefined
  /** True after `kick` has scheduled a tick, until that tick runs. */
  isTickScheduled = false
  private isStopped = false
  /** The virtual time that corresponds to `performance.now() === 0`. */
  private offsetUs = Number.NEGATIVE_INFINITY

  constructor(session: Session, onTick: () => void) {
    this.session = session
    this.onTick = onTick
  }

  /**
   * The virtual time that corresponds to the current real time. At manual speed, the simulation's
   * current time.
   */
  get presentUs(): SimTime {
    const { now } = this.session.run
    if (this.factor === 0) return now
    return Math.max(now, Math.floor(performance.now() * 1000 * this.factor + this.offsetUs))
  }

  /** Continues from the current virtual time at another speed. The first call starts the ticker. */
  setSpeed(speed: Speed): void {
    this.factor = speed.kind === 'scaled' ? speed.factor : 0
    clearTimeout(this.timer)
    this.anchor()
  }

  /** Aligns the current virtual time with the current real time. */
  anchor(): void {
    this.offsetUs = this.session.run.now - performance.now() * 1000 * this.factor
    this.kick()
  }

  /** Schedules a tick for when pending socket input has been read. */
  kick(): void {
    if (this.factor === 0 || this.isStopped || this.isTickScheduled) return
    this.isTickScheduled = true
    clearTimeout(this.timer)
    setImmediate(this.tick)
  }

  /** Stops the ticker permanently. */
  stop(): void {
    this.isStopped = true
    clearTimeout(this.timer)
  }

  private readonly tick = (): void => {
    this.isTickScheduled = false
    if (this.isStopped || this.factor === 0) return
    const { run } = this.session
    const end = this.session.runTo(this.presentUs, { maxEvents: MAX_EVENTS_PER_TICK })
    this.onTick()
    if (end.kind === 'max-events') {
      if (this.presentUs - run.now > MAX_LAG_US) this.anchor()
      else this.kick()
      return
    }
    const sleepMs = (run.world.nextEventAt - this.presentUs) / 1000 / this.factor
    this.timer = setTimeout(this.tick, Math.min(Math.max(sleepMs, 0), MAX_SLEEP_MS))
  }
}
