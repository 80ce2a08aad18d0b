import type { SimTime } from '../../../base/time.ts'
import type { Scheduler } from './scheduler.ts'

/**
 * Tracks the clock of each simulated host and whether the host is paused, for the application
 * processes on it.
 */
export class Hosts {
  private readonly scheduler: Scheduler
  private readonly clocks = new Map<string, MachineClock>()
  private readonly paused = new Set<string | null>()

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
    scheduler.on('machine.paused', ({ machine }) => this.paused.add(machine))
    for (const kind of ['machine.resumed', 'machine.crashed', 'machine.powered-off'] as const) {
      scheduler.on(kind, ({ machine }) => {
        if (this.paused.delete(machine)) scheduler.after(0, () => scheduler.releaseHeldTasks())
      })
    }
    scheduler.on('clock.skewed', ({ machine, t, event }) =>
      this.clockOf(machine ?? '').skew(t, event.byUs, event.driftPpm),
    )
  }

  isPaused(host: string): boolean {
    return this.paused.has(host)
  }

  clockOf(host: string): MachineClock {
    const clock = this.clocks.get(host) ?? new MachineClock()
    this.clocks.set(host, clock)
    return clock
  }

  /** Calls `listener` from a scheduler task when a host has shut down cleanly or has lost power. */
  onPowerOff(listener: (host: string, isClean: boolean) => void): void {
    const { scheduler } = this
    for (const kind of ['machine.crashed', 'machine.powered-off'] as const) {
      const isClean = kind === 'machine.powered-off'
      scheduler.on(kind, ({ machine }) =>
        scheduler.after(0, () => listener(machine ?? '', isClean)),
      )
    }
  }

  /** Calls `listener` from a scheduler task when a host may have finished booting. */
  onBoot(listener: (host: string) => void): void {
    const { scheduler } = this
    for (const kind of ['machine.powered-on', 'unit.started'] as const) {
      scheduler.on(kind, ({ machine }) => scheduler.after(0, () => listener(machine ?? '')))
    }
  }
}

/** Tracks the skew and drift of a machine's clock from `clock.skewed` events. */
class MachineClock {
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
   * See `drift-of-set-timers` in docs/fidelity.md.
   */
  toVirtualDuration(duration: SimTime): SimTime {
    return Math.round((duration * 1_000_000) / (1_000_000 + this.driftPpm))
  }

  private driftAt(now: SimTime): number {
    return this.accumulatedDriftUs + ((now - this.since) * this.driftPpm) / 1_000_000
  }
}
