import nodeCrypto from 'node:crypto'
import http from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers'
import promises from 'node:timers/promises'
import { promisify } from 'node:util'
import { type AppInstance, currentAppInstance } from './app-context.ts'
import { createSimulatedDispatcher, type Dispatcher } from './fetch.ts'
import { createSimulatedSocket } from './socket.ts'
import { sleep, Timer } from './timers.ts'

type Callback = (...args: unknown[]) => unknown

const installed = new WeakSet<object>()

/**
 * Installs shims over `fetch`, `node:http`, timers, clocks and random number sources. Each shim
 * checks the async context and calls the original function outside application code. Functions that
 * were replaced since the last call, for example by fake timers, are wrapped again.
 */
export function installShims(): void {
  shimTimers()
  shimClocks()
  shimRandomness()
  shim(http.Agent.prototype, 'createConnection', createSimulatedSocket)
  // Node loads fetch, and creates the global dispatcher, on first access.
  void globalThis.Response
  replace(globalThis, Symbol.for('undici.globalDispatcher.1'), (real) =>
    createSimulatedDispatcher(real as Dispatcher),
  )
  syncBuiltinESMExports()
}

function shimTimers(): void {
  for (const holder of [globalThis, timers]) {
    shim(holder, 'setTimeout', (instance, callback: Callback, ms?: unknown, ...args: unknown[]) => {
      return new Timer(instance, () => callback(...args), ms)
    })
    shim(
      holder,
      'setInterval',
      (instance, callback: Callback, ms?: unknown, ...args: unknown[]) => {
        return new Timer(instance, () => callback(...args), ms, true)
      },
    )
    shim(holder, 'setImmediate', (instance, callback: Callback, ...args: unknown[]) => {
      return new Timer(instance, () => callback(...args))
    })
    for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate']) {
      shim(holder, name, (_, timer?: unknown) => {
        if (timer instanceof Timer) timer.close()
      })
    }
  }
  shim(promises, 'setTimeout', sleep)
  shim(promises, 'setImmediate', (instance, value?: unknown, options?: object) =>
    sleep(instance, 1, value, options),
  )
  shim(
    promises,
    'setInterval',
    async function* (instance: AppInstance, ms?: unknown, value?: unknown) {
      for (;;) yield sleep(instance, ms, value)
    },
  )
  shim(promises.scheduler, 'wait', (instance, ms?: unknown, options?: object) =>
    sleep(instance, ms, undefined, options),
  )
  for (const name of ['setTimeout', 'setImmediate'] as const) {
    const descriptor = { value: promises[name], configurable: true }
    Object.defineProperty(globalThis[name], promisify.custom, descriptor)
    Object.defineProperty(timers[name], promisify.custom, descriptor)
  }
  shim(AbortSignal, 'timeout', (instance, ms: number) => {
    const controller = new AbortController()
    const reason = () =>
      new DOMException('The operation was aborted due to timeout', 'TimeoutError')
    new Timer(instance, () => controller.abort(reason()), ms)
    return controller.signal
  })
}

function shimClocks(): void {
  replace(globalThis, 'Date', createSimulatedDate)
  shim(performance, 'now', (instance) => instance.monotonic() / 1000)
  const bigint = (instance: AppInstance): bigint => BigInt(instance.monotonic()) * 1000n
  const real = process.hrtime
  shim(process, 'hrtime', (instance, [seconds, nanos]: readonly [number, number] = [0, 0]) => {
    const since = bigint(instance) - BigInt(seconds) * 1_000_000_000n - BigInt(nanos)
    return [Number(since / 1_000_000_000n), Number(since % 1_000_000_000n)]
  })
  if (process.hrtime !== real) shim(process.hrtime, 'bigint', bigint)
}

function createSimulatedDate(replaced: object): object {
  const real = replaced as DateConstructor
  const now = (): number => {
    const instance = currentAppInstance()
    return instance === undefined ? real.now() : Math.floor(instance.wallClock() / 1000)
  }
  return new Proxy(real, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
    apply: () => new real(now()).toString(),
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
  })
}

function shimRandomness(): void {
  shim(Math, 'random', (instance) => instance.random())
  for (const holder of [crypto, nodeCrypto]) {
    shim(holder, 'randomUUID', randomUuid)
    shim(holder, 'getRandomValues', fillRandom)
  }
  shim(
    nodeCrypto,
    'randomFillSync',
    (instance, into: ArrayBufferView, from?: number, size?: number) =>
      fillRandom(instance, into, from, size),
  )
  shim(nodeCrypto, 'randomInt', (instance, low: number, high?: unknown, done?: unknown) => {
    const [from, to] = typeof high === 'number' ? [low, high] : [0, low]
    const drawn = from + Math.floor(instance.random() * (to - from))
    const callback = typeof high === 'function' ? high : done
    return typeof callback === 'function' ? queueMicrotask(() => callback(null, drawn)) : drawn
  })
  shim(nodeCrypto, 'randomBytes', (instance, size: number, done?: unknown) => {
    const bytes = fillRandom(instance, Buffer.alloc(size))
    return typeof done === 'function' ? queueMicrotask(() => done(null, bytes)) : bytes
  })
}

function fillRandom<V extends ArrayBufferView>(
  instance: AppInstance,
  into: V,
  from = 0,
  size?: number,
): V {
  const bytes = new Uint8Array(into.buffer, into.byteOffset, into.byteLength)
  const end = size === undefined ? bytes.length : from + size
  for (let index = from; index < end; index += 1) bytes[index] = instance.random() * 256
  return into
}

/** Returns a version 4 UUID from the instance's PRNG. */
function randomUuid(instance: AppInstance): string {
  const digit = (limit: number) => Math.floor(instance.random() * limit).toString(16)
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (placeholder) =>
    placeholder === 'x' ? digit(16) : '89ab'.charAt(Math.floor(instance.random() * 4)),
  )
}

/** Replaces a function for application code only. Other callers get the original. */
function shim<A extends unknown[]>(
  holder: object,
  name: string,
  simulated: (instance: AppInstance, ...args: A) => unknown,
): void {
  replace(holder, name, (real) => {
    const wrapper = function (this: unknown, ...args: A): unknown {
      const instance = currentAppInstance()
      return instance === undefined
        ? Reflect.apply(real as Callback, this, args)
        : simulated(instance, ...args)
    }
    return Object.assign(wrapper, real)
  })
}

function replace(holder: object, name: PropertyKey, make: (real: object) => object): void {
  const real: unknown = Reflect.get(holder, name)
  if ((typeof real !== 'function' && typeof real !== 'object') || real === null) return
  if (installed.has(real)) return
  const value = make(real)
  installed.add(value)
  Reflect.set(holder, name, value)
}
