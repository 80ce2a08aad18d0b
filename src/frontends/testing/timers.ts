import type { Life } from './app-context.ts'

/** What `setTimeout` and its like return in Node, on a simulated machine. */
export class Timer {
  private readonly life: Life
  private readonly callback: () => void
  private readonly afterUs: number
  private readonly repeats: boolean
  private cancel: (() => void) | undefined

  /** @param ms As Node reads it: at least 1, and whatever is no number is 1. */
  constructor(life: Life, callback: () => void, ms: unknown = 1, repeats = false) {
    const given = Number(ms)
    this.life = life
    this.callback = callback
    this.afterUs = (given >= 1 && given < 2 ** 31 ? Math.trunc(given) : 1) * 1000
    this.repeats = repeats
    this.arm()
  }

  private arm(): void {
    this.cancel = this.life.wake(this.afterUs, () => {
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

/** As the function of `node:timers/promises`. */
export function sleep<T>(
  life: Life,
  ms?: unknown,
  value?: T,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => {
      timer.close()
      reject(abortError(signal?.reason))
    }
    const timer = new Timer(
      life,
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

function abortError(cause: unknown): Error {
  const error = new Error('The operation was aborted', { cause })
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
}
