// Decides which simulated process the running code belongs to. The shims of Node's built-in modules
// ask this on every call.

import { AsyncLocalStorage } from 'node:async_hooks'

/** A simulated process: an application, or the test itself. */
export interface TaskOwner {
  readonly isAlive: boolean
  readonly isPaused: boolean
}

/** Null in code that has left the sandbox, and undefined in code that has never been in it. */
const storage = new AsyncLocalStorage<TaskOwner | null>()

let activeTest: TaskOwner | undefined

/**
 * Sets the test whose world triggered the current event loop callback; undefined for any other
 * callback. Until the next callback, code without an async context, such as a queue that was
 * started before the test, is attributed to this test, because only its world can have resumed that
 * code.
 */
export function setActiveTest(test: TaskOwner | undefined): void {
  activeTest = test
}

/** Returns the process that the calling code belongs to, or undefined outside the sandbox. */
export function currentOwner(): TaskOwner | undefined {
  const owner = storage.getStore()
  if (owner !== undefined) return owner ?? undefined
  return activeTest?.isAlive === true ? activeTest : undefined
}

/**
 * Returns false if the calling code has never run in the sandbox, and so can belong to a test only
 * through `setActiveTest`.
 */
export const hasAsyncContext = (): boolean => storage.getStore() !== undefined

/** Runs code, and everything asynchronous that it starts, as a process. */
export const runAs = <T>(owner: TaskOwner | undefined, code: () => T): T =>
  storage.run(owner ?? null, code)

/** Runs code with the real timers, clocks and sockets. */
export const outsideSandbox = <T>(code: () => T): T => runAs(undefined, code)
