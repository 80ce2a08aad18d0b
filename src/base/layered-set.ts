/** A set that can be searched and listed. */
export interface SetView<T> extends Iterable<T> {
  has(value: T): boolean
}

/** A set that starts with the values of another one, which it neither copies nor changes. */
export class LayeredSet<T> implements SetView<T> {
  private readonly base: SetView<T>
  /** True for a value that was added, and false for one that was deleted. */
  private readonly changes = new Map<T, boolean>()

  constructor(base: SetView<T> = new Set()) {
    this.base = base
  }

  has(value: T): boolean {
    return this.changes.get(value) ?? this.base.has(value)
  }

  add(value: T): void {
    this.changes.set(value, true)
  }

  delete(value: T): void {
    if (this.base.has(value)) this.changes.set(value, false)
    else this.changes.delete(value)
  }

  *[Symbol.iterator](): Iterator<T> {
    for (const value of new Set([...this.base, ...this.changes.keys()]))
      if (this.has(value)) yield value
  }
}
