import { SimError } from '../../base/errors.ts'
import { findJestFileErrors, findVitestCaller } from './runners.ts'

/**
 * Fails the current test of Vitest, or the current file of Jest, if it ends while `result` is pending.
 * These runners would otherwise end without waiting for a failure.
 * @param signal A search that this signal has ended need not be awaited.
 */
export function requireAwaited<T>(
  callee: string,
  result: Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  // Create the error now, so that its stack shows the call.
  const error = new SimError([
    {
      severity: 'error',
      code: 'TESTING_MISSING_AWAIT',
      message: `The test ended while its call of ${callee}() was still running.`,
      hint: `Write \`await ${callee}(...)\`, or return the promise.`,
    },
  ])
  const settle = failUnlessSettled(error)
  if (signal?.aborted) settle()
  signal?.addEventListener('abort', settle)
  return result.finally(() => {
    signal?.removeEventListener('abort', settle)
    settle()
  })
}

/** Makes the current test or file end with an error, unless the returned function is called before. */
function failUnlessSettled(error: Error): () => void {
  const errors = findJestFileErrors()
  if (errors !== undefined) {
    errors.push(error)
    return () => void (errors.includes(error) && errors.splice(errors.indexOf(error), 1))
  }
  // Any of several concurrent tests may await the call, so only the last to end can fail. The hook of
  // another suite may await it too, and outlast them all.
  const caller = findVitestCaller()
  const running = new Set(caller?.mayBeSuiteHook ? [] : caller?.tests)
  for (const test of running)
    try {
      test.context?.onTestFinished?.(() => {
        // A test that has failed or timed out already has a better error.
        if (test.result?.state !== 'fail' && running.delete(test) && running.size === 0) throw error
      })
    } catch {
      // Vitest refuses a listener for a test that has ended and is calling its listeners.
      running.delete(test)
    }
  return () => running.clear()
}
