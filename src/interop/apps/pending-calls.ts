import { SimError } from '../../base/errors.ts'
import { outsideApps } from './runtime/process.ts'
import { currentTest } from './runtime/test-process.ts'

/** A promise that notices when code awaits it or attaches a handler. */
class ObservedPromise<T> extends Promise<T> {
  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  onObserved: (() => void) | undefined

  // biome-ignore lint/suspicious/noThenProperty: overrides the method of Promise.
  override then<A = T, B = never>(
    onFulfilled?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.onObserved?.()
    return super.then(onFulfilled, onRejected)
  }
}

/** Tracks the asynchronous calls of a `World`, so that a forgotten `await` fails the test. */
export class PendingCalls {
  private readonly running = new Set<Promise<unknown>>()
  /** For each call that has not been awaited, an error whose stack shows the call. */
  private readonly unawaited = new Set<SimError>()

  /**
   * Runs a method of the world. An exception from `run` rejects the returned promise.
   * @param method The name of the method, for the error message.
   */
  track<T>(method: string, run: () => Promise<T>): Promise<T> {
    const error = new SimError([
      {
        severity: 'error',
        code: 'TESTING_MISSING_AWAIT',
        message: `The test did not await a call of world.${method}().`,
        hint: `Write \`await world.${method}(...)\`, or return the promise.`,
      },
    ])
    const call = new ObservedPromise<T>((resolve) => resolve(outsideApps(run)))
    const forget = (): void => void this.running.delete(settled)
    const settled: Promise<void> = outsideApps(() => call.then(forget, forget))
    this.running.add(settled)
    currentTest()?.trackCall(settled)
    this.unawaited.add(error)
    call.onObserved = () => this.unawaited.delete(error)
    return call
  }

  /**
   * Waits for the calls that are still running, such as the loser of a `Promise.race`.
   * @throws {SimError} TESTING_MISSING_AWAIT.
   */
  async finish(): Promise<void> {
    for (const error of this.unawaited) throw error
    while (this.running.size > 0) await Promise.all(this.running)
  }
}
