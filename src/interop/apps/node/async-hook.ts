import { AsyncResource, createHook, executionAsyncResource } from 'node:async_hooks'
import * as timers from 'node:timers'
import { isPromise } from 'node:util/types'
import { ms } from '../../../base/time.ts'
import { hasAsyncContext, setActiveTest, type TaskOwner } from '../runtime/context.ts'
import type { RealWork } from '../runtime/event-loop.ts'
import { type AppProcess, currentSandbox, type Handle } from '../runtime/process.ts'
import { hasPassed } from '../runtime/test-process.ts'
import type { Callback } from './shim.ts'

// Save the real functions at load time, because a test's fake timers replace these exports.
const { clearImmediate, clearTimeout } = timers

/** The internal fields of Node's `Timeout` that `adoptTimer` uses. */
export interface NodeTimeout extends NodeJS.Timeout {
  _idleTimeout: number
  /** Null once the timer has been cleared, or undefined in Node 26. */
  _onTimeout: Callback
  _timerArgs: unknown[] | undefined
  readonly _repeat: number | null
}

/** The fields of other async resources that reveal whether their work is still pending. */
interface Resource {
  readonly ondone?: unknown
  readonly buffer?: unknown
  run?: (...args: unknown[]) => unknown
}

const MAX_DELAY_MS = 2 ** 31 - 1
/** The async resource types that run on the thread pool: file I/O, hashing and key generation. */
const THREAD_POOL_TYPES = /^FSREQ|CLOSEREQ$|(?<!CLIENT)REQUEST$/
/**
 * The number of immediates that a process may still schedule after it has exited. Node's own
 * cleanup code needs some.
 */
const IMMEDIATES_AFTER_EXIT = 1000

/** Callbacks to call when an async resource has run its own callback, by async ID. */
const completions = new Map<number, () => void>()

/** The test of the world in which an async resource was created. */
const tests = new WeakMap<object, TaskOwner | undefined>()

const hook = createHook({
  init(id, type, _, resource: Resource) {
    if (type === 'PROMISE' || type === 'TickObject' || type === 'Microtask') return
    const process = currentSandbox()
    // The hooks that a body registers with `node:test` run in its context, and need real timers.
    if (process === undefined || hasPassed(process) || type === CONTEXT_TYPE) return
    tests.set(resource, process.runtime.scheduler.test)
    if (type === 'Timeout') {
      adoptTimer(process, resource as NodeTimeout)
      return
    }
    process.runtime.scheduler.eventLoop.activity += 1
    const description = `${type} on ${process.host}`
    if (type === 'Immediate' && hasAsyncContext())
      trackImmediate(process, id, resource as NodeJS.Immediate)
    // One zlib handle is reused for many chunks, so check its buffer instead of waiting for a
    // callback.
    else if (type === 'ZLIB')
      trackWork(process, { description, isDone: () => resource.buffer == null })
    else if (THREAD_POOL_TYPES.test(type)) {
      const isDone = type.endsWith('REQUEST') ? watchCryptoJob(resource) : () => false
      untilCallback(process, id, trackWork(process, { description, isDone }))
    }
  },
  before() {
    const resource = executionAsyncResource()
    if (!isContinuation(resource)) setActiveTest(tests.get(resource))
  },
  after(id) {
    completions.get(id)?.()
  },
})

/**
 * Returns a function that tells whether a crypto job is synchronous. An asynchronous job has a
 * callback, except for those of WebCrypto in Node 26, whose `run` returns a promise.
 */
function watchCryptoJob(job: Resource): () => boolean {
  const { run } = job
  let result: unknown
  if (run !== undefined) {
    job.run = (...args) => {
      result = run.apply(job, args)
      return result
    }
  }
  return () => job.ondone === undefined && !isPromise(result)
}

/**
 * Whether a resource runs within the current callback of the event loop: a promise, a microtask, or
 * the plain object of `process.nextTick`.
 */
const isContinuation = (resource: object): boolean =>
  isPromise(resource) ||
  resource instanceof AsyncResource ||
  resource.constructor?.name === 'Object'

const CONTEXT_TYPE = 'ETCDSIM'

/** Captures the async context, so that a later callback sees the application's own async state. */
export const captureContext = (): AsyncResource => new AsyncResource(CONTEXT_TYPE)

