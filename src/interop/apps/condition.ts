// The conditions of `always`, `eventually` and `assert`.
//
// A condition such as `() => service.exports?.isLeader` and an assertion such as
// `() => assert.equal(a, b)` can both return undefined, with opposite meanings. Nothing at run time
// tells them apart, so the methods accept only conditions, and `passes` converts an assertion.

import { inspect } from 'node:util'
import { isNativeError } from 'node:util/types'
import { promiseHooks } from 'node:v8'
import type { ClusterView, Predicate } from '../../analysis/invariants/property.ts'
import { FUNCTION, isThenable, requireArgument } from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { currentSandbox } from './runtime/process.ts'

/**
 * The function that `World.eventually` waits for. It does not hold if the function throws. A string,
 * a number, null or undefined holds if it is truthy, and a `Response` or the result of `World.apply`
 * if it is `ok`. Any other object is an error, because it would hold even if it were empty. Wrap an
 * assertion in `passes`.
 */
export type Condition = (cluster: ClusterView) => NonNullable<unknown> | null | undefined

/**
 * Converts an assertion into a condition, which holds unless the assertion throws, returns an
 * error, or returns a result that does not hold, such as `false` or `null`. The assertion may
 * return nothing.
 * @param assertion May be asynchronous, for `eventually`.
 * @example
 * ```ts
 * import assert from 'node:assert'
 * import { passes, simulate } from 'etcdsim/testing'
 *
 * await simulate(3, {}, async (world) => {
 *   await world.apply({ etcdctl: 'put a 1' })
 *   const read = () => world.apply({ get: { key: 'a' } })
 *   await world.eventually(passes(async () => assert.equal((await read()).value, '1')))
 * })
 * ```
 */
export function passes(assertion: (cluster: ClusterView) => PromiseLike<unknown>): Condition
/** Converts a synchronous assertion, also for `always` and `assert`. */
export function passes(assertion: (cluster: ClusterView) => unknown): Predicate
export function passes(assertion: (cluster: ClusterView) => unknown): Condition {
  requireArgument('assertion of passes', assertion, FUNCTION)
  const convert = (result: unknown) => {
    if (isNativeError(result)) throw result
    const isNeutral = typeof result === 'object' && readTruth(result) === undefined
    return result === undefined || isNeutral ? !isFalse(result) : readTruth(result) || result
  }
  return (cluster) => {
    const result = callWithoutLoosePromise(() => assertion(cluster))
    return isThenable(result) ? Promise.resolve(result).then(convert) : convert(result)
  }
}

/**
 * Calls an assertion, and fails the test if the assertion finishes synchronously but leaves a
 * promise pending.
 */
function callWithoutLoosePromise(assertion: () => unknown): unknown {
  const pending = new Set<unknown>()
  const settled = new Set<unknown>()
  const stop = promiseHooks.createHook({
    init: (promise) => pending.add(promise),
    settled: (promise) => pending.delete(promise) && settled.add(promise),
  })
  let result: unknown
  try {
    result = assertion()
  } finally {
    stop()
  }
  if (pending.size === 0 || (isThenable(result) && !settled.has(result))) return result
  return failTest(() =>
    throwIssue({
      code: 'TESTING_LOOSE_PROMISE',
      message: 'The assertion in passes() left a promise unawaited.',
      hint: 'Await it, as in world.eventually(passes(async () => expect(await read()).toBe(1))).',
    }),
  )
}

/**
 * Fails the test with the error that `raise` throws, even if `eventually` or an application catches
 * that error.
 */
function failTest(raise: () => never): never {
  try {
    return raise()
  } catch (error) {
    currentSandbox()?.runtime.scheduler.fail(error)
    throw error
  }
}

/**
 * Returns a message if the return value of a test body or an application function fails the test.
 * @param mayBeFunction Whether a function is an acceptable return value.
 */
export function describeBadResult(result: unknown, mayBeFunction = false): string | undefined {
  if (isFalse(result)) return `returned ${formatResult(result)}.`
  if (typeof result !== 'function' || mayBeFunction) return undefined
  return `returned ${formatResult(result)}, ${NEVER_CALLED}`
}

const NEVER_CALLED = 'a function that was never called. Call it.'

/** Whether a result is `false`, alone or in a list of booleans. */
const isFalse = (result: unknown): boolean =>
  result === false ||
  (Array.isArray(result) &&
    result.includes(false) &&
    result.every((item) => typeof item === 'boolean'))

/**
 * Throws unless the result of a condition means that it holds.
 * @param error Thrown with a new message. Its stack shows the call of the method in the test.
 */
export function requireHolds(method: string, result: unknown, error: Error): void {
  if (isThenable(result)) {
    Promise.resolve(result).catch(() => undefined)
    throwIssue({
      code: 'TESTING_ASYNC_ASSERTION',
      message: `The condition of world.${method}() must be synchronous.`,
      hint: 'Await the values first, or use world.eventually().',
    })
  }
  // Only `eventually` can make requests, so only it accepts their results.
  const truth =
    method === 'eventually' || typeof result === 'boolean' ? readTruth(result) : undefined
  if (truth === true) return
  const summary = `The condition of ${method}() returned ${formatResult(result)}`
  const advice = `If it is an assertion, write ${method}(passes(() => ...)).`
  if (truth === false) {
    error.message = result === undefined ? `${summary}. ${advice}` : `${summary}.`
    throw error
  }
  error.message =
    typeof result === 'function'
      ? `${summary}, ${NEVER_CALLED}`
      : `${summary}, which is neither true nor false. Return a comparison, such as result.count > 0. ${advice}`
  failTest(() => {
    throw error
  })
}

/**
 * Converts the result of a condition to a boolean. Returns undefined for an object that has no
 * boolean `ok`.
 */
function readTruth(result: unknown): boolean | undefined {
  if (Object(result) !== result) return Boolean(result)
  if (result instanceof Response) return result.ok
  // Do not call a getter: `expect` returns an object whose `ok` is another assertion.
  const ok: unknown = Object.getOwnPropertyDescriptor(result, 'ok')?.value
  return typeof ok === 'boolean' ? ok : undefined
}

const formatResult = (result: unknown): string =>
  result instanceof Response
    ? `a response with status ${result.status}`
    : inspect(result, { depth: 0, compact: true, breakLength: Number.POSITIVE_INFINITY })
