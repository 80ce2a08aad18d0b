import type { Micros } from '../base/time.ts'

export interface PoolLimits {
  /** The number of cases that run at once. Default: 1. */
  readonly jobs?: number | undefined
  /** The real time after which no case starts. Default: no limit. */
  readonly maxTimeUs?: Micros | undefined
  /** Ends the search. The cases that have already finished are still yielded. */
  readonly signal?: AbortSignal | undefined
}

/**
 * Runs cases until they or a limit are exhausted, and yields their results in the order of the
 * cases. If the caller stops reading, the cases in progress are aborted and awaited.
 *
 * @param cases Read only when there is room for another run, so it may be endless.
 * @param run Returns undefined for a case that it has abandoned because of its signal.
 */
export async function* runPool<Case, Result>(
  cases: Iterable<Case>,
  run: (input: Case, signal: AbortSignal) => Promise<Result | undefined>,
  limits: PoolLimits = {},
): AsyncGenerator<Result> {
  const { jobs = 1, maxTimeUs = Infinity, signal } = limits
  const deadline = Date.now() + maxTimeUs / 1000
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  const iterator = cases[Symbol.iterator]()
  const pending: Promise<Result | undefined>[] = []
  const startNext = (): void => {
    if (signal?.aborted || controller.signal.aborted) return
    const next = Date.now() < deadline ? iterator.next() : undefined
    if (next === undefined || next.done === true) return
    const result = run(next.value, controller.signal).then((one) => {
      // A job does not wait for an earlier case that is still running.
      if (jobs > 1) startNext()
      return one
    })
    result.catch(abort)
    pending.push(result)
  }
  signal?.addEventListener('abort', abort)
  try {
    for (let job = 0; job < jobs; job += 1) startNext()
    while (pending.length > 0) {
      const result = await pending.shift()
      if (result !== undefined) yield result
      // A single job waits for the caller, which may stop, or choose the next case by this result.
      if (jobs === 1) startNext()
    }
  } finally {
    abort()
    signal?.removeEventListener('abort', abort)
    await Promise.allSettled(pending)
  }
}