let users = 0

/**
 * Enables the async hook that tracks the timers and I/O of processes. Returns a function that disables
 * it. The hook stays enabled until every caller has disabled it.
 */
export function enableAsyncHook(): () => void {
  users += 1
  hook.enable()
  return () => {
    users -= 1
    if (users > 0) return
    hook.disable()
    setActiveTest(undefined)
  }
}

/** Stops virtual time while work is pending. Returns a function that ends the tracking. */
export function trackWork(process: AppProcess, work: RealWork): () => void {
  const { eventLoop } = process.runtime.scheduler
  const release = (): void => {
    eventLoop.work.delete(work)
    eventLoop.activity += 1
    process.handles.delete(handle)
  }
  const handle: Handle = { hasRef: () => false, release }
  if (!process.isAlive) return release
  eventLoop.work.add(work)
  process.handles.add(handle)
  return release
}

function untilCallback(process: AppProcess, id: number, onDone: () => void, onExit = onDone): void {
  if (!process.isAlive) return
  const finish = (action: () => void) => (): void => {
    completions.delete(id)
    process.handles.delete(handle)
    action()
  }
  const handle: Handle = { hasRef: () => false, release: finish(onExit) }
  completions.set(id, finish(onDone))
  process.handles.add(handle)
}

/**
 * Tracks an immediate, so that it is cancelled when its process exits. An immediate runs on the
 * real event loop and takes no virtual time.
 */
function trackImmediate(process: AppProcess, id: number, immediate: NodeJS.Immediate): void {
  const clear = () => clearImmediate(immediate)
  untilCallback(process, id, () => undefined, clear)
  if (process.isAlive) return
  const budget = process.local(trackImmediate, () => ({ left: IMMEDIATES_AFTER_EXIT }))
  budget.left -= 1
  if (budget.left < 0) queueMicrotask(clear)
}

/**
 * Makes a timer that is being constructed fire in virtual time, by postponing it indefinitely in
 * real time. Unlike replacing `setTimeout`, this also covers the timers of Node's own modules and of
 * code that saved a reference to the function.
 */
function adoptTimer(process: AppProcess, timer: NodeTimeout): void {
  // Leave this timer real: it resets Node's cached Date header, which the whole real process
  // shares.
  if (timer._onTimeout.name === 'resetCache') return
  const { _idleTimeout: delayMs, refresh } = timer
  const delayUs = ms(Math.trunc(delayMs))
  timer._idleTimeout = MAX_DELAY_MS
  if (!process.isAlive) {
    queueMicrotask(() => clearTimeout(timer))
    return
  }
  const context = captureContext()
  const isCleared = (): boolean => {
    if (timer._onTimeout == null) process.handles.delete(handle)
    return timer._onTimeout == null
  }
  // Code that was started outside the sandbox (see `setActiveTest`) outlives the test, so its timer
  // is moved back to the real clock when the process exits.
  const restore = () => Object.assign(timer, { _idleTimeout: delayMs, refresh }).refresh()
  const isOwn = hasAsyncContext()
  let dueAt = 0
  const handle: Handle = {
    hasRef: () => !isCleared() && timer.hasRef(),
    dueAt: () => (isOwn && timer._repeat === null && handle.hasRef() ? dueAt : undefined),
    release: isOwn ? () => clearTimeout(timer) : restore,
  }
  let generation = 0
  const arm = (): NodeTimeout => {
    if (isCleared() || !process.isAlive) return timer
    generation += 1
    const armed = generation
    dueAt = process.runtime.scheduler.now + delayUs
    process.handles.add(handle)
    process.schedule(delayUs, fire, () => armed !== generation || isCleared())
    return timer
  }
  const fire = (): void => {
    const { _onTimeout: callback, _timerArgs: args } = timer
    if (timer._repeat !== null) arm()
    else {
      process.handles.delete(handle)
      clearTimeout(timer)
      // Restore what Node has erased, because `refresh` can reactivate a timer that has fired.
      timer._onTimeout = callback
      timer._timerArgs = args
    }
    context.runInAsyncScope(callback, timer, ...(args ?? []))
  }
  timer.refresh = arm
  arm()
}
