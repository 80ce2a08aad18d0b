/** A person's predicate: what it throws must not leave the run loop halfway through an event. */
export class Predicate {
  private readonly predicate: () => boolean
  private thrown: { readonly value: unknown } | undefined

  constructor(predicate: () => boolean) {
    this.predicate = predicate
  }

  /** Whether it has thrown something. */
  get failed(): boolean {
    return this.thrown !== undefined
  }

  /** Asks it; false when it throws. */
  holds(): boolean {
    try {
      return this.predicate()
    } catch (value) {
      this.thrown = { value }
      return false
    }
  }

  /** Throws what it threw; returns when it did not. */
  rethrow(): void {
    if (this.thrown !== undefined) throw this.thrown.value
  }
}
