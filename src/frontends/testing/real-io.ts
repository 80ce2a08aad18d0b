import { createHook } from 'node:async_hooks'
import { type AppInstance, currentAppInstance } from './app-context.ts'

const realSetImmediate = setImmediate
const realSetTimeout = setTimeout
const realNow = performance.now.bind(performance)
/** Maximum real time to wait for pending I/O. */
const IO_TIMEOUT_MS = 5000

/** Number of polls by `setImmediate` before falling back to polling every millisecond. */
const FAST_POLLS = 50

/** Resolves once the microtask queue is empty. */
export const drainMicrotasks = (): Promise<void> => new Promise((done) => realSetImmediate(done))

/**
 * Real asynchronous work of application code, such as file I/O, hashing or compression. Virtual
 * time does not advance until it completes.
 */
interface Job {
  readonly description: string
  readonly isDone: () => boolean
}

/** Keyed by async ID. */
const jobs = new Map<number, Job>()

/** Internal fields of Node's async resources that reveal whether the work is still pending. */
interface Resource {
  readonly ondone?: unknown
  readonly buffer?: unknown
  readonly _onImmediate?: unknown
}

const IO_RESOURCE_TYPES = /^FSREQ|REQ$|(?<!CLIENT)REQUEST$/
const FORBIDDEN_RESOURCE_TYPES =
  /^(TCPCONNECTWRAP|PIPECONNECTWRAP|UDPWRAP|PROCESSWRAP|GETADDRINFOREQWRAP|WORKER)$/

const hook = createHook({
  init(id, type, _, resource: Resource) {
    // Fast path: most async resources are promises.
    if (type === 'PROMISE' || type === 'TickObject') return
    const instance = currentAppInstance()
    if (instance === undefined || instance.signal.aborted) return
    const description = `${type} on ${instance.machine}`
    if (FORBIDDEN_RESOURCE_TYPES.test(type)) failOnForbiddenIo(instance, type)
    else if (type === 'Timeout') failOnRealTimer(instance)
    else if (type === 'Immediate')
      jobs.set(id, { description, isDone: () => resource._onImmediate === null })
    else if (type === 'ZLIB') jobs.set(id, { description, isDone: () => resource.buffer == null })
    else if (IO_RESOURCE_TYPES.test(type))
      jobs.set(id, { description, isDone: createSyncCheck(type, resource) })
  },
  after(id) {
    // One zlib handle is reused for many chunks.
    if (jobs.get(id)?.description.startsWith('ZLIB') !== true) jobs.delete(id)
  },
})

/**
 * Synchronous crypto calls, such as `randomBytes`, create a request resource but never call back.
 * Treat them as done.
 */
function createSyncCheck(type: string, resource: Resource): () => boolean {
  const isRequest = type.endsWith('REQUEST')
  return () => isRequest && resource.ondone === undefined
}

const FORBIDDEN_OPERATIONS: Readonly<Record<string, string>> = {
  GETADDRINFOREQWRAP: 'performed a DNS lookup',
  PROCESSWRAP: 'spawned a process',
  UDPWRAP: 'opened a UDP socket',
  WORKER: 'started a worker thread',
}

function failOnForbiddenIo(instance: AppInstance, type: string): void {
  const operation = FORBIDDEN_OPERATIONS[type] ?? 'opened a connection'
  instance.fail(
    new Error(
      `The application on ${instance.machine} ${operation} outside the simulation. Use fetch or node:http with http:// URLs, or gRPC through world.etcd3().`,
    ),
  )
}

/**
 * Fails the test if application code sets a real timer. Test frameworks are exempt: they set timers
 * to print console output.
 */
function failOnRealTimer(instance: AppInstance): void {
  const frames = new Error().stack?.split('\n').slice(1) ?? []
  const callSite = frames.find((line) => !/\(?node:|real-io\.[jt]s|etcdsim[\\/]dist/.test(line))
  if (callSite === undefined || /[\\/]node_modules[\\/](@?vitest|jest|mocha)/.test(callSite)) return
  instance.fail(
    new Error(
      `The application on ${instance.machine} set a real timer ${callSite.trim()}. That module saved \`setTimeout\` before it was replaced: import etcdsim/testing first.`,
    ),
  )
}

/**
 * Waits for all real I/O of application code to complete.
 * @throws {Error} If it takes longer than `IO_TIMEOUT_MS`.
 */
export async function waitForRealIo(): Promise<void> {
  if (jobs.size === 0) return
  const since = realNow()
  for (let polls = 0; ; polls += 1) {
    // Most work completes immediately. For the rest, sleep so that the thread pool gets the CPU.
    await (polls < FAST_POLLS ? drainMicrotasks() : new Promise((done) => realSetTimeout(done, 1)))
    const pending = [...jobs].filter(([id, { description, isDone }]) => {
      if (!isDone()) return true
      if (!description.startsWith('ZLIB')) jobs.delete(id)
      return false
    })
    const [first] = pending
    if (first === undefined) return
    if (realNow() - since < IO_TIMEOUT_MS) continue
    jobs.clear()
    throw new Error(
      `The application is waiting for something outside the simulation: ${first[1].description}.`,
    )
  }
}

type ErrorEventName = 'unhandledRejection' | 'uncaughtException'
type Listener = (value: unknown, source: unknown) => void

const ERROR_EVENTS: readonly ErrorEventName[] = ['unhandledRejection', 'uncaughtException']
/** The process's original error listeners, replaced while a scheduler is running. */
const originalListeners = new Map<ErrorEventName, readonly Listener[]>()
let activeSchedulers = 0

/**
 * Starts monitoring application code. An uncaught exception or unhandled rejection fails the
 * instance it came from, as it would crash a real process, and so does I/O that escapes the
 * simulation. Calls can be nested.
 */
export function startMonitoring(): void {
  activeSchedulers += 1
  if (activeSchedulers > 1) return
  hook.enable()
  for (const kind of ERROR_EVENTS) {
    originalListeners.set(kind, process.rawListeners(kind) as Listener[])
    process.removeAllListeners(kind)
    process.on(kind as 'uncaughtException', (value: unknown, source: unknown) => {
      const instance = currentAppInstance()
      if (instance === undefined) callOriginalListeners(kind, value, source)
      else instance.fail(value)
    })
  }
}

/** Undoes `startMonitoring`. */
export function stopMonitoring(): void {
  activeSchedulers -= 1
  if (activeSchedulers > 0) return
  hook.disable()
  jobs.clear()
  for (const kind of ERROR_EVENTS) {
    process.removeAllListeners(kind)
    for (const listener of originalListeners.get(kind) ?? [])
      process.on(kind as 'uncaughtException', listener)
  }
}

function callOriginalListeners(kind: ErrorEventName, value: unknown, source: unknown): void {
  const listeners = originalListeners.get(kind) ?? []
  for (const listener of listeners) listener(value, source)
  if (listeners.length > 0) return
  // As in Node, an error without a listener terminates the process.
  console.error(value)
  process.exit(1)
}
