import { SimError } from '../../base/errors.ts'

/** The parts of a test that Vitest reveals in its worker. */
interface VitestTask {
  readonly type?: string
  readonly concurrent?: boolean
  readonly result?: { readonly state: string }
  readonly context?: { onTestFinished?(listener: () => void): void }
}

/**
 * Fails the current test of Vitest if it ends while `result` is pending. Vitest would otherwise end its
 * worker without waiting for a failure. Does nothing under other runners, and in a concurrent test,
 * where Vitest does not reveal which test is calling.
 * @param signal A search that this signal has ended need not be awaited.
 */
export function requireAwaited<T>(
  callee: string,
  result: Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const test: VitestTask | undefined = Reflect.get(globalThis, '__vitest_worker__')?.current
  if (test?.type !== 'test' || test.concurrent) return result
  // Create the error now, so that its stack shows the call.
  const error = new SimError([
    {
      severity: 'error',
      code: 'TESTING_MISSING_AWAIT',
      message: `The test ended while its call of ${callee}() was still running.`,
      hint: `Write \`await ${callee}(...)\`, or return the promise.`,
    },
  ])
  let isPending = true
  test.context?.onTestFinished?.(() => {
    // A test that has failed or timed out already has a better error.
    if (isPending && !signal?.aborted && test.result?.state !== 'fail') throw error
  })
  return result.finally(() => {
    isPending = false
  })
}
