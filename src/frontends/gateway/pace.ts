import type { SimTime } from '../../base/time.ts'
import type { Session } from './session.ts'

/** How virtual time follows real time. */
export type Pace =
  /** `factor` virtual seconds pass in a real one; 1 is real time. */
  | { readonly kind: 'scaled'; readonly factor: number }
  /** Time passes only while an outside request is answered, and on wish. */
  | { readonly kind: 'manual' }

/** As `--pace` takes it. */
export function sayPace(pace: Pace): string {
  if (pace.kind === 'manual') return 'manual'
  return pace.factor === 1 ? 'real' : String(pace.factor)
}

/** Events handled in one go; then sockets have their turn. */
const EVENTS_IN_ONE_GO = 5_000
/** The longest sleep: faults and ports may change without a request. */
const MAX_SLEEP_MS = 200
/** Further behind than this the world does not catch up: it would only fall back further. */
const MAX_BEHIND_US = 2_000_000

/** Lets the time of a session pass beside the real one. With the manual pace it does nothing. */
export class Ticker {
  private readonly session: Session
  private readonly factor: number
  /** Called after time has passed. */
  private readonly onPassed: () => void
  private timer: NodeJS.Timeout | undefined
  private isSoon = false
  private isStopped = false
  /** Virtual time at the real time 0 of `performance.now()`. */
  private offsetUs = 0

  constructor(session: Session, pace: Pace, onPassed: () => void) {
    this.session = session
    this.factor = pace.kind === 'scaled' ? pace.factor : 0
    this.onPassed = onPassed
    this.anchor()
  }

  /** Virtual time that belongs to this moment; the world's own with the manual pace. */
  get presentUs(): SimTime {
    const { now } = this.session.run
    if (this.factor === 0) return now
    return Math.max(now, Math.floor(performance.now() * 1000 * this.factor + this.offsetUs))
  }

  /** Begins to follow real time from here: at the start, and after the world was exchanged. */
  anchor(): void {
    this.offsetUs = this.session.run.now - performance.now() * 1000 * this.factor
    this.kick()
  }

  /** Something was planned: the world goes on as soon as the requests at hand are read. */
  kick(): void {
    if (this.factor === 0 || this.isStopped || this.isSoon) return
    this.isSoon = true
    clearTimeout(this.timer)
    setImmediate(this.pass)
  }

  /** Ends for good. */
  stop(): void {
    this.isStopped = true
    clearTimeout(this.timer)
  }

  private readonly pass = (): void => {
    this.isSoon = false
    if (this.isStopped) return
    const { run } = this.session
    const end = this.session.letPass(() => {
      return run.runUntil(this.presentUs, { maxEvents: EVENTS_IN_ONE_GO })
    })
    this.onPassed()
    if (end.kind === 'budget-spent') {
      if (this.presentUs - run.now > MAX_BEHIND_US) this.anchor()
      else this.kick()
      return
    }
    const sleepMs = (run.nextEventAt - this.presentUs) / 1000 / this.factor
    this.timer = setTimeout(this.pass, Math.min(Math.max(sleepMs, 0), MAX_SLEEP_MS))
  }
}
