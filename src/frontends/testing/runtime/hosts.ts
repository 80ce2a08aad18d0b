import { MachineClock } from './machine-clock.ts'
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

  /** Calls `listener` from a scheduler task when a host has lost power. */
  onPowerOff(listener: (host: string) => void): void {
    const { scheduler } = this
    for (const kind of ['machine.crashed', 'machine.powered-off'] as const) {
      scheduler.on(kind, ({ machine }) => scheduler.after(0, () => listener(machine ?? '')))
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
