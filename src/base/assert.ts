/**
 * Asserts an internal invariant. `message` states the condition that must hold. Invalid user input is
 * reported with `SimError` instead.
 *
 * @throws {AssertionError} If `condition` is false.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message)
}

/** Returns `value`, asserting that it is neither null nor undefined. */
export function assertDefined<T>(value: T | undefined | null, message: string): T {
  if (value === undefined || value === null) throw new AssertionError(message)
  return value
}

/** A bug in etcdsim itself. The CLI exits with code 3. Inside a simulated etcd, it fails the run instead. */
export class AssertionError extends Error {
  /** The message without the sentence that calls it a bug in etcdsim. */
  readonly summary: string

  constructor(message: string) {
    const summary = `Assertion failed: "${message}" does not hold.`
    super(`${summary} This is a bug in etcdsim.`)
    this.summary = summary
    this.name = 'AssertionError'
  }
}
