/** Tracks the conditions that stop a job early: `--max-time`, `--bail` and interruption. */
export class JobLimits {
  private readonly deadline: number
  private readonly maxFailures: number
  private failures = 0
  private interrupted = false

  /**
   * @param maxTimeMs Real time after which no new run starts.
   * @param bail Number of failures after which the job stops.
   */
  constructor({
    maxTimeMs = Infinity,
    bail = Infinity,
  }: { maxTimeMs?: number; bail?: number } = {}) {
    this.deadline = Date.now() + maxTimeMs
    this.maxFailures = bail
  }

  /**
   * Whether the job was interrupted or reached the failure limit. Runs in progress are abandoned.
   */
  get isAborted(): boolean {
    return this.interrupted || this.hasBailed
  }

  /** Whether the `--bail` limit has been reached. */
  get hasBailed(): boolean {
    return this.failures >= this.maxFailures
  }

  /** Whether no new run may start. */
  get shouldStop(): boolean {
    return this.isAborted || Date.now() >= this.deadline
  }

  get isInterrupted(): boolean {
    return this.interrupted
  }

  /** Time until the deadline. Infinity if there is none. */
  get remainingMs(): number {
    return Math.max(0, this.deadline - Date.now())
  }

  interrupt(): void {
    this.interrupted = true
  }

  countFailure(): void {
    this.failures += 1
  }
}
