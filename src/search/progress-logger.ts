import { formatDuration } from '../base/text/duration.ts'
import { formatShare } from '../base/text/format-count.ts'

/** Often enough to show in a CI log that the job is still running. */
export const LOG_INTERVAL_MS = 10_000

export interface ProgressOptions {
  /** Number of planned runs, or Infinity. */
  readonly total: number
  readonly write: (line: string) => unknown
  /** Returns the wall-clock time in milliseconds. */
  readonly now: () => number
  /** Returns the time until the job's deadline, or Infinity if there is none. */
  readonly remainingMs: () => number
}

/**
 * Logs a progress line periodically. For outputs such as CI logs, where a line cannot be redrawn.
 */
export class ProgressLogger {
  private readonly options: ProgressOptions
  private readonly startedAt: number
  private lastLoggedAt: number
  private completed = 0

  constructor(options: ProgressOptions) {
    this.options = options
    this.startedAt = options.now()
    this.lastLoggedAt = this.startedAt
  }

  /** Records one finished run. */
  recordRun(): void {
    const { write, now, remainingMs } = this.options
    this.completed += 1
    // A search that has tested nothing goes on beyond its planned runs.
    const total = this.completed > this.options.total ? Infinity : this.options.total
    const at = now()
    if (at - this.lastLoggedAt < LOG_INTERVAL_MS || this.completed === total) return
    this.lastLoggedAt = at
    const rate = (this.completed * 1000) / (at - this.startedAt)
    const seconds = Math.min((total - this.completed) / rate, remainingMs() / 1000)
    const left =
      seconds === Infinity ? '' : `, ${formatDuration(Math.ceil(seconds) * 1_000_000)} left`
    write(`${formatShare(this.completed, total)} runs, ${rate.toFixed(1)} per second${left}\n`)
  }
}
