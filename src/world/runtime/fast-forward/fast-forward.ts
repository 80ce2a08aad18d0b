import { GrowingList } from '../../../base/append-only-list.ts'
import { minutes, type SimTime } from '../../../base/time.ts'
import type { Core } from '../core.ts'
import type { Notes } from '../event-template.ts'
import { type Landmark, landmarkOf } from './checkpoint.ts'
import { type Cycle, findCycle, repeat } from './cycle.ts'

/** How far a leap may go. */
export interface Horizon {
  /** It ends here at the latest. */
  readonly until: SimTime
  /** Whether the run may end with an event of a kind: then it has to be lived through. */
  readonly mayEnd: (kind: string) => boolean
}

/** Shorter times are lived through: they cost little, and each packet can be looked at afterwards. */
const LEAST_US = minutes(5)
/** Ends of rounds that are kept in mind: enough for a cycle of twenty rounds. */
const MAX_LANDMARKS = 40
/** When more has come or gone in a round, such as packets for a machine that is gone, it is no time to look. */
const MAX_CHANGED = 64
/** Most looks that can be had in advance, one a round: a world may need a while to settle. */
const MAX_LOOKS = 128
/** For each machine: living through so many events costs ten times as much as a look. */
const EVENTS_PER_LOOK = 200

/**
 * Lets quiet times pass at once.
 *
 * While nothing new happens a cluster repeats itself: timers come round, and so does chance. The ends of
 * rounds are kept in mind. When three of them, equally far apart, differ in nothing but clocks and counters
 * that grew evenly, the next ones differ by the same, and what is told in between does, too. Whatever does
 * not fit is lived through: a leap changes how long a run takes, never what it leads to.
 *
 * Where something new is said again and again, or nothing ever repeats itself, looking would be in vain for
 * ever. So looks are earned by events, those of a leap included: they cost a tenth of the run at most.
 */
export class QuietTimes {
  private trail: Landmark[] = []
  /** Looks that are earned, and the events that were handled until then. */
  private looks = MAX_LOOKS
  private handled = 0
  /** Looks are saved up until they are enough for a long cycle. */
  private isSaving = false
  /** How much was pending at the end of the last round. */
  private pending = 0

  /** A quiet round has ended: leaps ahead if the world repeats itself. */
  endRound(core: Core, horizon: Horizon): void {
    const isWorthwhile = horizon.until - core.now >= LEAST_US
    const isSettled = Math.abs(core.queue.size - this.pending) <= MAX_CHANGED
    this.pending = core.queue.size
    if (isWorthwhile && isSettled && this.hasLooks(core)) this.look(core, horizon)
  }

  /** Something new has happened. */
  beginAnew(core: Core): void {
    this.trail = []
    core.notes = null
  }

  private hasLooks(core: Core): boolean {
    const earned = (core.handled - this.handled) / (EVENTS_PER_LOOK * core.machines.length)
    this.handled = core.handled
    this.looks = Math.min(MAX_LOOKS, this.looks + earned)
    if (this.isSaving) this.isSaving = this.looks < MAX_LANDMARKS
    else if (this.looks < 1) {
      this.isSaving = true
      this.beginAnew(core)
    }
    return !this.isSaving
  }

  private look(core: Core, horizon: Horizon): void {
    this.looks -= 1
    core.notes ??= new GrowingList(core.seq + 1)
    const now = landmarkOf(core)
    const cycle = findCycle(this.trail, now, core.notes)
    const times = cycle === undefined ? 0 : timesWithin(cycle, horizon, core.notes)
    if (cycle !== undefined && times > 0) {
      repeat(core, cycle, times, core.notes)
      // A longer cycle may begin where this one did; the rest of it has served.
      this.trail.splice(this.trail.indexOf(cycle.first) + 1)
      return
    }
    this.trail.push(now)
    if (this.trail.length > MAX_LANDMARKS) this.trail.shift()
  }
}

function timesWithin(cycle: Cycle, horizon: Horizon, notes: Notes): number {
  const { before, now, lengthUs, times } = cycle
  const { until, mayEnd } = horizon
  const told = notes.slice(notes.next - (now.counts.told - before.counts.told), notes.next)
  if (told.some(({ event }) => mayEnd(event.kind))) return 0
  return Math.min(times, Math.floor((until - now.at) / lengthUs))
}
