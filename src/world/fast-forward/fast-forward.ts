// Fast-forwarding skips idle periods. It changes how long a run takes, never its result.
//
// An idle cluster is periodic: its timers recur, and `Core` rewinds the PRNG after each idle round.
// A checkpoint is taken at the end of each round (checkpoint.ts). If three equally spaced
// checkpoints differ only in clocks and counters that grew linearly, they form a cycle (cycle.ts).
// The state is then extrapolated over many cycles (steady-state.ts), and the events of those cycles
// are added to the trace (repeat-events.ts). Anything that does not fit a cycle is executed
// normally.

import { AppendOnlyList } from '../../base/append-only-list.ts'
import { minutes, type SimTime } from '../../base/time.ts'
import type { Core } from '../core.ts'
import type { EventTemplates } from '../event-template.ts'
import { type RoundCheckpoint, takeCheckpoint } from './checkpoint.ts'
import { type Cycle, findCycle, skipCycles } from './cycle.ts'

/** Limits how far a fast-forward may go. */
export interface FastForwardBounds {
  /** The latest time to skip to. */
  readonly until: SimTime
  /** Returns whether an event of this kind could stop the run. Such events are never skipped. */
  readonly mayEnd: (kind: string) => boolean
}

/** Shorter periods are executed normally: they are cheap, and their packets remain available. */
const MIN_IDLE_US = minutes(5)
/** Enough checkpoints to detect a cycle of 20 rounds. */
const MAX_CHECKPOINTS = 40
/**
 * Skip cycle detection if the queue size changed by more than this in a round, e.g. because of
 * packets to a dead machine.
 */
const MAX_QUEUE_CHANGE = 64
/**
 * Maximum credit, in detection attempts (one per round). A world may need many rounds to settle.
 */
const MAX_CREDIT = 128
/** Executing this many events per machine costs ten times as much as one detection attempt. */
const EVENTS_PER_ATTEMPT = 200

/**
 * Detects cycles at the end of idle rounds and skips them.
 *
 * Some worlds never become periodic, so detection is rate-limited: handled events, including
 * skipped ones, earn credit for attempts. Detection therefore takes at most a tenth of the run
 * time.
 */
export class FastForwarder {
  private checkpoints: RoundCheckpoint[] = []
  /** Remaining detection attempts, and the event count at which they were last topped up. */
  private credit = MAX_CREDIT
  private handled = 0
  /** Whether detection is suspended until there is enough credit to find a long cycle. */
  private isSuspended = false
  /** Queue size at the end of the previous round. */
  private pending = 0

  /** Handles the end of an idle round, and fast-forwards if a cycle is found. */
  endRound(core: Core, bounds: FastForwardBounds): void {
    const isWorthwhile = bounds.until - core.now >= MIN_IDLE_US
    const isSettled = Math.abs(core.queue.size - this.pending) <= MAX_QUEUE_CHANGE
    this.pending = core.queue.size
    if (isWorthwhile && isSettled && this.updateCredit(core)) this.trySkip(core, bounds)
  }

  /** Discards the checkpoints after new activity. */
  reset(core: Core): void {
    this.checkpoints = []
    core.templates = null
  }

  private updateCredit(core: Core): boolean {
    const earned = (core.handled - this.handled) / (EVENTS_PER_ATTEMPT * core.machines.length)
    this.handled = core.handled
    this.credit = Math.min(MAX_CREDIT, this.credit + earned)
    if (this.isSuspended) this.isSuspended = this.credit < MAX_CHECKPOINTS
    else if (this.credit < 1) {
      this.isSuspended = true
      this.reset(core)
    }
    return !this.isSuspended
  }

  private trySkip(core: Core, bounds: FastForwardBounds): void {
    this.credit -= 1
    core.templates ??= new AppendOnlyList(core.seq + 1)
    const now = takeCheckpoint(core)
    const cycle = findCycle(this.checkpoints, now, core.templates)
    const times = cycle === undefined ? 0 : timesWithin(cycle, bounds, core.templates)
    if (cycle !== undefined && times > 0) {
      skipCycles(core, cycle, times, core.templates)
      // Keep the checkpoints up to the start of this cycle, since a longer cycle may start there
      // too.
      this.checkpoints.splice(this.checkpoints.indexOf(cycle.first) + 1)
      return
    }
    this.checkpoints.push(now)
    if (this.checkpoints.length > MAX_CHECKPOINTS) this.checkpoints.shift()
  }
}

function timesWithin(cycle: Cycle, bounds: FastForwardBounds, templates: EventTemplates): number {
  const { before, now, lengthUs, times } = cycle
  const { until, mayEnd } = bounds
  const cycleEvents = templates.slice(
    templates.next - (now.counts.recorded - before.counts.recorded),
    templates.next,
  )
  if (cycleEvents.some(({ event }) => mayEnd(event.kind))) return 0
  return Math.min(times, Math.floor((until - now.at) / lengthUs))
}
