// The conditions of `always`, `eventually` and `assert`.
//
// A condition such as `() => service.exports?.isLeader` and an assertion such as
// `() => assert.equal(a, b)` can both return undefined, with opposite meanings. Nothing at run time
// tells them apart, so the methods accept only conditions, and `passes` converts an assertion.

import { inspect } from 'node:util'
import { FUNCTION, requireArgument } from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'

/**
 * A function whose result says whether something holds. It does not hold if the function throws, or
 * returns a falsy value, an empty array, a function, or an object with `ok: false` such as a failed
 * `Response`. Wrap an assertion that returns nothing in `passes`.
 */
export type Condition = () => NonNullable<unknown> | null | undefined

/**
 * Converts an assertion into a condition, which holds if the assertion returns nothing instead of
 * throwing. Any other result counts as that of a condition, so `false` still fails.
 * @param assertion May be asynchronous, for `eventually`.
 * @example
 * ```ts
 * import assert from 'node:assert'
 * import { passes, simulate } from 'etcdsim/testing'
 *
 * await simulate(3, {}, async (world) => {
 *   await world.apply({ crash: 'leader' })
 *   await world.eventually(passes(() => assert.notEqual(world.leader, null)))
 * })
 * ```
 */
export function passes(assertion: () => unknown): Condition {
  requireArgument('assertion of passes', assertion, FUNCTION)
  const convert = (result: unknown) => (result === undefined ? true : result)
  return () => {
    const result = assertion()
    return isThenable(result) ? Promise.resolve(result).then(convert) : convert(result)
  }
}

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
  if (holds(result)) return
  const lines = [
    `The condition of ${method}() is false.`,
    ...(result === undefined
      ? [`It returned nothing. If it is an assertion, write ${method}(passes(() => ...)).`]
      : []),
    '  Expected: true',
    `  Received: ${formatResult(result)}`,
  ]
  throw Object.assign(error, { message: lines.join('\n') })
}

function holds(result: unknown): boolean {
  if (Array.isArray(result)) return result.length > 0
  if (result instanceof Response) return result.ok
  // Do not call a getter: `expect` returns an object whose `ok` is another assertion.
  const ok: unknown = Object.getOwnPropertyDescriptor(Object(result), 'ok')?.value
  return Boolean(result) && typeof result !== 'function' && ok !== false
}

const formatResult = (result: unknown): string =>
  result instanceof Response
    ? `a response with status ${result.status}`
    : inspect(result, { depth: 0, breakLength: Number.POSITIVE_INFINITY })

const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof Object(value).then === 'function'
