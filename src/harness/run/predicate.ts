/**
 * Wraps a user's predicate and defers its exception, so that the run loop never stops in the middle
 * of an event.
 */
export class Predicate {
  /** True if only an event listener can make the predicate true. See `SimulationLimits`. */
  readonly isEventDriven: boolean
  private readonly predicate: () => boolean
  private thrown: { readonly value: unknown } | undefined

  constructor(predicate: () => boolean, isEventDriven: boolean) {
    this.isEventDriven = isEventDriven
    this.predicate = predicate
  }

  /** True if the predicate has thrown. */
  get failed(): boolean {
    return this.thrown !== undefined
  }

  /** Calls the predicate. Returns false if it throws. */
  holds(): boolean {
    try {
      return this.predicate()
    } catch (value) {
      this.thrown = { value }
      return false
    }
  }

  /** Throws the deferred exception, if any. */
  rethrow(): void {
    if (this.thrown !== undefined) throw this.thrown.value
  }
}
