/** What is done one after the other, in the order in which it was asked for. */
export class Line {
  private last: Promise<unknown> = Promise.resolve()

  /** Does the work when everything before it is done, also when that has failed. */
  enter<T>(work: () => T | Promise<T>): Promise<T> {
    const done = this.last.then(work)
    this.last = done.catch(() => undefined)
    return done
  }
}
