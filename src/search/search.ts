// The search behind `fuzz`, `check` and `exec`, in the style of TigerBeetle's VOPR and etcd's
// robustness tests. A front end only chooses a subject and prints the result.
//
// 1. The subject is an ordinary scenario, given or generated (clusters/), with an optional test body
//    or command. It first runs without generated faults. That run, the baseline, has to pass.
// 2. A strategy (strategies/) places faults from the catalogue (faults/) at the events and client
//    calls of the baseline. A seed with its faults is a case.
// 3. The loop in this file runs the cases, and tally.ts adds them up.
// 4. A case gets the verdict of `etcdsim run`. recovery.ts and exits.ts add what must hold in spite
//    of the faults.
// 5. shrink/ reduces a failure.

import type { Micros } from '../base/time.ts'

export const DEFAULT_RUNS = 100

export interface SearchLimits<Result> {
  /** The number of cases that run at once. Default: 1. */
  readonly jobs?: number | undefined
  /** The real time after which no case starts. Default: no limit. */
  readonly maxTimeUs?: Micros | undefined
  /** The number of failures that ends the search. Default: no limit. */
  readonly bail?: number | undefined
  readonly isFailure?: (result: Result) => boolean
  /** Ends the search. The cases that have already finished are still yielded. */
  readonly signal?: AbortSignal | undefined
}

/**
 * Runs cases until they or a limit are exhausted, and yields their results in the order of the
 * cases. When the search ends early, the cases in progress are aborted and awaited.
 *
 * @param cases Read only when there is room for another run, so it may be endless.
 * @param run Returns undefined for a case that it has abandoned because of its signal.
 */
export async function* search<Case, Result>(
  cases: Iterable<Case>,
  run: (input: Case, signal: AbortSignal) => Promise<Result | undefined>,
  limits: SearchLimits<Result> = {},
): AsyncGenerator<Result> {
  const { jobs = 1, maxTimeUs = Infinity, bail = Infinity, isFailure, signal } = limits
  const deadline = Date.now() + maxTimeUs / 1000
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  const iterator = cases[Symbol.iterator]()
  const pending: Promise<Result | undefined>[] = []
  let failures = 0
  const startNext = (): void => {
    if (signal?.aborted || controller.signal.aborted || failures >= bail) return
    const next = Date.now() < deadline ? iterator.next() : undefined
    if (next === undefined || next.done === true) return
    // The next case starts as soon as any ends, even if an earlier one is still running.
    const result = run(next.value, controller.signal).then((one) => {
      if (one !== undefined && isFailure?.(one)) failures += 1
      startNext()
      return one
    })
    result.catch(abort)
    pending.push(result)
  }
  signal?.addEventListener('abort', abort)
  try {
    for (let job = 0; job < jobs; job += 1) startNext()
    for (let reported = 0; pending.length > 0 && reported < bail; ) {
      const result = await pending.shift()
      if (result === undefined) continue
      if (isFailure?.(result)) reported += 1
      yield result
    }
  } finally {
    abort()
    signal?.removeEventListener('abort', abort)
    await Promise.allSettled(pending)
  }
}
