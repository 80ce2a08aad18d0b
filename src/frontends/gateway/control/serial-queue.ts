/** Runs asynchronous tasks one at a time, in FIFO order. */
export class SerialQueue {
  private last: Promise<unknown> = Promise.resolve()

  /** Runs a task once all earlier ones have settled, whether or not they succeeded. */
  enqueue<T>(task: () => T | Promise<T>): Promise<T> {
    const done = this.last.then(task)
    this.last = done.catch(() => undefined)
    return done
  }
}
