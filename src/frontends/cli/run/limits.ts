/** When a job of many runs ends early: nothing is begun afterwards. */
export class JobLimits {
  private readonly deadline: number
  private readonly most: number
  private failures = 0
  private isCalled = false
  private readonly listeners = new Set<() => void>()

  /**
   * @param forMs Real time, in milliseconds, for which runs are begun.
   * @param bail Failures after which the job ends.
   */
  constructor({ forMs = Infinity, bail = Infinity }: { forMs?: number; bail?: number } = {}) {
    this.deadline = Date.now() + forMs
    this.most = bail
  }

  /** Whether the job was ended before its time: from outside, or by too many failures. */
  get isEnded(): boolean {
    return this.isCalled || this.isBailed
  }

  /** Whether there were as many failures as anybody wants to hear of. */
  get isBailed(): boolean {
    return this.failures >= this.most
  }

  /** Whether no further run is to begin. */
  get isOver(): boolean {
    return this.isEnded || Date.now() >= this.deadline
  }

  /** Whether somebody outside has ended it. */
  get isInterrupted(): boolean {
    return this.isCalled
  }

  /** Milliseconds that are left; infinite without a limit. */
  get leftMs(): number {
    return Math.max(0, this.deadline - Date.now())
  }

  /** Somebody outside wants an end. */
  interrupt(): void {
    this.isCalled = true
    this.tell()
  }

  /** A run was not as it should be. */
  countFailure(): void {
    this.failures += 1
    if (this.isEnded) this.tell()
  }

  /** Calls back when the job is ended before its time; until the function that it gives is called. */
  onEnd(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  private tell(): void {
    for (const listener of [...this.listeners]) listener()
  }
}
