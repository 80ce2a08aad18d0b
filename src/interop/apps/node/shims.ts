// Node's built-in modules, as an application or a test sees them.
//
// Each shim (shim.ts) looks up the simulated process in the async context, and calls the original
// function if there is none. Sockets are intercepted at `node:net`, so all higher layers are the
// real code of Node and of the application's libraries. Timers stay Node's own objects, but fire in
// virtual time (async-hook.ts). modules.ts loads an entry module separately for every process.
//
// This isolates tests. It is not a security boundary: application code can still reach the original
// functions deliberately.

import nodeCrypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { AppProcess, currentSandbox, type Runtime, USE_A_TIMER } from '../runtime/process.ts'
import { trackWork } from './async-hook.ts'
import { shimDns } from './dns.ts'
import { shimEscapes } from './escapes.ts'
import { shimFetch, watchGlobalDispatcher } from './fetch.ts'
import { shimHttp2 } from './http2.ts'
import { shimCreateRequire } from './modules.ts'
import { shimNet } from './net.ts'
import { shimProcess } from './process.ts'
import { type Callback, GLOBALS, mainGlobal, replace, shim, shimGetter } from './shim.ts'
import { shimTls } from './tls.ts'

/**
 * Installs the shims. A function that other code has replaced since the last call is wrapped again.
 */
export function installShims(): void {
  for (const global of GLOBALS) {
    shimClocks(global)
    shimClockReaders(global)
    replace(global, 'Date', createSimulatedDate)
    shimRandomness(global)
    shimGarbageCollection(global)
    shimAtomics(global)
    for (const name of ['compile', 'instantiate'])
      shimRealWork(Reflect.get(global, 'WebAssembly'), name)
  }
  shimNet()
  shimTls()
  shimHttp2()
  shimDns()
  shimFetch()
  shimProcess()
  shimEscapes()
  shimCreateRequire()
  syncBuiltinESMExports()
}

/**
 * Keeps `process.exitCode` and the global dispatcher of `fetch` per process. Neither can be
 * intercepted, so after each task any change to them is moved to the process that ran the task.
 */
export function confineGlobals({ scheduler }: Runtime): void {
  scheduler.aroundTask = (process) => {
    const { exitCode } = mainGlobal.process
    const restoreDispatcher = watchGlobalDispatcher()
    return () => {
      if (!(process instanceof AppProcess) || process.isTest) return
      restoreDispatcher(process)
      if (mainGlobal.process.exitCode === exitCode) return
      process.exitCode = Number(mainGlobal.process.exitCode ?? 0)
      mainGlobal.process.exitCode = exitCode
    }
  }
}

function shimClocks({ Date: date, performance, process: real }: typeof globalThis): void {
  const uptimeUs = (process: AppProcess) => Math.max(0, process.monotonic() - process.startedAt)
  shim(date, 'now', ({ process }) => Math.floor(process.wallClock() / 1000))
  shim(performance, 'now', ({ process }) => uptimeUs(process) / 1000)
  shimGetter(Object.getPrototypeOf(performance), 'timeOrigin', (_: number, process) =>
    process.local('timeOrigin', () => (process.wallClock() - uptimeUs(process)) / 1000),
  )
  shim(real, 'uptime', ({ process }) => uptimeUs(process) / 1e6)
  const nanoseconds = (process: AppProcess): bigint => BigInt(process.monotonic()) * 1000n
  shim(real, 'hrtime', ({ process }, [seconds, nanos]: readonly [number, number] = [0, 0]) => {
    const since = nanoseconds(process) - BigInt(seconds) * 1_000_000_000n - BigInt(nanos)
    return [Number(since / 1_000_000_000n), Number(since % 1_000_000_000n)]
  })
  shim(real.hrtime, 'bigint', ({ process }) => nanoseconds(process))
}

function createSimulatedDate(replaced: object): object {
  const real = replaced as DateConstructor
  const simulated = new Proxy(real, {
    construct(target, args, newTarget) {
      const isNow = args.length === 0 && currentSandbox() !== undefined
      return Reflect.construct(target, isNow ? [real.now()] : args, newTarget)
    },
    apply: () => new real(real.now()).toString(),
  })
  // Some libraries recognize a date by its `constructor`.
  real.prototype.constructor = simulated
  return simulated
}

/**
 * Shims the native functions that read the real clock directly, bypassing `Date.now` and
 * `performance.now`.
 */
function shimClockReaders(global: typeof globalThis): void {
  const { performance } = global
  const { prototype } = global.Intl.DateTimeFormat
  // Departure: this is the time of the read, not that of the event.
  shimGetter(global.Event.prototype, 'timeStamp', () => performance.now())
  shim(prototype, 'formatToParts', ({ real }, date = Date.now()) => real(date))
  shimGetter(
    prototype,
    'format',
    (format: Callback) =>
      (date = Date.now()) =>
        format(date),
  )
  shim(performance, 'mark', ({ real }, name: string, options?: object) =>
    real(name, { startTime: performance.now(), ...options }),
  )
  shim(performance, 'measure', ({ real }, name: string, start?: string | object, end?: string) => {
    const given: object = typeof start === 'object' ? start : { start, end }
    const isOpen = Reflect.get(given, 'end') === undefined && !('duration' in given)
    return real(name, isOpen ? { ...given, end: performance.now() } : given)
  })
  // Code takes no virtual time, so the event loop is never busy.
  shim(performance, 'eventLoopUtilization', () => ({
    idle: performance.now(),
    active: 0,
    utilization: 0,
  }))
}

