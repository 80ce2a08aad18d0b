// The driver of all shrinking. It owns the deadline, the repetitions and the definition of "the same
// failure". A subject supplies the passes: faults.ts has those for a list of faults, and passes.ts
// those for a whole scenario.
//
// Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input"; Regehr et al.,
// "Test-Case Reduction for C Compiler Bugs".

import { type Micros, type SimTime, seconds } from '../../base/time.ts'
import { runPool } from '../pool.ts'

export interface KeyedFailure {
  /** Equal for failures that happen in the same way. */
  readonly key: string
  readonly at: SimTime
  /** True for a failure that may accompany the sought one, although the original did not have it. */
  readonly isSymptom?: boolean
}

/** Yields simpler candidates, the boldest first. */
export type ShrinkPass<T> = (failing: T, failure: KeyedFailure) => Iterable<T>

export interface Shrinkable<T> {
  readonly passes: readonly ShrinkPass<T>[]
  /** Runs a candidate, and returns its failures. An invalid candidate has none. */
  readonly run: (candidate: T, signal: AbortSignal) => Promise<readonly KeyedFailure[]>
  /** Returns a text that is equal for equal candidates. Default: their JSON. */
  readonly identify?: (candidate: T) => string
  /**
   * Changes that remove a possible cause, such as an injected bug. If one makes the original's
   * failure disappear, it must do so for a candidate too.
   */
  readonly controls?: readonly ((candidate: T) => T)[]
  /** Returns a candidate with other seeds, since a part often matters only by shifting a race. */
  readonly reseed?: (candidate: T, failing: T) => readonly T[]
  /** False for real processes. A candidate then has to fail in two of three runs. Default: true. */
  readonly isDeterministic?: boolean
}

export interface ShrinkLimits<T> {
  /** Real time. Default: 30 s. */
  readonly maxTimeUs?: Micros | undefined
  /** The number of runs at once. Default: 1. */
  readonly jobs?: number | undefined
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((smallest: T, attempts: number) => void) | undefined
}

export interface Shrunk<T> {
  readonly smallest: T
  readonly attempts: number
  /** False if a limit ended the shrinking while a pass still had candidates. */
  readonly isMinimal: boolean
}

export const DEFAULT_SHRINK_TIME_US = seconds(30)

/**
 * Applies the passes until none finds a simpler candidate that fails in the same way: it has the
 * first of `failures`, and no failure that the original lacks.
 */
export async function shrink<T>(
  original: T,
  failures: readonly [KeyedFailure, ...KeyedFailure[]],
  subject: Shrinkable<T>,
  limits: ShrinkLimits<T> = {},
): Promise<Shrunk<T>> {
  const { maxTimeUs = DEFAULT_SHRINK_TIME_US, signal = new AbortController().signal } = limits
  const { identify = JSON.stringify, isDeterministic = true } = subject
  const [repeats, required] = isDeterministic ? [1, 1] : [3, 2]
  const deadline = Date.now() + maxTimeUs / 1000
  const isStopped = () => signal.aborted || Date.now() >= deadline
  let best = { candidate: original, failure: failures[0] }
  if (isStopped()) return { smallest: original, attempts: 0, isMinimal: false }
  const reproduce = await createReproducer(original, failures, subject, signal)
  const tried = new Set([identify(original)])

  function* listRuns(pass: ShrinkPass<T>, from: number, reseed: Shrinkable<T>['reseed']) {
    let index = -1
    for (const simpler of pass(best.candidate, best.failure)) {
      index += 1
      if (index < from) continue
      for (const candidate of [simpler, ...(reseed?.(simpler, best.candidate) ?? [])]) {
        if (isStopped()) return
        const id = identify(candidate)
        if (tried.has(id)) continue
        tried.add(id)
        yield* Array<Trial<T>>(repeats).fill({ candidate, index, failed: 0 })
      }
    }
  }

  const attempt = async (trial: Trial<T>, runSignal: AbortSignal) => {
    const failure = await reproduce(trial.candidate, runSignal)
    if (runSignal.aborted) tried.delete(identify(trial.candidate))
    if (failure === undefined) return undefined
    trial.failed += 1
    return trial.failed === required ? { ...trial, failure } : undefined
  }

  /** After a success, a pass continues at the same position, since its earlier candidates failed. */
  async function applyPass(pass: ShrinkPass<T>, reseed: Shrinkable<T>['reseed']): Promise<void> {
    const pool = { jobs: limits.jobs, signal }
    for (let from = 0, before: unknown; before !== best; ) {
      before = best
      for await (const found of runPool(listRuns(pass, from, reseed), attempt, pool)) {
        best = found
        from = found.index
        limits.onProgress?.(found.candidate, tried.size - 1)
        break
      }
    }
  }

  // Other seeds multiply the cost, so they are tried only once the candidate is small.
  for (const reseed of [undefined, subject.reseed]) {
    for (let before: unknown; before !== best && !isStopped(); ) {
      before = best
      for (const pass of subject.passes) await applyPass(pass, reseed)
    }
  }
  return { smallest: best.candidate, attempts: tried.size - 1, isMinimal: !isStopped() }
}

interface Trial<T> {
  readonly candidate: T
  /** The position of the candidate in its pass. */
  readonly index: number
  /** The number of its runs that have failed in the same way. */
  failed: number
}

/** Returns a function that gives a candidate's failure if it is the same as the original's. */
async function createReproducer<T>(
  original: T,
  failures: readonly [KeyedFailure, ...KeyedFailure[]],
  { run, controls = [] }: Shrinkable<T>,
  signal: AbortSignal,
) {
  const isAmong = (list: readonly KeyedFailure[], { key }: KeyedFailure) =>
    list.some((other) => other.key === key)
  const causes: { remove: (candidate: T) => T; remaining: readonly KeyedFailure[] }[] = []
  for (const remove of controls) {
    const remaining = await run(remove(original), signal)
    if (!isAmong(remaining, failures[0])) causes.push({ remove, remaining })
  }
  return async (candidate: T, runSignal: AbortSignal): Promise<KeyedFailure | undefined> => {
    const found = await run(candidate, runSignal)
    const same = found.find(({ key }) => key === failures[0].key)
    if (!same || found.some((one) => !one.isSymptom && !isAmong(failures, one))) return undefined
    for (const { remove, remaining } of causes) {
      const control = await run(remove(candidate), runSignal)
      if (control.some((one) => !isAmong(remaining, one))) return undefined
    }
    return same
  }
}

/** Yields the start and length of ever smaller parts of a list: all, halves, and so on down to items. */
export function* listChunks(length: number): Generator<readonly [from: number, count: number]> {
  for (let size = length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    // Pairs overlap, so that a fault can be removed with the step that ends it.
    const stride = size === 2 && length <= 12 ? 1 : size
    for (let end = length; end > 0; end -= stride)
      yield [Math.max(0, end - size), Math.min(size, end)]
  }
}
