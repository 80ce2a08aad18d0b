import type { AppInstance } from './app-context.ts'

/**
 * The simulated counterpart of Node's `Timeout`, returned by `setTimeout`, `setInterval` and
 * `setImmediate`.
 */
export class Timer {
  private readonly instance: AppInstance
  private readonly callback: () => void
  private readonly delayUs: number
  private readonly repeats: boolean
  private cancel: (() => void) | undefined

  /**
   * @param ms The delay. As in Node, a value that is below 1, too large or not a number becomes 1.
   */
  constructor(instance: AppInstance, callback: () => void, ms: unknown = 1, repeats = false) {
    const delayMs = Number(ms)
    this.instance = instance
    this.callback = callback
    this.delayUs = (delayMs >= 1 && delayMs < 2 ** 31 ? Math.trunc(delayMs) : 1) * 1000
    this.repeats = repeats
    this.arm()
  }

  private arm(): void {
    this.cancel = this.instance.setTimer(this.delayUs, () => {
      this.cancel = undefined
      if (this.repeats) this.arm()
      this.callback()
    })
  }

  close(): this {
    this.cancel?.()
    this.cancel = undefined
    return this
  }

  refresh(): this {
    this.close()
    this.arm()
    return this
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }

  hasRef(): boolean {
    return true
  }

  [Symbol.toPrimitive](): number {
    return Number.NaN
  }
}

/** The simulated counterpart of `setTimeout` from `node:timers/promises`. */
export function sleep<T>(
  instance: AppInstance,
  ms?: unknown,
  value?: T,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => {
      timer.close()
      reject(createAbortError(signal?.reason))
    }
    const timer = new Timer(
      instance,
      () => {
        signal?.removeEventListener('abort', abort)
        resolve(value as T)
      },
      ms,
    )
    if (signal?.aborted === true) abort()
    else signal?.addEventListener('abort', abort, { once: true })
  })
}

function createAbortError(cause: unknown): Error {
  const error = new Error('The operation was aborted', { cause })
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
}