/** The garbage collector runs at unpredictable times, so applications must not observe it. */
function shimGarbageCollection(global: typeof globalThis): void {
  // `fetch` registers a finalizer that closes the connection of a response that is never read.
  shim(global.FinalizationRegistry.prototype, 'register', () => undefined)
  // Node holds a timeout signal weakly, and cancels its timer if the signal is garbage-collected.
  shim(global.AbortSignal, 'timeout', (_, ms: number) => {
    const controller = new AbortController()
    const reason = () =>
      new DOMException('The operation was aborted due to timeout', 'TimeoutError')
    setTimeout(() => controller.abort(reason()), ms).unref()
    return controller.signal
  })
}

/**
 * The real time for which `Atomics.wait` without a timeout may block. Tools such as esbuild wait in
 * this way for a worker that they started before the test.
 */
const MAX_WORKER_WAIT_MS = 5000

function shimAtomics({ Atomics: atomics }: typeof globalThis): void {
  shim(atomics, 'wait', ({ process, real }, array, index, value, ms: number = Infinity) => {
    const result = real(array, index, value, ms === Infinity ? MAX_WORKER_WAIT_MS : 0)
    if (result !== 'timed-out' || ms <= 0) return result
    return process.forbid('block in Atomics.wait', USE_A_TIMER)
  })
  shim(atomics, 'waitAsync', ({ real }, array, index, value, ms: number = Infinity) => {
    const result = real(array, index, value, ms > 0 ? Infinity : ms) as { readonly value: unknown }
    if (typeof result.value === 'string' || ms === Infinity) return result
    const waiting = new Promise((resolve) => {
      const timer = setTimeout(resolve, ms, 'timed-out')
      void Promise.resolve(result.value)
        .then(resolve)
        .finally(() => clearTimeout(timer))
    })
    return { ...result, value: waiting }
  })
}

/**
 * Shims an asynchronous function that runs on another thread, so that virtual time stops until its
 * promise settles.
 */
function shimRealWork(holder: object, name: string): void {
  shim(holder, name, ({ process, real }, ...args) => {
    const done = trackWork(process, { description: `WebAssembly.${name}`, isDone: () => false })
    return (real(...args) as Promise<unknown>).finally(done)
  })
}

/**
 * `Math.random`, UUIDs, integers and each length of random bytes use separate PRNG streams. A
 * library that fills a pool of random bytes only in the first run of a test therefore does not
 * change the other random values.
 */
function shimRandomness(global: typeof globalThis): void {
  shim(global.Math, 'random', ({ process }) => process.random())
  for (const holder of [global.crypto, nodeCrypto.webcrypto, nodeCrypto]) {
    shim(holder, 'randomUUID', ({ process }) => randomUuid(process))
    shim(holder, 'getRandomValues', ({ process }, into: ArrayBufferView) =>
      fillRandom(process, into),
    )
  }
  shim(nodeCrypto, 'randomUUIDv7', ({ process }) => {
    const time = Date.now().toString(16).padStart(12, '0')
    return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUuid(process).slice(15)}`
  })
  const callBack = (done: unknown, value: unknown) =>
    typeof done === 'function' ? queueMicrotask(() => done(null, value)) : value
  for (const name of ['randomFill', 'randomFillSync']) {
    shim(nodeCrypto, name, ({ process }, into: ArrayBufferView, ...rest: unknown[]) => {
      const [from, size] = rest.filter((arg) => typeof arg === 'number')
      return callBack(rest.at(-1), fillRandom(process, into, from, size))
    })
  }
  shim(nodeCrypto, 'randomInt', ({ process }, low: number, ...rest: unknown[]) => {
    const [from, to] = typeof rest[0] === 'number' ? [low, rest[0]] : [0, low]
    return callBack(rest.at(-1), from + Math.floor(process.random('integer') * (to - from)))
  })
  for (const name of ['randomBytes', 'pseudoRandomBytes']) {
    shim(nodeCrypto, name, ({ process }, size: number, done?: unknown) =>
      callBack(done, fillRandom(process, Buffer.alloc(size))),
    )
  }
}

/** @param from The first element to fill. It and `size` count elements, as in `randomFill`. */
function fillRandom<V extends ArrayBufferView | ArrayBuffer>(
  process: AppProcess,
  into: V,
  from = 0,
  size?: number,
): V {
  const view: ArrayBufferView = ArrayBuffer.isView(into) ? into : new Uint8Array(into)
  const width: number = Reflect.get(view, 'BYTES_PER_ELEMENT') ?? 1
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength).subarray(
    from * width,
    size === undefined ? undefined : (from + size) * width,
  )
  const stream = `bytes ${bytes.length}`
  for (const index of bytes.keys()) bytes[index] = process.random(stream) * 256
  return into
}

/** Returns a version 4 UUID from the process's PRNG. */
function randomUuid(process: AppProcess): string {
  const digit = (limit: number) => Math.floor(process.random('uuid') * limit).toString(16)
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (placeholder) =>
    placeholder === 'x' ? digit(16) : '89ab'.charAt(Math.floor(process.random('uuid') * 4)),
  )
}
